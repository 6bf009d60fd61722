import type { Stage } from "../../manifests";
import { type Cluster, codeOf, DeadlineError, FatalError, followingMembers, restoreFromCopy } from "../cluster";
import { guardBootstrap, isUnknownMember, replaceAdvice, waitsForConfigMap, withAdvice } from "../data";
import type { HealthCheck, Verdict } from "../members";
import type { LivePod, LiveWorkload } from "../ports";
import { whyNotStop } from "../scheduling";
import { refuseForeignTemplate } from "./template";

/** One attempt to stop a member. `leads`: it has become the leader meanwhile, and still runs. */
export async function evictMember(
  health: HealthCheck,
  pod: LivePod,
  workload: LiveWorkload,
): Promise<{ done: "evicted" | "leads" } | string> {
  const { cluster } = health;
  const ask = (): Promise<Verdict | string> => (pod.ready ? health.askWithout(pod.name) : health.ask(pod.name));
  const [hindrance, first] = await Promise.all([whyNotStop(cluster, pod, workload), ask()]);
  // The members are asked again only if their answer has grown old meanwhile.
  const verdict = typeof first === "string" ? first : await ask();
  if (typeof verdict === "string") return verdict;
  const isSamePod = verdict.seen?.pods.some(({ uid }) => uid === pod.uid);
  if (isSamePod && verdict.leader === pod.name && cluster.spec.replicas > 1) return { done: "leads" };
  const obstacle = hindrance ?? refuseForeignTemplate(await cluster.workload(), workload.updateRevision);
  if (obstacle) return obstacle;
  const answer = await cluster.platform.members.restart(cluster.spec, pod);
  return answer === "blocked" ? "a PodDisruptionBudget allows no disruption now" : { done: "evicted" };
}

/** Waits until the successor of a pod is ready, on the template with this revision and stage. */
export function awaitNewPod(
  cluster: Cluster,
  { name, uid: oldUid }: { name: string; uid: string | undefined },
  revision: string,
  stage: Stage,
): Promise<void> {
  let pod: LivePod | undefined;
  const look = async (): Promise<{ done: undefined } | string> => {
    pod = (await cluster.pods()).find((candidate) => candidate.name === name);
    if (!pod) return "its pod has not been created again";
    if (pod.uid === oldUid) return "its old pod is still there";
    if (pod.revision !== revision)
      throw new FatalError(
        "ETCD_CHANGED_EXTERNALLY",
        `${name} came back on revision ${pod.revision} instead of ${revision}: somebody else has changed the workload; run the update again`,
      );
    // Somebody may have deleted it since the rolling restart began.
    if (await waitsForConfigMap(cluster, [pod])) {
      await guardBootstrap(cluster, stage.peer);
      await restoreFromCopy(cluster);
    }
    if (!pod.ready) return withAdvice(cluster, pod, "its pod is not ready");
    return { done: undefined };
  };
  return cluster
    .wait("ETCD_MEMBER_NOT_READY", `${name} to be ready`, look, followingMembers(cluster))
    .catch(async (error: Error) => {
      if (!(error instanceof DeadlineError)) throw error;
      if (!(await isUnknownMember(cluster, name))) {
        // Other exits have advice of their own.
        throw (pod?.exit ?? "other") === "other" ? withWayBack(error, cluster, name) : error;
      }
      throw new DeadlineError(
        cluster.platform.lostDataCode,
        `${error.message}; it has started a new cluster: ${replaceAdvice(cluster)}`,
      );
    });
}

/** A member that is down restarts first, and without the checks that protect a running one. */
function withWayBack(error: DeadlineError, cluster: Cluster, name: string): DeadlineError {
  if (codeOf(error) !== "ETCD_MEMBER_NOT_READY") return error;
  error.message += `\nNo other member restarts until ${name} is back. Remove the cause, or revert the config and run pulumi up, which first gives ${name} its former ${cluster.platform.words.template}`;
  return error;
}
