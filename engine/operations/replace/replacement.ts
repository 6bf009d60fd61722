import { memberName, withoutToken } from "../../../config";
import {
  CALL_DEADLINE_MS,
  type Cluster,
  CORRUPT,
  carryOutSteps,
  isOnHosts,
  type Journal,
  type KubeCluster,
  namedOrdinal,
  type Observation,
  type Replacement,
  type StepwiseChange,
} from "../../cluster";
import {
  addLearner,
  HealthCheck,
  type Members,
  memberAt,
  moveLeader,
  pickSuccessor,
  promote,
  readHealth,
  readMembers,
  removeMember,
} from "../../members";
import type { PlanStep, ReplacementStep } from "../../plan";
import type { ConditionType, Member } from "../../ports";
import { changeLedger, withEarlier } from "../../requests";
import { HostSlot } from "./host-slot";
import { PodSlot } from "./pod-slot";
import { recordReplacement } from "./replacement-proof";
import { nextReplacementStep, proofStep, type ReplacementState, replacementPlanStep } from "./replacement-steps";
import type { MemberSlot } from "./slot";

/** Whether the CORRUPT alarm names the old member and no other. */
export function isBlamed({ formerId }: Replacement, { blamed }: Pick<Observation, "blamed">): boolean {
  return blamed?.every((id) => id === formerId) ?? false;
}

/** The cluster including the replaced member, even if that member broke before its promotion. */
export function withReplaced(cluster: Cluster, replacement: Replacement): Cluster {
  return cluster.ofSize(Math.max(cluster.spec.replicas, namedOrdinal(cluster.spec, replacement) + 1));
}

/** Reads the progress of a replacement. */
export async function readState(
  cluster: Cluster,
  replacement: Replacement,
  { pods, members, leader, blamed }: Pick<Observation, "pods" | "leader" | "blamed"> & Pick<Members, "members">,
): Promise<ReplacementState> {
  const member = withoutToken(replacement.token);
  const ordinal = namedOrdinal(cluster.spec, replacement);
  const found = memberAt(cluster, ordinal, members);
  const slot = slotOf(cluster, replacement);
  const isPrevious = found !== undefined && (found.id === replacement.formerId || (await slot.isStale(found)));
  const started = found?.clientUrls.length ? "joined" : "added";
  const entry = found && (isPrevious ? "former" : found.isLearner ? started : "voter");
  const volume = await slot.volume(entry);
  const voters = members.filter(({ isLearner }) => !isLearner).map(({ name }) => name);
  const successor = pickSuccessor(
    pods.filter(({ name, terminating }) => name !== member && !terminating && voters.includes(name)),
  );
  return {
    member,
    entry,
    isBlamed: isBlamed(replacement, { blamed }),
    volume,
    storage: entry === "joined" ? undefined : replacement.storage,
    ...(isPrevious && leader === member && (await slot.previousPod(pods)) && { successor: successor?.name }),
  };
}

interface Observed extends Members {
  state: ReplacementState;
}

/**
 * Replaces one member: removes it, deletes its volume, and adds it again, so that it copies the data from the others. All
 * other members must be healthy before each membership change. An interrupted replacement resumes from the observed
 * state.
 */
export class MemberReplacement implements StepwiseChange<Observed, ReplacementStep> {
  private readonly cluster: Cluster;
  private readonly ordinal: number;
  private readonly name: string;
  /** Whether the PVCs have been annotated, which precedes the promotion. */
  private marked = false;
  private readonly slot: MemberSlot;
  /**
   * A member admitted along with its volume may join before the next observation. This flag still records its `start`
   * step.
   */
  private isStarting = false;

  constructor(
    cluster: Cluster,
    private readonly replacement: Replacement,
    private readonly journal: Journal,
  ) {
    this.ordinal = namedOrdinal(cluster.spec, replacement);
    this.cluster = withReplaced(cluster, replacement);
    this.name = withoutToken(replacement.token);
    this.slot = slotOf(this.cluster, replacement);
  }

  async run(): Promise<void> {
    const { cluster, replacement, journal } = this;
    const { token: value, reason, proof } = replacement;
    // For a new host, the member list alone shows the progress.
    if (reason === "new") return carryOutSteps(cluster, journal, this);
    if (proof === "dropped") {
      await this.slot.drop?.();
      journal.note(proofStep(replacement), "UpdateDatabase");
      return;
    }
    // Record this before the first step, because afterwards nothing else distinguishes the new member from the old one.
    const workload = await recordReplacement(cluster, { replacing: replacement });
    if (reason === undefined)
      await changeLedger(cluster, (ledger) => withEarlier(ledger, [{ kind: "replace", value }]));
    if (proof === "due") await this.slot.prove?.(workload, journal);
    await carryOutSteps(cluster, journal, this);
    await recordReplacement(cluster, {});
  }

