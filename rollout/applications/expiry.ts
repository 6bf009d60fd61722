import { certificateOf, type LeafAlias } from "../../config";
import type { KubeCluster } from "../cluster";
import { isOlder, type LeafFile, readFiles, stampOf } from "./loaded";
import { type ApplicationPod, declaredWorkloads, readApplications } from "./workloads";

/** Until when a declared workload can connect with the certificate that it has read. */
export interface LoadedUntil {
  ref: string;
  alias: LeafAlias;
  ends: number;
  /** Whether the Secret has a newer certificate already. */
  isOutdated: boolean;
}

/**
 * A workload that does not exist yet will read the present certificate. `periodOf`: the time between two renewals of a
 * certificate, if it is known.
 */
export async function readLoaded(
  cluster: KubeCluster,
  bundle: string,
  periodOf: (alias: LeafAlias) => number | undefined,
): Promise<LoadedUntil[]> {
  const { spec } = cluster;
  const applications = await readApplications(cluster);
  const all = declaredWorkloads(spec).map(async ({ ref, alias }) => {
    const { pods = [], leaves = [] } = applications.find((each) => each.ref === ref) ?? {};
    const used = leaves.length > 0 ? leaves : [certificateOf(spec.tls, alias)!];
    const files = await readFiles(cluster, { leaves: used }, bundle);
    return files.leaves.map((file): LoadedUntil => {
      const older = pods.flatMap((pod) => {
        const stamp = stampOf(spec, pod.annotations);
        if (stamp?.certificates === files.stamp.certificates || !isOlder(pod, file)) return [];
        const stamped = Date.parse(stamp?.expires ?? "");
        return stamped > pod.createdAt ? stamped : earliestEnd(pod, file, periodOf(file.spec.alias));
      });
      const ends = Math.min(file.ends, ...older);
      return { ref, alias: file.spec.alias, ends, isOutdated: older.length > 0 };
    });
  });
  return (await Promise.all(all)).flat();
}

/** The certificate that the pod has read is gone, so its expiry is counted back by whole periods of renewal. */
function earliestEnd({ createdAt }: ApplicationPod, { leaf, writtenAt }: LeafFile, known: number | undefined): number {
  const [from, to] = [Date.parse(leaf.validFrom), Date.parse(leaf.validTo)];
  const period = known ?? ((to - from) * 2) / 3;
  return to - Math.max(1, Math.ceil((writtenAt - createdAt) / period)) * period;
}
