import type { EtcdSpec } from "../../../config";
import {
  carryOutSteps,
  isMigrated,
  type Journal,
  type KubeCluster,
  MIGRATION_MANAGER,
  oldWorkload,
  recordMigration,
  type StepwiseChange,
} from "../../cluster";
import { HealthCheck, type Members, moveLeader, readMembers, removeMember, scaling, tryStop } from "../../members";
import type { PlanStep } from "../../plan";
import type { ConditionType, LivePod, LiveWorkload } from "../../ports";
import { nextOldMemberStep, type OldMemberStep, type OldMembersState, oldMembers, podsFor } from "./old-members";

interface Observed extends Members {
  /** The old StatefulSet; undefined if somebody has deleted it. */
  old: LiveWorkload | undefined;
  oldPods: LivePod[];
  state: OldMembersState;
}

/** Removes the old StatefulSet's members from the cluster, one at a time. Their volumes are kept. */
export class OldMembersChange implements StepwiseChange<Observed, OldMemberStep> {
  constructor(
    private readonly cluster: KubeCluster,
    private readonly spec: EtcdSpec,
    private readonly journal: Journal,
  ) {}

  async run(): Promise<void> {
    const workload = await this.cluster.workload();
    if (!workload || isMigrated(workload, this.spec)) return;
    await carryOutSteps(this.cluster, this.journal, this);
    await new HealthCheck(this.cluster).untilHealthy();
    await recordMigration(this.cluster.ports.kube, workload, this.spec);
  }

  async look(last?: Observed): Promise<Observed> {
    const [found, old, oldPods] = await Promise.all([
      readMembers(this.cluster, this.journal, last),
      oldWorkload(this.cluster.ports.kube, this.spec),
      this.cluster.oldPods(),
    ]);
    const members = oldMembers(found.members, oldPods, this.spec);
    return {
      ...found,
      old,
      oldPods,
      state: { members, pods: old?.replicas ?? 0, leader: found.leader, candidates: found.pods },
    };
  }

  next({ state }: Observed): OldMemberStep | undefined {
    return nextOldMemberStep(state, this.spec);
  }

  planStep(step: OldMemberStep): PlanStep {
    return { during: "migrate", ...step };
  }

  conditionOf({ kind }: OldMemberStep): ConditionType {
    return kind === "remove" ? "UpdateDatabase" : "RestartEtcdPods";
  }

  shows({ state, oldPods }: Observed, step: OldMemberStep): boolean | string {
    if (step.kind === "move-leader") return state.leader !== step.member;
    if (state.members.some(({ name }) => name === step.member)) return false;
    const needed = podsFor(state.members);
    if (state.pods > needed) return false;
    return oldPods.some(({ ordinal }) => ordinal >= needed) ? "its pod is still there" : true;
  }

  async act(look: Observed, step: OldMemberStep): Promise<string | undefined> {
    if (step.kind === "move-leader") return moveLeader(new HealthCheck(this.cluster), step, this.journal);
    return this.remove(look, step.member);
  }

  private async remove({ state, pods, old, oldPods }: Observed, name: string): Promise<string | undefined> {
    const member = state.members.find((each) => each.name === name);
    if (member) {
      const leaving = { id: member.id, name, isLearner: false, pod: oldPods.find((pod) => pod.name === name) };
      const problem = await removeMember(new HealthCheck(this.cluster), leaving, pods);
      if (problem) return problem;
    }
    const needed = podsFor(state.members.filter((each) => each !== member));
    if (!old || state.pods <= needed) return undefined;
    return tryStop(this.cluster, { reason: "removed", ...scaling(old, needed, MIGRATION_MANAGER) });
  }
}
