import { minorOf } from "../../config";
import { type KubeObject, PLAIN, stageOf } from "../../manifests";
import { awaitTemplate, type Cluster, refuseForeignTemplate } from "../cluster";
import { tryStop } from "../members";
import type { LivePod } from "../ports";
import { type History, previousTemplate } from "./previous-template";
import { sameStage } from "./stages";

/** A failed repair of a cluster without a quorum: members do not start on the repair's template. */
interface FailedRepair {
  history: History;
  manifest: KubeObject;
  revision: string;
  /** The pods that ran before the repair. */
  former: LivePod[];
}

/**
 * Restores the template that the members ran before the repair. If they lost their quorum to a network problem, they
 * then recover as soon as the network does. Returns whether that template is known.
 */
export async function takeBack(cluster: Cluster, repair: FailedRepair): Promise<boolean> {
  const manifest = templateBefore(cluster, repair);
  if (!manifest) return false;
  const { template } = cluster.platform.words;
  refuseForeignTemplate(await cluster.workload(), repair.revision);
  await cluster.retry(`the previous ${template} to be set`, () => cluster.platform.members.setTemplate(manifest));
  const workload = await awaitTemplate(cluster);
  await cluster.wait("ETCD_MEMBER_NOT_READY", "the members to run again", async () => {
    const pods = await cluster.pods();
    // A member that is running on the new template keeps it.
    for (const pod of pods.filter((each) => each.revision === repair.revision && !each.running && !each.terminating))
      await tryStop(cluster, { reason: "rollback", pod, workload });
    const runs = ({ name }: LivePod): boolean =>
      pods.some((pod) => pod.name === name && pod.running && !(pod.failure && pod.revision === repair.revision));
    const down = repair.former.find((pod) => !runs(pod));
    return down ? `${down.name} is not running` : { done: undefined };
  });
  return true;
}

/**
 * Requires the same stage and release: another stage needs other peer URLs, and another release may have migrated data.
 */
function templateBefore({ spec }: Cluster, { history, manifest, former }: FailedRepair): KubeObject | undefined {
  const { previous, workload } = history;
  if (previous && minorOf(previous.version) !== minorOf(spec.version)) return undefined;
  const stage = stageOf(workload?.templateAnnotations) ?? PLAIN;
  return former
    .filter(({ annotations }) => sameStage(stageOf(annotations) ?? PLAIN, stage))
    .map((pod) => previousTemplate(history, pod, manifest))
    .find(Boolean);
}
