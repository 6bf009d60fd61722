import { TEMPLATE_HASH } from "../../manifests";
import { type Cluster, FatalError, type Journal, type Observation, readRevisions, startedBundle } from "../cluster";
import { keepClosed, lostMember, withAdvice } from "../data";
import { NO_SPACE, readHealth } from "../members";
import type { RollingRestart } from "../plan";
import { type LivePod, type LiveWorkload, tolerate } from "../ports";
import { awaitTemplate, hashOf, refuseForeignTemplate, renderStage, rollingStep } from "../restarts";
import { whyNotStop } from "../scheduling";
import { subjectsBeyond } from "../x509";
import { claimSign } from "./evidence";
import { downWithOtherSettings, type Repair, repairOrder, repairRendering, repairRestart, repairStage } from "./find";

/**
 * Carries out a repair; see `Repair`. Expects that the trust bundle already has every CA that members are to trust. An
 * interrupted repair can be continued: the members that still have to restart are read from the cluster.
 */
export async function carryOutRepair(
  owner: string,
  observation: Observation,
  repair: Repair,
  journal: Journal,
): Promise<void> {
  await keepClosed(observation.cluster);
  await new RepairWalker(owner, observation, repair, journal).run();
}

class RepairWalker {
  private readonly cluster: Cluster;
  private readonly rolling: RollingRestart;
  /** Those that restart for their settings. */
  private readonly down: string[];
  private readonly members: string[];

  constructor(
    private readonly owner: string,
    private readonly observation: Observation,
    private readonly repair: Repair,
    private readonly journal: Journal,
  ) {
    this.cluster = observation.cluster;
    this.rolling = repairRestart(observation, repair);
    this.down = downWithOtherSettings(owner, observation, repair);
    this.members = [...new Set([...repair.members, ...this.down])];
  }

  async run(): Promise<void> {
    this.journal.beginRollingRestart(this.rolling, this.members);
    const workload = await this.setTemplate();
    for (;;) {
      const pods = await this.allPods();
      const left = await this.unrepaired(pods, workload);
      if (left.length === 0) break;
      // If members refuse each other, none of them becomes ready until enough of them have been restarted. So the walk
      // does not wait for them.
      if (!this.repair.pauses) {
        await this.awaitReady(pods.filter(({ name }) => !left.includes(name)).map(({ name }) => name));
      }
      const [next] = await this.cluster.despiteOutage(() => repairOrder({ ...this.observation, pods }, left));
      const pod = pods.find(({ name }) => name === next);
      if (pod) await this.restart(pod, workload, left.length);
    }
    await this.cluster.wait("ETCD_TRUST_BROKEN", "the members to serve again", async () => {
      this.cluster.forgetCredentials();
      const lost = lostMember(await this.cluster.pods(), this.cluster.spec.replicas);
      const verdict = await readHealth(this.cluster, lost, [NO_SPACE]);
      if (!verdict.isHealthy) return verdict.reasons.join("; ");
      this.journal.leads(verdict.leader);
      return { done: undefined };
    });
  }

  /**
   * Sets the member template. No pod restarts because of it, since the update strategy is OnDelete. A member that
   * somebody else restarts starts with this template, and is repaired, too.
   */
  private async setTemplate(): Promise<LiveWorkload> {
    const rendering = repairRendering(this.owner, this.observation, this.repair);
    const stage = repairStage(this.observation, this.repair);
    const changes = this.observation.workload?.templateAnnotations[TEMPLATE_HASH] !== hashOf(rendering, stage);
    await this.cluster.platform.members.setTemplate(renderStage(rendering, stage, true));
    const workload = await awaitTemplate(this.cluster);
    if (changes) this.journal.note(rollingStep(this.rolling, { kind: "template" }), "UpdateEtcdPetSet");
    return workload;
  }

  private allPods(): Promise<LivePod[]> {
    return this.cluster.wait("ETCD_MEMBER_NOT_READY", "every member to have a pod", async () => {
      const pods = await this.cluster.pods();
      const there = pods.filter(({ terminating }) => !terminating);
      return there.length >= this.cluster.spec.replicas ? { done: there } : `${there.length} have one`;
    });
  }

