import { type EtcdSpec, memberName } from "../../../config";
import type { KubeObject } from "../../../manifests";
import {
  awaitTemplate,
  type Cluster,
  type Journal,
  type Observation,
  overdue,
  refuseForeignTemplate,
  watchingMemberProgress,
} from "../../cluster";
import { guardBootstrap, withAdvice } from "../../data";
import { CACHED_MS, readHealth, tryStop, unreadyPods } from "../../members";
import type { LivePod, LiveWorkload } from "../../ports";
import {
  CannotStart,
  FailureWatch,
  isFailing,
  Rollback,
  registerCutOff,
  renderStage,
  rollingStep,
} from "../../restarts";
import { awaitPodObjects } from "../../scheduling";
import { type Revival, restartOrder } from "./find";

/** Carries out a revival. Members that crash in turns are restarted as soon as each is seen down. */
export class Reviver {
  private readonly cluster: Cluster;
  private readonly manifest: KubeObject;
  private readonly rollback: Rollback;
  private readonly failures: FailureWatch;
  /** When each member was restarted. */
  private readonly restarted = new Map<string, number>();

  constructor(
    { cluster, workload }: Observation,
    private readonly revival: Revival,
    previous: EtcdSpec | undefined,
    private readonly journal: Journal,
  ) {
    const { rendering, rolling } = revival;
    this.cluster = cluster;
    this.manifest = renderStage(rendering, rolling.to, true);
    this.rollback = new Rollback(cluster, this.manifest, { rendering, previous, workload }, journal);
    this.failures = new FailureWatch(cluster);
  }

  async run(): Promise<void> {
    const { cluster, journal } = this;
    const { rolling, failing, isNew } = this.revival;
    await awaitPodObjects(cluster);
    journal.beginRollingRestart(
      rolling,
      restartOrder(failing).map(({ name }) => name),
      "",
    );
    await guardBootstrap(cluster, rolling.to.peer);
    await cluster.platform.members.setTemplate(this.manifest);
    const workload = await awaitTemplate(cluster);
    if (isNew) journal.note(rollingStep(rolling, { kind: "template" }), "UpdateEtcdPetSet");
    const what = "the members to be back";
    try {
      await cluster.wait("ETCD_MEMBER_NOT_READY", what, () => this.advance(workload), watchingMemberProgress(cluster));
      // A member that stays unready beside a quorum is a matter for the steps that follow.
      const patience = { ...watchingMemberProgress(cluster), deadlineMs: CACHED_MS };
      await cluster.wait("ETCD_MEMBER_NOT_READY", what, () => this.advance(workload, true), patience).catch(overdue);
    } catch (error) {
      throw await this.rollback.after(error);
    }
    for (const [member, at] of this.restarted) {
      const durationMs = Math.round(cluster.ports.clock.monotonic() - at);
      const detail = `serving again after ${(durationMs / 1000).toFixed(1)} s`;
      const step = rollingStep(rolling, { kind: "restart", member });
      journal.note(step, "RestartEtcdPods", detail, { member, durationMs, wasLeader: false });
    }
  }

  /** `whole`: whether members that have not failed are awaited, too. */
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
    for (const pod of restartOrder(pods.filter(({ revision }) => revision !== updateRevision))) {
      // The config may not end the failure of a sidecar, so the members that have restarted must show that first.
      const awaited = pods.find((each) => each.revision === updateRevision && !each.ready);
      if (pod.running && awaited) return `${awaited.name}: ${withAdvice(cluster, awaited)}`;
      const obstacle = await this.restart(pod, workload);
      if (obstacle) return obstacle;
    }
    await registerCutOff(cluster, pods);
    const names = [...Array(cluster.spec.replicas).keys()].map((ordinal) => memberName(cluster.spec, ordinal));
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

  /** Returns what there is to wait for; undefined if the member was told to stop. */
  private async restart(pod: LivePod, workload: LiveWorkload): Promise<string | undefined> {
    const { cluster, journal } = this;
    const { clock, report } = cluster.ports;
    const obstacle = await tryStop(cluster, { reason: "revival", pod, workload, journal });
    if (obstacle || this.restarted.has(pod.name)) return obstacle;
    report.progress?.(`repair: restarting ${pod.name}`);
    this.restarted.set(pod.name, clock.monotonic());
    return undefined;
  }
}
