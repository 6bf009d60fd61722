import { type EtcdSpec, memberNames } from "../../../config";
import type { KubeObject } from "../../../manifests";
import {
  awaitTemplate,
  type Cluster,
  failedStep,
  type Journal,
  type Observation,
  overdue,
  refuseForeignTemplate,
  watchingMemberProgress,
} from "../../cluster";
import { guardBootstrap, withAdvice } from "../../data";
import { CACHED_MS, mayVote, readHealth, tryStop, unreadyPods, withSplitAdvice } from "../../members";
import type { LivePod, LiveWorkload } from "../../ports";
import {
  CannotStart,
  FailureWatch,
  isDown,
  isFailing,
  Rollback,
  registerCutOff,
  renderStage,
  rollingStep,
} from "../../restarts";
import { awaitPodObjects } from "../../scheduling";
import { recordCutOff } from "./cut-off";
import { plannedRestarts, type Revival, restartOrder } from "./find";

const AWAITED = "the members to be back";

/** Runs a revival. Members that crash at different times are restarted as soon as each is seen down. */
export class Reviver {
  private readonly cluster: Cluster;
  private readonly manifest: KubeObject;
  private readonly rollback: Rollback;
  private readonly failures: FailureWatch;
  /** The pods to restart even though their etcd is running. */
  private readonly cutOff: LivePod[];
  /** When each member was restarted. */
  private readonly restarted = new Map<string, number>();

  constructor(
    { cluster, workload }: Observation,
    private readonly revival: Revival,
    previous: EtcdSpec | undefined,
    private readonly journal: Journal,
  ) {
    const { rendering, rolling, cutOff } = revival;
    this.cluster = cluster;
    this.manifest = renderStage(rendering, rolling.to, true);
    this.rollback = new Rollback(cluster, this.manifest, { rendering, previous, workload }, journal);
    this.cutOff = cutOff ? [...cutOff.leaderless, ...cutOff.rejoined] : [];
    this.failures = new FailureWatch(cluster);
  }

  async run(): Promise<void> {
    const { cluster, journal } = this;
    const { rolling, isNew, cutOff } = this.revival;
    await awaitPodObjects(cluster);
    journal.beginRollingRestart(
      rolling,
      plannedRestarts(this.revival).map(({ name }) => name),
      "",
    );
    await guardBootstrap(cluster, rolling.to.peer);
    if (this.cutOff.length > 0) await recordCutOff(cluster, this.cutOff);
    await cluster.platform.members.setTemplate(this.manifest);
    const workload = await awaitTemplate(cluster);
    if (isNew) journal.note(rollingStep(rolling, { kind: "template" }), "UpdateEtcdPetSet");
    try {
      await this.restartAll(workload);
      // Later steps deal with a member that stays unready while the others have a quorum.
      const patience = { ...watchingMemberProgress(cluster), deadlineMs: CACHED_MS };
      await cluster.wait("ETCD_MEMBER_NOT_READY", AWAITED, () => this.advance(workload, true), patience).catch(overdue);
    } catch (error) {
      const failure = await this.rollback.after(error, cutOff?.hasLeader ? [] : this.cutOff);
      throw cutOff ? await withSplitAdvice(cluster, failure) : failure;
    }
    if (this.cutOff.length > 0) await recordCutOff(cluster, []);
    for (const [member, at] of this.restarted) {
      const durationMs = Math.round(cluster.ports.clock.monotonic() - at);
      const detail = `serving again after ${(durationMs / 1000).toFixed(1)} s`;
      const step = rollingStep(rolling, { kind: "restart", member });
      journal.note(step, "RestartEtcdPods", detail, { member, durationMs, wasLeader: false });
    }
  }

  /** Each restart counts as a step, and resets the deadline. */
  private async restartAll(workload: LiveWorkload): Promise<void> {
    const { cluster, restarted } = this;
    const { size } = restarted;
    const look = async (): Promise<{ done: "all" | "some" } | string> => {
      const outcome = await this.advance(workload);
      if (typeof outcome !== "string") return { done: "all" };
      return restarted.size > size ? { done: "some" } : outcome;
    };
    const done = await cluster.wait("ETCD_MEMBER_NOT_READY", AWAITED, look, watchingMemberProgress(cluster));
    if (done === "some") await this.restartAll(workload);
  }

