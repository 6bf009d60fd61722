import { memberName } from "../../../config";
import type { KubeOperation } from "../../action";
import { ordinalOf, watchingMemberProgress } from "../../cluster";
import type { PlanStep } from "../../plan";
import type { LivePod } from "../../ports";
import { scale } from "../restore";

interface Shortfall {
  replicas: number;
  /** The members that have lost their pods. */
  ordinals: number[];
  step: PlanStep;
}

/**
 * Gives voters their pods back after `kubectl scale`. It needs the member list, so a cluster that somebody has stopped in this
 * way stays stopped.
 */
export const scaleBack: KubeOperation<Shortfall> = {
  needsKubernetes: true,
  readOnly: "skip",

  async due(update) {
    const { observation, hasOtherData } = await update.look();
    const { cluster, workload, size, members = [] } = observation;
    if (!workload || !size || hasOtherData) return undefined;
    const voters = members.flatMap((member) => (member.isLearner ? [] : (ordinalOf(cluster.spec, member) ?? [])));
    const ordinals = voters.filter((ordinal) => ordinal >= size.pods).sort();
    if (ordinals.length === 0) return undefined;
    const replicas = Math.max(...ordinals) + 1;
    return { replicas, ordinals, step: { kind: "scale-back", workload: workload.kind, from: size.pods, to: replicas } };
  },

  async plan(planning, { replicas, ordinals, step }) {
    const { observation } = await planning.look();
    const workload = { ...observation.workload!, replicas };
    const { updateRevision: revision, templateAnnotations: annotations } = workload;
    const coming = ordinals.map((ordinal): LivePod => {
      const name = memberName(planning.cluster.spec, ordinal);
      return { name, uid: "", ordinal, revision, annotations, ready: true, terminating: false };
    });
    const pods = [...observation.pods.filter(({ ordinal }) => !ordinals.includes(ordinal)), ...coming];
    const size = { ...observation.size!, pods: replicas };
    return {
      steps: [step],
      after: { observation: { ...observation, workload, size, pods } },
      kind: "scale",
      mends: true,
    };
  },

  async run({ cluster, journal }, { replicas, ordinals, step }) {
    await scale(cluster, replicas);
    const look = async (): Promise<{ done: undefined } | string> => {
      // A member that cannot start is a matter for the steps that follow.
      const settled = (await cluster.allPods()).filter(({ ready, exit }) => ready || exit);
      const missing = ordinals.find((ordinal) => !settled.some((pod) => pod.ordinal === ordinal));
      return missing === undefined ? { done: undefined } : `${memberName(cluster.spec, missing)} is not ready`;
    };
    await cluster.wait("ETCD_MEMBER_NOT_READY", "the members to be back", look, watchingMemberProgress(cluster));
    journal.note(step, "UpdateEtcdPetSet");
  },
};
