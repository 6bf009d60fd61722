import type { EtcdSpec } from "../../config";
import { type KubeObject, stageOf, TEMPLATE_HASH } from "../../manifests";
import { awaitServing } from "../certificates";
import {
  awaitTemplate,
  type Cluster,
  DeadlineError,
  FatalError,
  failedStep,
  type Journal,
  type Observation,
  observe,
  readRevisions,
  refuseForeignTemplate,
  startedBundle,
} from "../cluster";
import { keepClosed, lostMember, withAdvice } from "../data";
import { NO_SPACE, readHealth, stopMember } from "../members";
import type { RollingRestart } from "../plan";
import { isFailure, type LivePod, type LiveWorkload, tolerate } from "../ports";
import { CannotStart, FailureWatch, hashOf, isStuck, renderStage, rollingStep } from "../restarts";
import { subjectsBeyond } from "../x509";
import { claimSign } from "./evidence";
import { fallbackOf } from "./fallback";
import type { Repair } from "./find";
import {
  downWithOtherSettings,
  phasesOf,
  type RepairPhase,
  repairOrder,
  repairRendering,
  repairRestart,
  repairStage,
} from "./restarts";

/**
 * Runs a repair; see `Repair`. The trust bundle must already have every CA that members should trust. An interrupted
 * repair can be resumed, because the members that still have to restart are read from the cluster.
 */
export async function carryOutRepair(
  owner: string,
  observation: Observation,
  repair: Repair,
  journal: Journal,
  previous?: EtcdSpec,
): Promise<void> {
  await keepClosed(observation.cluster);
  // The others must present their new certificate before they can dial the relay.
  if (repair.relays && !repair.relay) await awaitServing(observation.cluster);
  for (const [index, phase] of (await phasesOf(observation, repair)).entries()) {
    const current =
      index === 0 ? observation : await observation.cluster.despiteOutage(() => observe(observation.cluster));
    const restarter = new RepairRestarter(owner, current, phase, journal);
    await restarter.run().catch(async (error) => {
      throw await restarter.fallBack(error, previous);
    });
  }
}

class RepairRestarter {
  private cluster: Cluster;
  private readonly rolling: RollingRestart;
  /** The members that restart because of their settings. */
  private down: string[];
  private members: string[];
  private readonly failures: FailureWatch;
  /** The revision of the template; absent until the template is set. */
  private revision: string | undefined;

  constructor(
    private readonly owner: string,
    private readonly observation: Observation,
    private readonly repair: RepairPhase,
    private readonly journal: Journal,
  ) {
    this.cluster = observation.cluster;
    this.rolling = repairRestart(observation, repair);
    this.down = [...downWithOtherSettings(owner, observation, repair), ...(repair.tls ? repair.members : [])];
    this.members = [...new Set([...repair.members, ...this.down])];
    this.failures = new FailureWatch(this.cluster);
  }

  /** If members cannot start with the config, repairs them with their previous settings. Adds the outcome to the error. */
  async fallBack(error: unknown, previous: EtcdSpec | undefined): Promise<unknown> {
    const isOverdue = error instanceof DeadlineError && !isFailure(error.cause, "unreached");
    if (!isOverdue && !(error instanceof CannotStart)) return error;
    try {
      const pods = await this.cluster.pods();
      const updated = pods.filter(({ revision }) => revision === this.revision);
      const stuck = updated.filter(isStuck);
      const manifest = stuck.length > 0 && fallbackOf(this.owner, this.observation, this.repair, previous, pods);
      if (!manifest) return error;
      if (error.failureCode === "ETCD_MEMBER_NOT_READY") error.message = new CannotStart(this.cluster, stuck).message;
      refuseForeignTemplate(await this.cluster.workload(), this.revision!);
      this.down = [...new Set([...this.down, ...updated.map(({ name }) => name)])];
      this.members = [...new Set([...this.members, ...this.down])];
      await this.run(manifest);
      error.message +=
        "\nThe update has repaired the members' trust with their previous settings, and all members serve. Each update with this config tries the new ones again";
    } catch (second) {
      error.message += `\nThe previous settings have not helped: ${failedStep(second).message}`;
    }
    return error;
  }

  /** `fallback` is a workload to use instead of the one rendered from the config. */
  async run(fallback?: KubeObject): Promise<void> {
    this.journal.beginRollingRestart(this.rolling, this.members);
    const workload = await this.setTemplate(fallback);
    this.revision = workload.updateRevision;
    // Call the members with the certificates that they are about to mount.
    if (this.repair.tls) this.cluster = this.cluster.asRenderedIn(workload);
    for (;;) {
      const pods = await this.allPods();
      const left = await this.unrepaired(pods, workload);
      if (left.length === 0) break;
      // If members reject each other, none becomes ready until enough of them have restarted, so do not wait for them.
      if (!this.repair.pauses) {
        await this.awaitReady(pods.filter(({ name }) => !left.includes(name)).map(({ name }) => name));
      } else if (this.repair.relays)
        await this.awaitLinked(pods.filter(({ name }) => this.members.includes(name) && !left.includes(name)));
      const [next] = await this.cluster.despiteOutage(() => repairOrder({ ...this.observation, pods }, left));
      const pod = pods.find(({ name }) => name === next);
      if (pod) await this.restart(pod, workload, left.length);
    }
    if (this.repair.relays) return this.awaitReady(this.members);
    await this.cluster.wait("ETCD_TRUST_BROKEN", "the members to serve again", async () => {
      this.cluster.forgetCredentials();
      const lost = lostMember(await this.watchedPods(), this.cluster.spec.replicas);
      const verdict = await readHealth(this.cluster, lost, [NO_SPACE]);
      if (!verdict.isHealthy) return verdict.reasons.join("; ");
      this.journal.leads(verdict.leader);
      return { done: undefined };
    });
  }

