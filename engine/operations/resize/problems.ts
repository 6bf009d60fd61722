import { type CodedProblem, type EtcdSpec, keyName } from "../../../config";
import { type KubeObservation, ordinalOf } from "../../cluster";
import { nextStorage, usedVolumes, volumeSizeProblem } from "../../data";
import type { SizeStep } from "../../plan";
import type { Member } from "../../ports";

/** Problems that would stop a change of `replicas` half-way. */
export async function sizeProblems(
  observation: KubeObservation,
  spec: EtcdSpec,
  steps: SizeStep[],
): Promise<CodedProblem[]> {
  const { cluster, workload, size, members, silence } = observation;
  if (!size || steps.length === 0) return [];
  if (!members) {
    const rule = `members are added and removed only while the others answer: ${silence ?? "no member answers"}`;
    const keep = spec.replicas === size.members ? "" : `Keep ${size.members} until then. `;
    const fix = `Fix the members first (${cluster.platform.words.inspection}). ${keep}If somebody has scaled the ${spec.workload.kind} by hand, scale it back`;
    return [{ code: "ETCD_NO_ANSWER", path: "etcd:replicas", value: spec.replicas, rule, fix }];
  }
  if (spec.replicas <= size.members) return [];
  const learners = members.filter((member) => {
    const ordinal = ordinalOf(spec, member);
    return member.isLearner && (ordinal === undefined || ordinal < size.members);
  });
  const tooMany = learnerProblem(spec, learners);
  if (tooMany) return [{ code: "ETCD_MEMBERSHIP_BLOCKED", path: "etcd:replicas", value: spec.replicas, ...tooMany }];
  const tooSmall = workload && (await volumeSizeProblem(observation, nextStorage(workload, spec).size));
  if (tooSmall) return [tooSmall];
  const first = size.members + (size.joining ? 1 : 0);
  return usedVolumes(cluster.withSpec(spec), first, size.pods);
}

/** Why etcd would accept no new member next to these learners; undefined if it would. */
export function learnerProblem(
  { extraArgs }: EtcdSpec,
  learners: Member[],
): Pick<CodedProblem, "rule" | "fix"> | undefined {
  const [learner] = learners;
  const allowed = Number(extraArgs["max-learners"] ?? extraArgs["experimental-max-learners"] ?? 1);
  if (!learner || learners.length < allowed) return undefined;
  const { id, name } = learner;
  return {
    rule: `a new member joins as a learner, and etcd allows only ${allowed} (${keyName("extraArgs.max")}-learners): ${name || id} is already a learner`,
    fix: `Promote it (etcdctl member promote ${id}) or remove it (etcdctl member remove ${id})`,
  };
}