  async look(): Promise<Observed> {
    const found = await readMembers(this.cluster, this.journal);
    const { blamed } = found.corruption ?? {};
    return { ...found, state: await readState(this.cluster, this.replacement, { ...found, blamed }) };
  }

  next({ state }: Observed): ReplacementStep | undefined {
    const step = nextReplacementStep(state);
    return step?.kind === "promote" && this.isStarting ? { ...step, kind: "start" } : step;
  }

  planStep(step: ReplacementStep): PlanStep {
    return replacementPlanStep(step, this.cluster.spec, this.replacement);
  }

  conditionOf({ kind }: ReplacementStep): ConditionType {
    return ["start", "delete-volume", "create-volume"].includes(kind) ? "RestartEtcdPods" : "UpdateDatabase";
  }

  shows({ pods, state }: Observed, { kind }: ReplacementStep): boolean | string {
    const { entry, volume, successor } = state;
    switch (kind) {
      case "disarm":
        if (state.isBlamed) return false;
        // The leadership is transferred only to a ready pod.
        return pods.every(({ name, ready }) => ready || name === this.name) || "the other members are not ready yet";
      case "move-leader":
        return successor === undefined;
      case "remove":
        return entry !== "former";
      case "delete-volume":
        return volume !== "old";
      case "create-volume":
        return volume === "new";
      case "add":
        return entry !== undefined;
      case "start":
        this.isStarting = entry !== "joined" && entry !== "voter";
        return !this.isStarting;
      case "promote":
        if (entry !== "voter") return false;
        return (
          pods.some(({ name, ready }) => name === this.name && ready) ||
          `its ${this.cluster.platform.words.pod} is not ready yet`
        );
    }
  }

  async act(look: Observed, step: ReplacementStep): Promise<string | undefined> {
    switch (step.kind) {
      case "disarm":
        await this.cluster.ports.etcd.disarm(look.corruption!.address, CORRUPT, CALL_DEADLINE_MS);
        return "it was disarmed a moment ago";
      case "move-leader":
        return moveLeader(this.health(look), step, this.journal, await this.slot.previousPod(look.pods));
      case "remove":
        return this.remove(look);
      case "delete-volume":
        return this.slot.deleteVolume(look);
      case "create-volume":
        return this.slot.createVolume!(look, () => {
          this.isStarting = true;
        });
      case "add":
        return addLearner(this.health(look), this.ordinal, look);
      case "start":
        return this.slot.letJoin(look);
      case "promote":
        return this.promote(look);
    }
  }

  private async remove(look: Observed): Promise<string | undefined> {
    const health = this.health(look);
    const shut = await health.problem();
    if (shut) return shut;
    // The old member may have been joining, and its bootstrap settings would admit the new pod too early.
    await this.slot.close();
    const { name, slot } = this;
    const member = {
      ...memberAt(this.cluster, this.ordinal, look.members)!,
      name,
      pod: await slot.previousPod(look.pods),
    };
    return removeMember(health, { ...member, isBehindService: slot.isBehindService }, look.pods);
  }

  private async promote(look: Observed): Promise<string | undefined> {
    // From here on, the new member depends on its data like any other member.
    if (!this.marked) {
      await this.slot.close();
      await this.slot.settle?.();
      this.marked = true;
    }
    return promote(this.health(look), this.ordinal, look);
  }

  private health({ members }: Observed): HealthCheck {
    return healthWithout(this.cluster, this.name, members);
  }
}

/**
 * Checks the health of all but the replaced member. Also skips the pods of removed members, which await their own
 * replacement.
 */
export function healthWithout(cluster: Cluster, replaced: string, members: Member[]): HealthCheck {
  const removed = [...Array(cluster.spec.replicas).keys()].filter((ordinal) => !memberAt(cluster, ordinal, members));
  const names = removed.map((ordinal) => memberName(cluster.spec, ordinal));
  return new HealthCheck(cluster, () => readHealth(cluster, replaced, [], names));
}

export function slotOf(cluster: Cluster, replacement: Replacement): MemberSlot {
  return isOnHosts(cluster) ? new HostSlot(cluster, replacement) : new PodSlot(cluster as KubeCluster, replacement);
}
