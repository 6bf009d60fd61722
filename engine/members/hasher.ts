import { memberNames } from "../../config";
import { bytes, CALL_DEADLINE_MS, type Cluster, failedStep, lastingProblem, timeFor, untilAnswered } from "../cluster";
import { Failure, type HashAnswer, type MemberStatus } from "../ports";
import { pickSuccessor } from "./ages";
import { type Compared, nameOf } from "./compared";
import { NO_SPACE, readHealth } from "./health";
import { HealthCheck } from "./health-check";
import { moveLeader } from "./leadership";

/**
 * A member applies no writes while it computes a hash. Above this size that takes long enough to notice, so the members
 * take turns.
 */
const SMALL_BYTES = 64 * 1024 ** 2;

/**
 * A leader that applies nothing renews no lease either. Clients renew after a third of the TTL, so a lease of 5 s
 * outlasts twice this pause.
 */
const LEADER_PAUSE_MS = 1500;

/** A member that pauses for much longer fails its liveness probe. */
const LONGEST_PAUSE_MS = 30_000;

/**
 * The health check before a leader hands over to hash its data. By default it checks the compared members. `never`: the
 * caller must change nothing, and does without a result instead.
 */
export type Handover = HealthCheck | "never";

export function isLarge(size = 0): boolean {
  return size > SMALL_BYTES;
}

export function leads({ id, leader }: MemberStatus): boolean {
  return id === leader;
}

/** Asks members for hashes, so that their clients wait as little as possible, and lose no lease. */
export class Hasher {
  private size = 0;
  /** The longest that a member has taken so far. The leader comes last, so this predicts its pause. */
  private longestMs = 0;
  /** The first member that has given up the leadership, and the one that has it now. */
  private moved: { from: Compared; to: Compared } | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly pods: Compared[],
    private readonly handover: Handover = healthOf(cluster, pods),
  ) {}

  get takesTurns(): boolean {
    return isLarge(this.size);
  }

  noteSizes(statuses: MemberStatus[]): void {
    this.size = Math.max(this.size, ...statuses.map(({ size = 0 }) => size));
  }

  async read(pod: Compared, revision: bigint | undefined): Promise<HashAnswer> {
    const { cluster, size } = this;
    const { clock, etcd } = cluster.ports;
    if (this.takesTurns) await this.preload(pod);
    if (this.takesTurns && this.longestMs > LEADER_PAUSE_MS && leads(await cluster.status(pod)))
      await this.relieve(pod);
    const [address, start] = [await cluster.address(pod), clock.monotonic()];
    const call = etcd.hash(address, revision, CALL_DEADLINE_MS + timeFor(size)).finally(() => {
      this.longestMs = Math.max(this.longestMs, clock.monotonic() - start);
    });
    return this.takesTurns ? untilAnswered(cluster, call, `${nameOf(pod)} is hashing its data`) : call;
  }

  async each(pods: Compared[], read: (pod: Compared) => Promise<HashAnswer>): Promise<Map<Compared, HashAnswer>> {
    const answers = new Map<Compared, HashAnswer>();
    for (const turn of this.takesTurns ? pods.map((pod) => [pod]) : [pods])
      await Promise.all(turn.map(async (pod) => answers.set(pod, await read(pod))));
    return answers;
  }

  /** Returns the leadership to the member that had it before. Returns the reason if that fails. */
  async handBack(): Promise<string | undefined> {
    const { from, to } = this.moved ?? {};
    return from && to && from !== to ? this.move(to, from) : undefined;
  }

  /** From the disk, a hash can take minutes. Only a second read shows whether the database has stayed in memory. */
  private async preload(pod: Compared): Promise<void> {
    const { cluster, size } = this;
    const { clock, etcd } = cluster.ports;
    for (let pass = 1; ; pass++) {
      const [address, start] = [await cluster.address(pod), clock.monotonic()];
      const call = etcd.preload(address, CALL_DEADLINE_MS + timeFor(size));
      await untilAnswered(cluster, call, `${nameOf(pod)} is reading its database`);
      const ms = clock.monotonic() - start;
      if (ms <= LONGEST_PAUSE_MS) return;
      if (pass === 2)
        throw new Failure(
          "no-answer",
          `${nameOf(pod)} needs ${Math.round(ms / 1000)} s to read its database of ${bytes(size)}, and would serve no clients for as long. Give the members enough memory to hold it`,
        );
    }
  }

  private async relieve(leader: Compared): Promise<void> {
    const to = pickSuccessor(this.pods.filter((pod) => pod !== leader))!;
    const problem = await this.move(leader, to);
    if (problem) throw new Failure("no-answer", `${nameOf(leader)} must not lead while it hashes its data: ${problem}`);
    this.moved = { from: this.moved?.from ?? leader, to };
  }

  private async move(from: Compared, to: Compared): Promise<string | undefined> {
    const { handover, cluster } = this;
    if (handover === "never") return "a preview does not move the leadership";
    const step = { member: nameOf(from), successor: nameOf(to) };
    cluster.ports.report.progress?.(
      `moving the leadership from ${step.member} to ${step.successor} to compare their data`,
    );
    return lastingProblem(cluster.ports.clock, () => moveLeader(handover, step, { leads: () => {} }, from)).catch(
      (error: unknown) => failedStep(error).message,
    );
  }
}

/** A member that is not compared may be down. */
function healthOf(cluster: Cluster, pods: Compared[]): HealthCheck {
  const absent = memberNames(cluster.spec).filter((name) => !pods.some((pod) => nameOf(pod) === name));
  return new HealthCheck(cluster, () => readHealth(cluster, absent[0], [NO_SPACE], absent));
}
