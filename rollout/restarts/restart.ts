import type { Stage } from "../../manifests";
import { type Cluster, DeadlineError, FatalError, restoreFromCopy, watchingMemberProgress } from "../cluster";
import { guardBootstrap, isUnknownMember, replaceAdvice, waitsForConfigMap, withAdvice } from "../data";
import type { HealthCheck, Verdict } from "../members";
import type { LivePod, LiveWorkload } from "../ports";
import { whyNotStop } from "../scheduling";
import { isFailing, keepsVolume } from "./down";
import { refuseForeignTemplate } from "./template";

/** One attempt to stop a member. `leads`: it has become the leader meanwhile, and still runs. */
export async function evictMember(
  health: HealthCheck,
  pod: LivePod,
  workload: LiveWorkload,
): Promise<{ done: "evicted" | "leads" } | string> {
  const { cluster } = health;
  if (isFailing(pod) && !(await keepsVolume(cluster, pod)))
    throw new FatalError(
      "ETCD_RESTART_BLOCKED",
      `the PersistentVolumeClaim of ${pod.name} is being deleted, so a restart would delete its data. Name the member in etcd:rollout.replace`,
    );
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

/** Waits until the successor of a pod is ready, on the template with this revision and stage. `watch` sees all pods meanwhile. */
export function awaitNewPod(
  cluster: Cluster,
  { name, uid: oldUid }: { name: string; uid: string | undefined },
  revision: string,
  stage: Stage,
  watch?: (pods: LivePod[]) => Promise<void>,
): Promise<void> {
  const look = async (): Promise<{ done: undefined } | string> => {
    const pods = await cluster.pods();
    await watch?.(pods);
    const pod = pods.find((candidate) => candidate.name === name);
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
    .wait("ETCD_MEMBER_NOT_READY", `${name} to be ready`, look, watchingMemberProgress(cluster))
    .catch(async (error: Error) => {
      if (!(error instanceof DeadlineError) || !(await isUnknownMember(cluster, name))) throw error;
      throw new DeadlineError(
        cluster.platform.lostDataCode,
        `${error.message}; it has started a new cluster: ${replaceAdvice(cluster)}`,
      );
    });
}
