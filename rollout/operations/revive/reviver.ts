import { type EtcdSpec, memberName } from "../../../config";
import type { KubeObject } from "../../../manifests";
import { type Cluster, type Journal, type Observation, overdue, watchingMemberProgress } from "../../cluster";
import { guardBootstrap } from "../../data";
import { CACHED_MS, HealthCheck, heirAmong, moveLeader, readHealth, unreadyPods } from "../../members";
import type { LivePod, LiveWorkload } from "../../ports";
import {
  awaitTemplate,
  CannotStart,
  FailureWatch,
  isFailing,
  Rollback,
  refuseForeignTemplate,
  registerCutOff,
  renderStage,
  restartUnready,
  rollingStep,
} from "../../restarts";
import { awaitPodObjects, whyNotStop } from "../../scheduling";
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
    this.rollback = new Rollback(cluster, this.manifest, { rendering, previous, workload });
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
      const obstacle = pod.running && (await this.relieve(pod, workload));
      if (obstacle) return obstacle;
      await this.restart(pod);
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

  private async restart(pod: LivePod): Promise<void> {
    const { clock, report } = this.cluster.ports;
    if (!this.restarted.has(pod.name)) {
      report.progress?.(`repair: restarting ${pod.name}`);
      this.restarted.set(pod.name, clock.monotonic());
    }
    await restartUnready(this.cluster, pod);
  }

  /** Beside a failing sidecar, etcd votes and may lead. Returns why the others cannot do without it yet. */
  private async relieve(pod: LivePod, workload: LiveWorkload): Promise<string | undefined> {
    const { cluster } = this;
    const serving = (each: LivePod): LivePod =>
      each.failure?.isSidecar && each.revision !== workload.updateRevision ? { ...each, ready: true } : each;
    const health = new HealthCheck(cluster, async () =>
      readHealth(cluster, undefined, [], [], { workload, pods: (await cluster.pods()).map(serving) }),
    );
    const verdict = await health.askWithout(pod.name);
    if (typeof verdict === "string") return verdict;
    const heir = heirAmong((verdict.voters ?? []).map((voter) => voter.pod).filter(({ name }) => name !== pod.name));
    if (verdict.leader !== pod.name || !heir) return whyNotStop(cluster, pod, workload, false);
    return (
      (await moveLeader(health, { member: pod.name, heir: heir.name }, this.journal)) ?? `${pod.name} has just led`
    );
  }
}