  /**
   * Sets the member template. This restarts no pod, since the update strategy is OnDelete. If somebody else restarts a
   * member, it starts with this template and is repaired too.
   */
  private async setTemplate(fallback: KubeObject | undefined): Promise<LiveWorkload> {
    const rendering = repairRendering(this.owner, this.observation, this.repair);
    const stage = repairStage(this.observation, this.repair);
    const changes = this.observation.workload?.templateAnnotations[TEMPLATE_HASH] !== hashOf(rendering, stage);
    await this.cluster.platform.members.setTemplate(fallback ?? renderStage(rendering, stage, true));
    const workload = await awaitTemplate(this.cluster);
    if (changes) this.journal.note(rollingStep(this.rolling, { kind: "template" }), "UpdateEtcdPetSet");
    return workload;
  }

  /** Throws `CannotStart` if a member has failed on the template for long enough. */
  private async watchedPods(): Promise<LivePod[]> {
    const pods = await this.cluster.pods();
    const failed = this.failures.definite(pods.filter(({ revision }) => revision === this.revision));
    if (failed.length > 0) throw new CannotStart(this.cluster, failed);
    return pods;
  }

  private allPods(): Promise<LivePod[]> {
    return this.cluster.wait("ETCD_MEMBER_NOT_READY", "every member to have a pod", async () => {
      const pods = await this.cluster.pods();
      const there = pods.filter(({ terminating }) => !terminating);
      return there.length >= this.cluster.spec.replicas ? { done: there } : `${there.length} have one`;
    });
  }

  /** The members that still have to restart, because they started without some CA of the repair's bundle, or are down. */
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
      const down = (await this.watchedPods()).filter(({ name, ready }) => names.includes(name) && !ready);
      const reason = (pod: LivePod) => `${pod.name}: ${withAdvice(this.cluster, pod)}`;
      return down.length === 0 ? { done: undefined } : down.map(reason).join("; ");
    });
  }

  /** A restarted member has no leader yet, but must be connected to the relay before it is needed for the quorum. */
  private async awaitLinked(pods: LivePod[]): Promise<void> {
    await this.cluster.wait("ETCD_MEMBER_NOT_READY", "the restarted members to connect", async () => {
      const peers = await Promise.all(pods.map((pod) => this.cluster.peers(pod).catch(tolerate("no-answer"))));
      const alone = pods.find((_, index) => !peers[index]?.length);
      return alone ? `${alone.name} has no peer` : { done: undefined };
    });
  }

  private async restart(pod: LivePod, workload: LiveWorkload, left: number): Promise<void> {
    const { clock } = this.cluster.ports;
    const { members } = this;
    await this.assertVolume(pod);
    const before = await this.cluster.despiteOutage(() => this.cluster.publicStatus(pod).catch(tolerate("no-answer")));
    const wasLeader = before?.leads === true;
    if (wasLeader) this.journal.leads(pod.name);
    const step = rollingStep(this.rolling, { kind: "restart", member: pod.name });
    this.journal.beginRestart(step, members.length - left + 1, members.length);
    const started = clock.monotonic();
    await this.remove(pod, workload);
    await this.awaitBack(pod, workload.updateRevision, before?.id);
    const durationMs = Math.round(clock.monotonic() - started);
    const detail = `running again after ${(durationMs / 1000).toFixed(1)} s`;
    this.journal.note(step, "RestartEtcdPods", detail, { member: pod.name, durationMs, wasLeader });
  }

  private async assertVolume({ ordinal }: LivePod): Promise<void> {
    const [sign] = await claimSign(this.cluster, ordinal);
    if (sign) throw new FatalError("ETCD_TRUST_BROKEN", `no further member is restarted: ${sign}`);
  }

  private async remove(old: LivePod, workload: LiveWorkload): Promise<void> {
    const { name, uid } = old;
    const { cluster, journal } = this;
    const { pauses, tls, relays, refusesClients } = this.repair;
    // Members that accept the update's client get the stronger proof, which needs no connection that they cannot dial.
    const acceptsClient = tls ? !relays && !refusesClients : stageOf(old.annotations)?.client === "bridge";
    const reason = pauses ? "trust-repair-with-pause" : acceptsClient ? "rejoined" : "trust-repair";
    await cluster.wait("ETCD_RESTART_BLOCKED", `the eviction of ${name}`, async () => {
      const pod = (await cluster.pods()).find((each) => each.name === name && each.uid === uid);
      return pod ? stopMember(cluster, { reason, pod, workload, journal }) : { done: undefined };
    });
  }

  /** Waits until the member's process runs, not until it serves: there may be no other member yet that trusts it. */
  private async awaitBack({ name, uid }: LivePod, revision: string, before: string | undefined): Promise<void> {
    const id = await this.cluster.wait("ETCD_MEMBER_NOT_READY", `${name} to run again`, async () => {
      const pod = (await this.watchedPods()).find((candidate) => candidate.name === name);
      if (!pod) return "its pod has not been created again";
      if (pod.uid === uid) return "its old pod is still there";
      if (pod.revision !== revision) return `it came back on revision ${pod.revision} instead of ${revision}`;
      // Its startup probe fails until other members accept it. The metrics port answers before that.
      const found = await this.cluster.publicStatus(pod).catch(tolerate("no-answer"));
      return found ? { done: found.id } : withAdvice(this.cluster, pod, "its process does not answer yet");
    });
    if (before === undefined || before === id) return;
    throw new FatalError(
      "ETCD_DATA_LOST",
      `${name} came back as the member ${id} instead of ${before}: its data is gone. No further member is restarted`,
    );
  }
}
