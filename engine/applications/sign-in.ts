import { keyName, leafPath } from "../../config";
import { FatalError, type KubeCluster, overdue } from "../cluster";
import { annotateTemplate, awaitNewPods } from "./restart";
import { type Application, notRolledOut } from "./workloads";

/** Prefix of a pod template annotation. The cluster name follows. */
const TOKENS = "pulumi-etcd/tokens-";

/** Replaces a workload's pods so that they get new tokens. A call with the same `since` resumes the same restart. */
export async function restartToSignIn(cluster: KubeCluster, application: Application, since: string): Promise<void> {
  const { ports, spec } = cluster;
  const name = `${TOKENS}${spec.name}`;
  await annotateTemplate(cluster, application, { [name]: since }, `pulumi-etcd-tokens-${spec.name}`);
  try {
    await awaitNewPods(cluster, application, {
      gets: "a new token",
      has: "its old token",
      outdated: (pods) => pods.filter(({ annotations }) => annotations[name] !== since),
    });
  } catch (error) {
    const { message } = overdue(error);
    // Only warn, or a fix in the same program, which is applied after the cluster's update, would never reach it.
    if (notRolledOut(application))
      return ports.report.warn?.(`${message}. It was not available before either, so the update continues`);
    const fix = `Repair the application, then repeat the update. To continue without it, remove it from ${keyName(leafPath(application.alias))}.restart`;
    throw new FatalError("ETCD_CLIENT_RESTART_FAILED", `${message}. ${fix}`);
  }
}
