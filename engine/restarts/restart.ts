import type { Stage } from "../../manifests";
import { type Cluster, DeadlineError, isOnKubernetes, restoreFromCopy, watchingMemberProgress } from "../cluster";
import { guardBootstrap, isUnknownMember, replaceAdvice, waitsForConfigMap, withAdvice } from "../data";
import { ANY_FAILURE, type LivePod, tolerate } from "../ports";
import type { FollowedTemplate } from "./followed-template";

/** Waits until a pod's replacement is ready with this template and stage. Every poll passes all pods to `watch`. */
export function awaitNewPod(
  cluster: Cluster,
  { name, uid: oldUid }: { name: string; uid: string | undefined },
  template: FollowedTemplate,
  stage: Stage,
  watch?: (pods: LivePod[]) => Promise<void>,
): Promise<void> {
  const look = async (): Promise<{ done: undefined } | string> => {
    const pods = await cluster.pods();
    await watch?.(pods);
    const pod = pods.find((candidate) => candidate.name === name);
    if (!pod) return "its pod has not been created again";
    if (pod.uid === oldUid) return "its old pod is still there";
    const unconfirmed = await template.confirm(pod);
    if (unconfirmed) return unconfirmed;
    // Somebody may have deleted the ConfigMap since the rolling restart began.
    if (await waitsForConfigMap(cluster, [pod])) {
      await guardBootstrap(cluster, stage.peer);
      await restoreFromCopy(cluster);
    }
    if (!pod.ready) return withAdvice(cluster, pod, "its pod is not ready");
    return { done: undefined };
  };
  const nextChange = async (): Promise<boolean> => {
    const watched = isOnKubernetes(cluster) ? cluster.ports.kube.nextPodChange?.(cluster.spec) : undefined;
    return (await watched?.catch(tolerate(...ANY_FAILURE))) ?? false;
  };
  return cluster
    .wait("ETCD_MEMBER_NOT_READY", `${name} to be ready`, look, { ...watchingMemberProgress(cluster), nextChange })
    .catch(async (error: Error) => {
      if (!(error instanceof DeadlineError) || !(await isUnknownMember(cluster, name))) throw error;
      throw new DeadlineError(
        cluster.platform.lostDataCode,
        `${error.message}; it has started a new cluster: ${replaceAdvice(cluster)}`,
      );
    });
}
