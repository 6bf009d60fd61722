import { isDeepStrictEqual } from "node:util";
import { keyName } from "../../../config";
import {
  bytes,
  CALL_DEADLINE_MS,
  type Cluster,
  FatalError,
  type Journal,
  timeFor,
  untilAnswered,
  watchingMemberProgress,
} from "../../cluster";
import { comparedOf, compareRoutinely, HealthCheck, moveLeader, NO_SPACE, oddMembers, readHealth } from "../../members";
import type { MaintenanceStep } from "../../plan";
import { ANY_FAILURE, expected, type LivePod, type MemberStorage } from "../../ports";
import { changeLedger, withEntry } from "../../requests";
import { assertFreeSpace, diskFull } from "./disk-space";
import { failIfKilledByProbe } from "./liveness";
import { type MaintenanceState, nextMaintenanceStep } from "./next-step";
import { doneFor, maintenanceState, needsAlarms, type Task } from "./plan";
import { writeProgress } from "./progress";
import { fits, readStorage } from "./storage";

/** One observation of the members, all of which are healthy. */
interface Observed {
  pods: LivePod[];
  health: HealthCheck;
  state: MaintenanceState;
}

/**
 * Compacts the history and defragments the members, one at a time. It observes the cluster, runs the next step, and
 * repeats until no step is left. The NOSPACE alarm does not stop it.
 */
