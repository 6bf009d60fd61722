import { type CodedProblem, certificateOf, codedProblem, type EtcdSpec, keyName, leafPath } from "../../config";
import { type Application, readApplications, readLoaded, whyNotRolling } from "../applications";
import { type KubeCluster, readBundle } from "../cluster";
import { userNamesOf } from "./names";

/**
 * Refuses to delete the previous user of a declared workload whose pods have not restarted with the new name. With
 * `isPreview`, the update has yet to restart the workloads that it can.
 */
export async function stillUsedProblems(
  cluster: KubeCluster,
  last: EtcdSpec | undefined,
  deleted: string[],
  isPreview: boolean,
): Promise<CodedProblem[]> {
  if (!last || deleted.length === 0) return [];
  const lostUser = ({ leaves }: Application): string | undefined =>
    leaves
      .flatMap(({ alias, commonName }) => {
        const before = certificateOf(last.tls, alias)?.commonName;
        return before === commonName ? [] : userNamesOf(last, before);
      })
      .find((name) => deleted.includes(name));
  const renamed = (await readApplications(cluster)).filter((each) => lostUser(each) && each.pods.length > 0);
  if (renamed.length === 0) return [];
  const loaded = await readLoaded(cluster, (await readBundle(cluster)) ?? "", () => undefined);
  return renamed.flatMap((application) => {
    const { ref, alias } = application;
    const user = lostUser(application)!;
    const keepsOld = loaded.some(
      (each) => each.ref === ref && (each.isOutdated || userNamesOf(last, each.commonName).includes(user)),
    );
    const why = whyNotRolling(application) ?? (isPreview ? undefined : "its restart has not finished");
    if (!keepsOld || !why) return [];
    return codedProblem(
      "ETCD_CLIENT_RESTART_FAILED",
      `${leafPath(alias)}.restart`,
      ref,
      `has pods that keep signing in as ${user}, because ${why}, and the update deletes that user`,
      `Keep ${user} in ${keyName("auth.users")} until every pod has started with the new certificate`,
    );
  });
}
