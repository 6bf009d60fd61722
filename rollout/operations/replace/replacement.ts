import { peerUrl, withoutToken } from "../../../config";
import { PLAIN, peerScheme, stageOf } from "../../../manifests";
import {
  CALL_DEADLINE_MS,
  type Cluster,
  CORRUPT,
  carryOutSteps,
  type Journal,
  namedOrdinal,
  type Observation,
  type Replacement,
  type StepwiseChange,
  wordsFor,
} from "../../cluster";
import type { ConditionType, MemberAddress } from "../../ports";
import { changeLedger, withEarlier } from "../../requests";
import { handOver, lagOf, type Members, memberAt, readMembers, shutWithout } from "../resize";
import { recordReplacement } from "./replacement-proof";
import {
  nextReplacementStep,
  proofStep,
  type ReplacementState,
  type ReplacementStep,
  replacementPlanStep,
} from "./replacement-steps";
import type { Seat } from "./seat";
import { seatOf } from "./seat-of";

/** Whether the alarm CORRUPT names the former member, and no other. */
export function isBlamed({ formerId }: Replacement, { blamed }: Pick<Observation, "blamed">): boolean {
  return blamed?.every((id) => id === formerId) ?? false;
}

/** The cluster with the member of a replacement, also if that broke before it got its vote. */
export function withReplaced(cluster: Cluster, replacement: Replacement): Cluster {
  return cluster.ofSize(Math.max(cluster.spec.replicas, namedOrdinal(cluster.spec, replacement) + 1));
}

/** How far a replacement has got. */
export async function readState(
  cluster: Cluster,
  replacement: Replacement,
  { pods, members, leader, blamed }: Pick<Observation, "pods" | "leader" | "blamed"> & Pick<Members, "members">,
): Promise<ReplacementState> {
  const member = withoutToken(replacement.token);
  const ordinal = namedOrdinal(cluster.spec, replacement);
  const found = memberAt(cluster, ordinal, members);
  const seat = seatOf(cluster, replacement);
  const isFormer = found !== undefined && (found.id === replacement.formerId || (await seat.isStale(found)));
  const started = found?.clientUrls.length ? "joined" : "added";
  const entry = found && (isFormer ? "former" : found.isLearner ? started : "voter");
  const volume = await seat.volume(entry);
  const voters = members.filter(({ isLearner }) => !isLearner).map(({ name }) => name);
  const heir = pods.find(({ name, ready, terminating }) => {
    return name !== member && ready && !terminating && voters.includes(name);
  });
  return {
    member,
    entry,
    isBlamed: isBlamed(replacement, { blamed }),
    volume,
    storage: entry === "joined" ? undefined : replacement.storage,
    ...(isFormer && leader === member && (await seat.formerPod(pods)) && { heir: heir?.name }),
  };
}

interface Look extends Members {
  state: ReplacementState;
}

/**
 * Replaces one member: removes it, deletes its volume, and adds it again, so that it copies the others' data. All others
 * must be healthy before each step that changes the membership. An interrupted replacement is continued from what the
 * cluster shows.
 */
export class MemberReplacement implements StepwiseChange<Look, ReplacementStep> {
  private readonly cluster: Cluster;
  private readonly ordinal: number;
  private readonly name: string;
  /** Whether the volumes were marked before the promotion. */
  private marked = false;
  private readonly seat: Seat;
  /** A member that is admitted together with its volume may join before the next look. The record has its start all the same. */
  private isStarting = false;

  constructor(
    cluster: Cluster,
    private readonly replacement: Replacement,
    private readonly journal: Journal,
  ) {
    this.ordinal = namedOrdinal(cluster.spec, replacement);
    this.cluster = withReplaced(cluster, replacement);
    this.name = withoutToken(replacement.token);
    this.seat = seatOf(this.cluster, replacement);
  }

  async run(): Promise<void> {
    const { cluster, replacement, journal } = this;
    const { token: value, reason, proof } = replacement;
    // The member list alone shows how far a new host has got.
    if (reason === "new") return carryOutSteps(cluster, journal, this);
    if (proof === "dropped") {
      await this.seat.drop?.();
      journal.note(proofStep(replacement), "", "UpdateDatabase");
      return;
    }
    // Before the first step: afterwards nothing else tells the new member from the former one.
    const workload = await recordReplacement(cluster, { replacing: replacement });
    if (reason === undefined)
      await changeLedger(cluster, (ledger) => withEarlier(ledger, [{ kind: "replace", value }]));
    if (proof === "due") await this.seat.prove?.(workload, journal);
    await carryOutSteps(cluster, journal, this);
    await recordReplacement(cluster, {});
  }

