import { type EtcdSpec, keyName, leafPath } from "../../config";
import { FatalError, type KubeCluster, overdue } from "../cluster";
import { annotateTemplate, awaitNewPods } from "./restart";
import { type Application, notRolledOut, readApplications } from "./workloads";

/** Prefix of a pod template annotation. The cluster name follows. */
const TOKENS = "pulumi-etcd/tokens-";

/** The annotation of the pods that were created after an update had invalidated their workload's tokens. */
export function signInStamp({ name }: EtcdSpec, since: string): Record<string, string> {
  return { [`${TOKENS}${name}`]: since };
}

/** The value of that annotation after a restart for a new password. */
export function passwordStamp(time: string): string {
  return `password ${time}`;
}

/** Whether the restart for `since` has left no old pod. */
export function hasNewTokens(spec: EtcdSpec, { object, pods }: Application, since: string): boolean {
  return [object.spec.template.metadata, ...pods].every((each) => stampOf(spec, each) === since);
}

/** Whether a restart for a new password has begun at `since` or later, and has left no old pod. */
export function hasNewPassword(spec: EtcdSpec, application: Application, since: string): boolean {
  const stamp = stampOf(spec, application.object.spec.template.metadata) ?? "";
  return stamp >= passwordStamp(since) && hasNewTokens(spec, application, stamp);
}

function stampOf({ name }: EtcdSpec, of: { annotations?: Record<string, string> } | undefined): string | undefined {
  return of?.annotations?.[`${TOKENS}${name}`];
}

/**
 * Replaces a workload's pods so that they get new tokens. A call with the same `since` resumes the same restart. Returns
 * false if the update continues although old pods are left.
 */
export async function restartToSignIn(cluster: KubeCluster, application: Application, since: string): Promise<boolean> {
  const { ports, spec } = cluster;
  await annotateTemplate(cluster, application, signInStamp(spec, since), `pulumi-etcd-tokens-${spec.name}`);
  try {
    await awaitNewPods(cluster, application, {
      gets: "a new token",
      has: "its old token",
      outdated: (pods) => pods.filter((pod) => stampOf(spec, pod) !== since),
    });
    return true;
  } catch (error) {
    const { message } = overdue(error);
    const fix = `Repair the application, then repeat the update. To continue without it, remove it from ${keyName(leafPath(application.alias))}.restart`;
    if (!notRolledOut(application)) throw new FatalError("ETCD_CLIENT_RESTART_FAILED", `${message}. ${fix}`);
    // Only warn, or a fix in the same program, which is applied after the cluster's update, would never reach it.
    ports.report.warn?.(`${message}. It was not available before either, so the update continues. ${fix}`);
    const [now] = await cluster.retry(`${application.ref} to be read`, () => readApplications(cluster, [application]));
    return !now || hasNewTokens(spec, now, since);
  }
}