  /** `whole`: whether to also wait for members that have not failed. */
  private async advance(workload: LiveWorkload, whole = false): Promise<{ done: undefined } | string> {
    const { cluster } = this;
    const { spared, absent } = this.revival;
    const { updateRevision } = workload;
    const [live, all] = await Promise.all([cluster.workload(), cluster.pods()]);
    const unseen = refuseForeignTemplate(live, updateRevision);
    if (unseen) return unseen;
    const pods = all.filter(({ name }) => !spared.includes(name));
    this.rollback.watch(updateRevision, all);
    const failed = this.failures.definite(pods.filter(({ revision }) => revision === updateRevision));
    if (failed.length > 0) throw new CannotStart(cluster, failed);
    const problem = await this.restartOutdated(pods, workload);
    await registerCutOff(cluster, pods);
    if (problem) return problem;
    const names = memberNames(cluster.spec);
    const matters = (name: string, ordinal: number): boolean =>
      this.restarted.has(name) || absent.includes(ordinal) || pods.some((pod) => pod.name === name && isFailing(pod));
    const unready = unreadyPods(
      cluster,
      pods,
      whole ? spared : names.filter((name, ordinal) => !matters(name, ordinal)),
    );
    const reasons = whole && unready.length === 0 ? (await readHealth(cluster, spared[0])).reasons : unready;
    return reasons.join("; ") || { done: undefined };
  }

  /** Restarts the members that serve nothing together, then the voting members one at a time. Returns what to wait for. */
  private async restartOutdated(pods: LivePod[], workload: LiveWorkload): Promise<string | undefined> {
    const outdated = pods.filter(({ revision }) => revision !== workload.updateRevision);
    const updated = pods.filter((pod) => !outdated.includes(pod));
    const stuck = restartOrder(outdated);
    const left = this.cutOff.flatMap(({ name }) => outdated.filter((pod) => pod.name === name && mayVote(pod)));
    const report = left.length > 0 ? await this.revival.cutOff!.watch.look() : undefined;
    const leaderless = left.filter(({ name }) => report!.leaderless.some((pod) => pod.name === name));
    for (const pod of stuck.filter(isDown)) {
      const problem = await this.restart([pod], workload, "revival");
      if (problem) return problem;
    }
    // Restart them all at once, so that none finds a leader through a member that is already back.
    const problem = await this.restart(leaderless, workload, "cut-off");
    const voting = [...stuck, ...left].find((pod) => pod.running && !leaderless.includes(pod));
    if (problem || !voting) return problem;
    // The config may not fix the failing sidecar, so wait until the restarted members are ready.
    const awaited = updated.find(({ ready }) => !ready);
    if (awaited) return `${awaited.name}: ${withAdvice(this.cluster, awaited)}`;
    const reason = left.includes(voting) && updated.length > 0 ? "rejoined" : "revival";
    return (await this.restart([voting], workload, reason)) ?? `${voting.name} restarts`;
  }

  /** Returns what to wait for, or undefined if the members were told to stop. */
  private async restart(
    pods: LivePod[],
    workload: LiveWorkload,
    reason: "revival" | "cut-off" | "rejoined",
  ): Promise<string | undefined> {
    const { cluster, journal } = this;
    const { clock, report } = cluster.ports;
    const watch = this.revival.cutOff?.watch;
    const stops = pods.map((pod) => tryStop(cluster, { reason, pod, workload, journal, watch }));
    // Wait for every stop, so that none is still running when another one's failure is thrown.
    const problems = await Promise.all(stops.map((stop) => stop.catch(failedStep)));
    for (const [index, { name }] of pods.entries()) {
      if (problems[index] || this.restarted.has(name)) continue;
      report.progress?.(`repair: restarting ${name}`);
      this.restarted.set(name, clock.monotonic());
    }
    return (await Promise.all(stops)).find(Boolean);
  }
}