  async look(): Promise<Look> {
    const found = await readMembers(this.cluster, this.journal);
    const { blamed } = found.corruption ?? {};
    return { ...found, state: await readState(this.cluster, this.replacement, { ...found, blamed }) };
  }

  next({ state }: Look): ReplacementStep | undefined {
    const step = nextReplacementStep(state);
    return step?.kind === "promote" && this.isStarting ? { ...step, kind: "start" } : step;
  }

  textOf(step: ReplacementStep): string {
    return replacementPlanStep(step, this.cluster.spec, this.replacement).text;
  }

  conditionOf({ kind }: ReplacementStep): ConditionType {
    return ["start", "delete-volume", "create-volume"].includes(kind) ? "RestartEtcdPods" : "UpdateDatabase";
  }

  shows({ pods, state }: Look, { kind }: ReplacementStep): boolean | string {
    const { entry, volume, heir } = state;
    switch (kind) {
      case "disarm":
        if (state.isBlamed) return false;
        // The leadership goes only to a pod that is ready.
        return pods.every(({ name, ready }) => ready || name === this.name) || "the other members are not ready yet";
      case "move-leader":
        return heir === undefined;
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
          `its ${wordsFor(this.cluster.spec).pod} is not ready yet`
        );
    }
  }

  async act(look: Look, step: ReplacementStep): Promise<string> {
    switch (step.kind) {
      case "disarm":
        await this.cluster.ports.etcd.disarm(look.corruption!.address, CORRUPT, CALL_DEADLINE_MS);
        return "it was disarmed a moment ago";
      case "move-leader":
        return (await this.shut(look)) ?? handOver(this.cluster, step, look, await this.seat.formerPod(look.pods));
      case "remove":
        return this.remove(look);
      case "delete-volume":
        return this.seat.deleteVolume(look);
      case "create-volume":
        return this.seat.createVolume!(look, () => {
          this.isStarting = true;
        });
      case "add":
        return this.add(look);
      case "start":
        return this.seat.letJoin(look);
      case "promote":
        return this.promote(look);
    }
  }

  private async remove(look: Look): Promise<string> {
    const shut = await this.shut(look);
    if (shut) return shut;
    // The former member may have been joining, with settings that would admit its pod too early.
    await this.seat.close();
    const { id } = memberAt(this.cluster, this.ordinal, look.members)!;
    await this.ask(look, (address) => this.cluster.ports.etcd.removeMember(address, id, CALL_DEADLINE_MS));
    return "it was removed a moment ago";
  }

  /** The new pod starts on the template that the workload has now, also in the middle of a change of TLS. */
  private async add(look: Look): Promise<string> {
    const shut = await this.shut(look);
    if (shut) return shut;
    await this.cancelDowngrade(look);
    const stage = stageOf(look.workload.templateAnnotations) ?? PLAIN;
    const url = peerUrl(this.cluster.spec, this.ordinal, peerScheme(stage));
    await this.ask(look, (address) => this.cluster.ports.etcd.addLearner(address, url, CALL_DEADLINE_MS));
    return "it was added a moment ago";
  }

  /** While a downgrade is enabled, etcd lets no new member join. The walk enables it again if it is still needed. */
  private cancelDowngrade(look: Look): Promise<void> {
    const { etcd } = this.cluster.ports;
    return this.ask(look, async (address) => {
      const { downgradeTo } = await etcd.versions(address, CALL_DEADLINE_MS);
      if (downgradeTo !== undefined) await etcd.setDowngrade(address, undefined, CALL_DEADLINE_MS);
    });
  }

  private async promote(look: Look): Promise<string> {
    // From now on, the new member needs its data like any other.
    if (!this.marked) {
      await this.seat.close();
      await this.seat.settle?.();
      this.marked = true;
    }
    const shut = (await this.shut(look)) ?? (await lagOf(this.cluster, this.ordinal, look));
    if (shut) return shut;
    const { id } = memberAt(this.cluster, this.ordinal, look.members)!;
    await this.ask(look, (address) => this.cluster.ports.etcd.promote(address, id, CALL_DEADLINE_MS));
    return "it was promoted a moment ago";
  }

  /** Asks one of the other members. */
  private ask({ pods }: Look, ask: (address: MemberAddress) => Promise<void>): Promise<void> {
    const others = pods.filter(({ ordinal }) => ordinal !== this.ordinal);
    return this.cluster.askAny(others, ask);
  }

  /** Why the others are not healthy; undefined if they are. */
  private shut({ members }: Look): Promise<string | undefined> {
    return shutWithout(this.cluster, this.name, members);
  }
}