export class Defragmentation {
  /** The members that have been defragmented; undefined until the history is compacted. */
  private defragmented: string[] | undefined;
  private announced: MaintenanceStep | undefined;
  /** The members whose data differs; undefined until they are compared. */
  private odd: string[] | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly task: Task,
    private readonly journal: Journal,
  ) {}

  async run(): Promise<void> {
    const read = async () => ({ done: await doneFor(this.cluster, this.task) });
    this.defragmented = await this.cluster.wait("ETCD_KUBE_ERROR", "the progress to be read", read);
    // A member may still be running a defragmentation that a killed update started.
    while (
      await this.cluster.wait(
        "ETCD_QUORUM_AT_RISK",
        "the next step of the maintenance",
        () => this.next(),
        watchingMemberProgress(this.cluster),
      )
    );
    const { token: value } = this.task;
    if (value !== undefined)
      await changeLedger(this.cluster, (ledger) => withEntry(ledger, { kind: "defragment", value }));
  }

  /** Runs the next step. If it fails, the members are observed again before it is retried. */
  private async next(): Promise<{ done: boolean } | string> {
    const look = await this.look();
    if (typeof look === "string") return look;
    const step = nextMaintenanceStep(look.state);
    if (!step) return { done: false };
    if (!isDeepStrictEqual(step, this.announced)) this.journal.begin({ during: "maintenance", ...step });
    this.announced = step;
    return (await this.perform(step, look)) ?? { done: true };
  }

  /** Returns the reasons if a member is not healthy. */
  private async look(): Promise<Observed | string> {
    const health = new HealthCheck(this.cluster, () => readHealth(this.cluster, undefined, [NO_SPACE]));
    const verdict = await health.ask();
    if (typeof verdict === "string") return verdict;
    const { members, leader } = verdict;
    this.journal.leads(leader);
    if (!this.odd) {
      const groups = await compareRoutinely(this.cluster, comparedOf(verdict.voters), "skip");
      this.odd = typeof groups === "string" ? [] : oddMembers(groups);
    }
    const pods = await this.cluster.pods();
    const alarms = needsAlarms(this.task) ? await this.cluster.alarms(pods) : [];
    const observed = { pods, members, leader, alarms, defragmented: this.defragmented };
    return { pods, health, state: { ...maintenanceState(this.cluster.spec, observed, this.task), odd: this.odd } };
  }

  /** Returns what to wait for, or undefined if the step is done. */
  private async perform(step: MaintenanceStep, look: Observed): Promise<string | undefined> {
    switch (step.kind) {
      case "compact": {
        const detail = (await this.compact(step.keep, look)) ? undefined : "no history was left to remove";
        this.journal.note({ during: "maintenance", ...step }, "UpdateDatabase", detail);
        return undefined;
      }
      case "move-leader": {
        const problem = await moveLeader(look.health, step, this.journal);
        if (problem) return problem;
        break;
      }
      case "defragment": {
        const verdict = await look.health.askWithout(step.member);
        if (typeof verdict === "string") return verdict;
        const { before, after } = await this.defragment(step.member, look);
        const detail = `database ${bytes(before.size)} -> ${bytes(after.size)}`;
        this.journal.note({ during: "maintenance", ...step }, "UpdateDatabase", detail);
        // All members have the same data, so blocking the others would gain nothing.
        if (this.task.isAttempt && !fits(after.size, after)) throw stillFull(step.member, after);
        return undefined;
      }
      case "disarm":
        await this.disarm(look);
    }
    this.journal.note({ during: "maintenance", ...step }, "UpdateDatabase");
    return undefined;
  }

  /** Returns whether there was any history to remove. */
  private async compact(keep: number, { pods }: Observed): Promise<boolean> {
    const { etcd } = this.cluster.ports;
    const { revision, size } = await this.cluster.askAny(pods, (address) => etcd.storage(address, CALL_DEADLINE_MS));
    const oldest = revision - BigInt(keep);
    let hasRemoved = false;
    if (oldest > 0n) {
      const deadlineMs = Math.max(this.deadlineMs, timeFor(size));
      const call = this.cluster.askAny(pods, (address) => etcd.compact(address, oldest, deadlineMs));
      hasRemoved = await untilAnswered(this.cluster, call);
      await this.awaitCompaction(pods, deadlineMs);
    }
    await this.keep([]);
    return hasRemoved;
  }

  /**
   * The compaction call waits for only one member. The others take about as long, so wait until their size in use stops
   * shrinking.
   */
  private async awaitCompaction(pods: LivePod[], deadlineMs: number): Promise<void> {
    let before: number[] = [];
    const look = async () => {
      await this.renewLease();
      const now = (await readStorage(this.cluster, pods)).map(({ sizeInUse }) => sizeInUse);
      const isDone = now.length === before.length && now.every((size, index) => size >= before[index]!);
      before = now;
      return isDone ? { done: undefined } : "a member is still freeing space in its database";
    };
    await this.cluster.wait("ETCD_NO_ANSWER", "every member to compact its history", look, {
      intervalMs: 500,
      deadlineMs,
    });
  }

  private async defragment(member: string, { pods }: Observed): Promise<Record<"before" | "after", MemberStorage>> {
    const pod = pods.find(({ name }) => name === member)!;
    const before = await this.cluster.storage(pod);
    await assertFreeSpace(this.cluster, pod, before);
    const answer = async () => {
      await this.renewLease();
      // etcd 3.5 reports its size even during a defragmentation.
      if (failure && (await this.cluster.publicStatus(pod)).activity === "defragmenting")
        return "it is still defragmenting";
      return { done: await this.cluster.storage(pod) };
    };
    const { clock } = this.cluster.ports;
    const startedAt = clock.monotonic();
    const call = this.cluster.ports.etcd.defragment(await this.cluster.address(pod), this.deadlineMs);
    const failure = await untilAnswered(this.cluster, call, `${member} is defragmenting its database`).then(
      () => undefined,
      (error) => expected(error, ...ANY_FAILURE),
    );
    if (failure?.isDiskFull) throw diskFull(this.cluster, member);
    // If the call times out or the connection breaks, the member keeps defragmenting, and answers when it is done.
    const after = await this.cluster.wait(
      "ETCD_NO_ANSWER",
      `${member} to answer again`,
      answer,
      watchingMemberProgress(this.cluster, member),
    );
    if (failure && after.defragmentations <= before.defragmentations) {
      await failIfKilledByProbe(this.cluster, member, clock.monotonic() - startedAt);
      throw failure;
    }
    await this.keep([...(this.defragmented ?? []), member]);
    return { before, after };
  }

  /** etcd would raise the alarm again on the next write if any database were still at its quota. */
  private async disarm({ pods }: Observed): Promise<void> {
    const { etcd } = this.cluster.ports;
    const all = await readStorage(this.cluster, pods);
    const full = all.find(({ size, quota }) => quota !== undefined && size >= quota);
    if (full) {
      throw new FatalError(
        "ETCD_DATABASE_FULL",
        `${full.name}: its database needs ${bytes(full.sizeInUse)} even after a defragmentation, and the quota is ${bytes(full.quota!)}, so the NOSPACE alarm stays. Delete keys and set ${keyName("maintenance.defragment")} to another value, or raise ${keyName("settings.quota")}`,
      );
    }
    await this.cluster.askAny(pods, (address) => etcd.disarm(address, NO_SPACE, CALL_DEADLINE_MS));
  }

  /** Stores the progress, so that the next update can resume if this one is killed. */
  private async keep(members: string[]): Promise<void> {
    this.defragmented = members;
    const { token } = this.task;
    if (token === undefined) return;
    const write = async () => ({ done: await writeProgress(this.cluster, { token, members }) });
    await this.cluster.wait("ETCD_KUBE_ERROR", "the progress to be written", write);
  }

  private get deadlineMs(): number {
    return this.cluster.spec.rollout.stepTimeoutSeconds * 1000;
  }

  /** Calls to members do not renew the Lease, and some of them take minutes. */
  private async renewLease(): Promise<void> {
    await this.cluster.pods();
  }
}

function stillFull(member: string, { size, quota }: MemberStorage): FatalError {
  return new FatalError(
    "ETCD_DATABASE_FULL",
    `${member}: its database needs ${bytes(size)} even after a defragmentation, which leaves too little of the quota of ${bytes(quota!)}, so the NOSPACE alarm stays. Set ${keyName("maintenance.defragment")} to a new value, which also compacts the history, or raise ${keyName("settings.quota")}`,
  );
}
