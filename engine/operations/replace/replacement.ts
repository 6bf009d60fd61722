import { memberName, withoutToken } from "../../../config";
import {
  CALL_DEADLINE_MS,
  type Cluster,
  CORRUPT,
  carryOutSteps,
  early,
  FatalError,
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
  checkSameData,
  HealthCheck,
  type MemberChange,
  type Members,
  memberAt,
  moveLeader,
  oddMembers,
  pickSuccessor,
  promote,
  readHealth,
  readMembers,
  removeMember,
  sourceIn,
} from "../../members";
import type { PlanStep, ReplacementStep } from "../../plan";
import type { ConditionType, Member } from "../../ports";
import { changeLedger, withEarlier } from "../../requests";
import { HostSlot } from "./host-slot";
import { PodSlot } from "./pod-slot";
import { recordReplacement } from "./replacement-proof";
import { nextReplacementStep, proofStep, type ReplacementState, replacementPlanStep } from "./replacement-steps";
import type { MemberSlot, VolumeByEntry } from "./slot";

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
  volumeBy: Promise<VolumeByEntry> = early(slotOf(cluster, replacement).volume()),
): Promise<ReplacementState> {
  const member = withoutToken(replacement.token);
  const ordinal = namedOrdinal(cluster.spec, replacement);
  const found = memberAt(cluster, ordinal, members);
  const slot = slotOf(cluster, replacement);
  const isPrevious = found !== undefined && (found.id === replacement.formerId || (await slot.isStale(found)));
  const started = found?.clientUrls.length ? "joined" : "added";
  const entry = found && (isPrevious ? "former" : found.isLearner ? started : "voter");
  const volume = (await volumeBy)(entry);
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

/** The steps that give up the old member's data, or that decide whose data the new member gets. */
const GUARDED: ReplacementStep["kind"][] = ["move-leader", "remove", "delete-volume", "add"];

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
  /** The other members whose data differs from the data to keep, as of the last comparison. */
  private odd: string[] = [];
  private readonly change: MemberChange;

  constructor(
    cluster: Cluster,
    private readonly replacement: Replacement,
    private readonly journal: Journal,
  ) {
    this.ordinal = namedOrdinal(cluster.spec, replacement);
    this.cluster = withReplaced(cluster, replacement);
    this.name = withoutToken(replacement.token);
    this.slot = slotOf(this.cluster, replacement);
    this.change = replacement.reason === "new" ? {} : { member: this.name, source: sourceIn(replacement.token) };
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

  async look(last?: Observed): Promise<Observed> {
    const volume = early(this.slot.volume());
    const found = await readMembers(this.cluster, this.journal, last);
    const { blamed } = found.corruption ?? {};
    // A member with other data is no successor.
    const pods = found.pods.filter(({ name }) => name === this.name || !this.odd.includes(name));
    return { ...found, state: await readState(this.cluster, this.replacement, { ...found, pods, blamed }, volume) };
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
    const health = this.health(look);
    const problem = GUARDED.includes(step.kind) && (await this.keepGoodData(health, look, step));
    if (problem) return problem;
    switch (step.kind) {
      case "disarm":
        await this.cluster.ports.etcd.disarm(look.corruption!.address, CORRUPT, CALL_DEADLINE_MS);
        return "it was disarmed a moment ago";
      case "move-leader":
        return moveLeader(health, step, this.journal, await this.slot.previousPod(look.pods));
      case "remove":
        return this.remove(health, look);
      case "delete-volume":
        return this.slot.deleteVolume(look);
      case "create-volume":
        return this.slot.createVolume!(look, () => {
          this.isStarting = true;
        });
      case "add":
        return addLearner(health, this.ordinal, look, this.change);
      case "start":
        return this.slot.letJoin(look);
      case "promote":
        return this.promote(look);
    }
  }

  /** Compares the members, and makes one with good data the leader, from which the new member copies. */
  private async keepGoodData(health: HealthCheck, look: Observed, step: ReplacementStep): Promise<string | undefined> {
    const { change, name } = this;
    const unqueried = [{ name, pod: await this.slot.previousPod(look.pods) }];
    const groups = await checkSameData(health, { ...change, unqueried });
    if (typeof groups === "string") return groups;
    this.odd = oddMembers(groups, change.source);
    if (step.kind === "move-leader" && this.odd.includes(step.successor)) return `${step.successor} has other data`;
    const { leader = name } = look;
    if (leader === name || !this.odd.includes(leader)) return undefined;
    const good = groups.flat().filter((each) => !this.odd.includes(each));
    const successor = pickSuccessor(look.pods.filter((pod) => good.includes(pod.name)))?.name ?? good[0]!;
    const problem = await moveLeader(health, { member: leader, successor }, this.journal);
    return problem ?? `${leader} was the leader a moment ago`;
  }

  /** Without a majority, the new member decides which data wins, so it must have the data that the user chose. */
  private async assertSource(look: Observed): Promise<void> {
    const { cluster, name } = this;
    const { source } = this.change;
    if (source === undefined) return;
    const groups = await checkSameData(this.health(look), this.change);
    if (typeof groups === "string" || !oddMembers(groups, source).includes(look.leader ?? "")) return;
    // The learner now counts as the old member, so that no later update promotes it.
    const formerId = memberAt(cluster, this.ordinal, look.members)!.id;
    const { formerClaim } = await this.slot.describe({ ...look, cluster });
    await recordReplacement(cluster, { replacing: { ...this.replacement, formerId, formerClaim, proof: undefined } });
    throw new FatalError(
      "ETCD_DATA_CORRUPT",
      `${look.leader} has become the leader, so ${name} may have copied its data instead of that of ${source}. Run the update again, which starts the replacement over`,
    );
  }

  private async remove(health: HealthCheck, look: Observed): Promise<string | undefined> {
    const shut = await health.problem();
    if (shut) return shut;
    // The old member may have been joining, and its bootstrap settings would admit the new pod too early.
    await this.slot.close(look);
    const { name, slot } = this;
    const member = {
      ...memberAt(this.cluster, this.ordinal, look.members)!,
      name,
      pod: await slot.previousPod(look.pods),
    };
    return removeMember(
      health,
      { ...member, isBehindService: slot.isBehindService, source: this.change.source },
      look.pods,
    );
  }

  private async promote(look: Observed): Promise<string | undefined> {
    await this.assertSource(look);
    // From here on, the new member depends on its data like any other member.
    if (!this.marked) {
      await this.slot.close(look);
      await this.slot.settle?.();
      this.marked = true;
    }
    return promote(this.health(look), this.ordinal, look, this.change);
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