  /** The members that still have to restart: they were started without some CA of the repair's trust bundle, or are down. */
  private async unrepaired(pods: LivePod[], { updateRevision }: LiveWorkload): Promise<string[]> {
    const data = await readRevisions(this.cluster);
    return pods
      .filter(({ name }) => this.members.includes(name))
      .filter(({ name, revision, annotations }) => {
        if (this.down.includes(name)) return revision !== updateRevision;
        const started = startedBundle(data, annotations);
        return started === undefined || subjectsBeyond(this.repair.bundle, started).length > 0;
      })
      .map(({ name }) => name);
  }

  private async awaitReady(names: string[]): Promise<void> {
    await this.cluster.wait("ETCD_MEMBER_NOT_READY", `${names.join(", ")} to be ready`, async () => {
      const down = (await this.cluster.pods()).filter(({ name, ready }) => names.includes(name) && !ready);
      const reason = (pod: LivePod) => `${pod.name}: ${withAdvice(this.cluster, pod)}`;
      return down.length === 0 ? { done: undefined } : down.map(reason).join("; ");
    });
  }

  private async restart(pod: LivePod, workload: LiveWorkload, left: number): Promise<void> {
    const { clock } = this.cluster.ports;
    const { members } = this;
    await this.demandVolume(pod);
    const before = await this.cluster.despiteOutage(() => this.cluster.vitals(pod).catch(tolerate("no-answer")));
    const wasLeader = before?.leads === true;
    if (wasLeader) this.journal.leads(pod.name);
    this.journal.beginRestart(pod.name, members.length - left + 1, members.length);
    const started = clock.monotonic();
    await this.remove(pod, workload);
    await this.awaitBack(pod, workload.updateRevision, before?.id);
    const durationMs = Math.round(clock.monotonic() - started);
    const detail = `running again after ${(durationMs / 1000).toFixed(1)} s`;
    const step = rollingStep(this.rolling, { kind: "restart", member: pod.name });
    this.journal.note(step, "RestartEtcdPods", detail, { member: pod.name, durationMs, wasLeader });
  }

  private async demandVolume({ ordinal }: LivePod): Promise<void> {
    const [sign] = await claimSign(this.cluster, ordinal);
    if (sign) throw new FatalError("ETCD_TRUST_BROKEN", `no further member is restarted: ${sign}`);
  }

  /**
   * Evicts the member's pod. Members that refuse each other are not ready, so a PodDisruptionBudget allows no eviction.
   * There is no quorum left that it could protect, and the pod is deleted. If members trust each other, the
   * PodDisruptionBudget counts.
   */
  private async remove(pod: LivePod, workload: LiveWorkload): Promise<void> {
    const { name, uid } = pod;
    const { platform, spec } = this.cluster;
    await this.cluster.wait("ETCD_RESTART_BLOCKED", `the eviction of ${name}`, async () => {
      const hindrance = await whyNotStop(this.cluster, pod, workload, !this.repair.pauses);
      if (hindrance) return hindrance;
      const unseen = refuseForeignTemplate(await this.cluster.workload(), workload.updateRevision);
      if (unseen) return unseen;
      const answer = await platform.members.restart(spec, { name, uid });
      if (answer !== "blocked") return { done: undefined };
      if (!this.repair.pauses) return "a PodDisruptionBudget allows no disruption now";
      await platform.members.force?.(spec, { name, uid });
      return { done: undefined };
    });
  }

  /** Waits until the member's process runs, not until it serves: there may be no other member yet that trusts it. */
  private async awaitBack({ name, uid }: LivePod, revision: string, before: string | undefined): Promise<void> {
    const id = await this.cluster.wait("ETCD_MEMBER_NOT_READY", `${name} to run again`, async () => {
      const pod = (await this.cluster.pods()).find((candidate) => candidate.name === name);
      if (!pod) return "its pod has not been created again";
      if (pod.uid === uid) return "its old pod is still there";
      if (pod.revision !== revision) return `it came back on revision ${pod.revision} instead of ${revision}`;
      // Its startup probe fails until other members accept it. The metrics port answers before that.
      const found = await this.cluster.vitals(pod).catch(tolerate("no-answer"));
      return found ? { done: found.id } : withAdvice(this.cluster, pod, "its process does not answer yet");
    });
    if (before === undefined || before === id) return;
    throw new FatalError(
      "ETCD_DATA_LOST",
      `${name} came back as the member ${id} instead of ${before}: its data is gone. No further member is restarted`,
    );
  }
}
