import { type CodedProblem, codedProblem, MAX_REPLICAS, memberName } from "../../../config";
import { shutsOut } from "../../../manifests";
import type { KubeOperation } from "../../action";
import { comingPod, type KubeObservation, ordinalOf, watchingMemberProgress } from "../../cluster";
import { hasLeft, readClaims } from "../../data";
import type { PlanStep } from "../../plan";
import { scale } from "../restore";

interface Shortfall {
  replicas: number;
  /** The members that have lost their pods. */
  ordinals: number[];
  step: PlanStep;
}

/**
 * Restores the pods of voters that `kubectl scale` has removed. It needs the member list, so a cluster that somebody has
 * stopped this way stays stopped.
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
    const coming = ordinals.map((ordinal) => comingPod(planning.cluster.spec, workload, ordinal));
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
      // Later steps deal with a member that cannot start.
      const settled = (await cluster.allPods()).filter(({ ready, exit }) => ready || exit);
      const missing = ordinals.find((ordinal) => !settled.some((pod) => pod.ordinal === ordinal));
      return missing === undefined ? { done: undefined } : `${memberName(cluster.spec, missing)} is not ready`;
    };
    await cluster.wait("ETCD_MEMBER_NOT_READY", "the members to be back", look, watchingMemberProgress(cluster));
    journal.note(step, "UpdateEtcdPetSet");
  },
};

/** Reports a problem if no member answers and the workload has fewer replicas than the cluster has members. */
export async function scaledDownProblems({ cluster, workload, members }: KubeObservation): Promise<CodedProblem[]> {
  if (!workload || members) return [];
  const { spec } = cluster;
  const bootstrap = await cluster.platform.members.bootstrap!(spec);
  const beyond = [...Array(MAX_REPLICAS).keys()].slice(workload.replicas);
  const known = beyond.filter((ordinal) => shutsOut(spec, bootstrap, ordinal));
  if (known.length === 0) return [];
  // The bootstrap settings still list a removed member until the update that removed it has finished.
  const left = (await readClaims(cluster)).filter(({ claim }) => hasLeft(claim)).map(({ ordinal }) => ordinal);
  const count = Math.max(0, ...known.flatMap((ordinal) => (left.includes(ordinal) ? [] : ordinal + 1)));
  if (count === 0) return [];
  const rule = `the cluster has ${count === 1 ? "1 member" : `${count} members`}, but somebody has scaled its ${workload.kind} to ${workload.replicas}, and no member answers`;
  const fix = `Run \`kubectl -n ${spec.namespace} scale ${workload.kind.toLowerCase()} ${spec.name} --replicas=${count}\`, and then the update again. Leave the config as it is`;
  return [codedProblem("ETCD_NO_ANSWER", "name", spec.name, rule, fix)];
}
