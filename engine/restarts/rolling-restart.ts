import { type FailureCode, peerUrl, type Scheme } from "../../config";
import { FOREIGN_TEMPLATE, type KubeObject, peerScheme } from "../../manifests";
import { awaitTemplate, type Cluster, early, FatalError, type Journal, watchingMemberProgress } from "../cluster";
import { keepsVolume } from "../data";
import {
  awaitPeerResolvable,
  comparedOf,
  compareRoutinely,
  type DialLog,
  type Groups,
  HealthCheck,
  mayVote,
  moveLeader,
  oddMembers,
  stopMember,
  tryStop,
  unreadyPods,
  votingHealth,
} from "../members";
import { displayText, type MoveLeader, type RestartAction } from "../plan";
import { type LivePod, tolerate } from "../ports";
import { awaitPodObjects } from "../scheduling";
import { watchAdopted } from "./adopted";
import { decide, isFullyHealthy, type RestartObservation, type Wait } from "./decide";
import { isDown } from "./down";
import { FollowedTemplate } from "./followed-template";
import type { RestartTarget } from "./next-step";
import type { RestartObserver } from "./observer";
import { BOTH_SCHEMES, urlsWith } from "./peer-urls";
import { type PlannedRestart, rollingStep } from "./plan";
import { templateHash } from "./render";
import { awaitNewPod } from "./restart";
import type { Rollback } from "./rollback";
import { NO_ANSWER_TIMEOUT_MS } from "./version-steps";
import { type LiveVersions, startProblem } from "./versions";

/** A step, and the observation that it was based on. */
interface DecidedStep {
  step: RestartAction;
  observed: RestartObservation;
  health: HealthCheck;
}

/** Runs one rolling restart: observes the members, decides, performs one step, and repeats until no step is left. */
export class RollingRestarter {
  private readonly target: RestartTarget;
  /** The new template; absent until it is set. */
  private template: FollowedTemplate | undefined;
  private last: RestartAction | undefined;
  private comparison: Promise<Groups | string | undefined> | undefined;
  /** The member that most recently handed over leadership. */
  private previousLeader: string | undefined;
  /** The uid of the last new pod to which a connection was opened early. */
  private greeted: string | undefined;
  /** The member whose new pod is ready. Its restart is complete when the whole cluster is healthy. */
  private restarted: { member: string; startedAt: number } | undefined;
  /** Whether the last restart has taken a member off an installer's unit. */
  private hasAdopted = false;

  constructor(
    private readonly cluster: Cluster,
    private readonly plan: PlannedRestart,
    private readonly manifest: KubeObject,
    private readonly journal: Journal,
    private readonly rollback: Rollback,
    private readonly observer: RestartObserver,
    private readonly dials: DialLog,
  ) {
    const urlOf = (ordinal: number, scheme: Scheme): string => peerUrl(cluster.spec, ordinal, scheme);
    this.target = { to: plan.rolling.to, hash: templateHash(manifest)!, peerUrl: urlOf };
  }

  async run(): Promise<void> {
    const { cluster, plan } = this;
    await awaitPodObjects(cluster);
    this.journal.beginRollingRestart(
      plan.rolling,
      plan.steps.flatMap((step) => (step.kind === "restart" ? step.member : [])),
    );
    for (;;) {
      const turn = await cluster.wait(
        "ETCD_QUORUM_AT_RISK",
        "the cluster to be healthy",
        () => this.nextTurn(),
        watchingMemberProgress(cluster),
      );
      if (this.hasAdopted) {
        this.hasAdopted = false;
        await watchAdopted(cluster);
        continue;
      }
      if (!turn) return;
      this.last = turn.step;
      await this.perform(turn);
    }
  }

  private async nextTurn(): Promise<{ done: DecidedStep | undefined } | string> {
    const health = new HealthCheck(this.cluster);
    const observed = await this.observe(health);
    if (observed.health.isHealthy) this.journal.leads(observed.health.leader);
    if (isFullyHealthy(observed)) this.completeRestart();
    const odd = await this.findOddMembers(observed);
    const decision = decide({ ...observed, state: { ...observed.state, odd } }, this.target, this.last);
    await this.handleFailingPods(observed.pods, "wait" in decision, observed.versions);
    if ("wait" in decision) return this.explain(decision.wait, observed);
    if ("isComplete" in decision) return { done: undefined };
    const step = decision.do;
    const connected =
      step.kind === "restart" && step.member !== observed.down && (await health.askLinksWithout(step.member));
    return typeof connected === "string" ? connected : { done: { step, observed, health } };
  }

  /**
   * Compares the members once, while the template is being set. A difference does not stop the restarts, which may be
   * what keeps the cluster alive. The end of the update reports it.
   */
  private async findOddMembers({ health: { voters } }: RestartObservation): Promise<string[] | undefined> {
    if (voters && voters.length > 2)
      this.comparison ??= early(
        compareRoutinely(this.cluster, comparedOf(voters), "skip").catch(tolerate("unreached")),
      );
    const groups = this.template && (await this.comparison);
    return Array.isArray(groups) ? oddMembers(groups) : undefined;
  }

  /**
   * Lets `Rollback` check for members that fail on the new template. Once some member runs on the new template, this
   * also restarts members that are crash-looping on the old one. They fail the health check, so their turn would never
   * come.
   */
  private async handleFailingPods(pods: LivePod[], isHeldUp: boolean, versions?: LiveVersions): Promise<void> {
    const { cluster, plan, template } = this;
    if (!template) return;
    this.rollback.watch(template, pods, versions);
    if (!isHeldUp || !pods.some((pod) => template.hasMade(pod) && pod.running && !pod.failure)) return;
    for (const pod of pods.filter((each) => !template.hasMade(each) && isDown(each) && each.failure?.repeats)) {
      if (!(await keepsVolume(cluster, pod))) continue;
      if (await template.despiteStamps((workload) => tryStop(cluster, { reason: "revival", pod, workload }))) continue;
      const step = rollingStep(plan.rolling, { kind: "restart", member: pod.name });
      this.journal.note(step, "RestartEtcdPods", "it was down", { member: pod.name, durationMs: 0, wasLeader: false });
    }
  }

  private async observe(check: HealthCheck): Promise<RestartObservation> {
    if (this.restarted) this.dials.watch(this.observer.pods);
    const observed = await this.observer.observe(this.template !== undefined);
    this.template?.follow(observed.workload);
    check.keep(observed.health, observed.down);
    return observed;
  }

  private explain(wait: Wait, { health, pods, silence }: RestartObservation): string {
    switch (wait.for) {
      case "health":
        return health.reasons.join("; ");
      case "member-down":
        return (health.isCorrupt ? health.reasons : unreadyPods(this.cluster, pods, [])).join("; ");
      case "member-list":
        return silence!;
      case "next-observation":
        return "the members have just become ready";
      case "registration":
        return `the member list does not show it yet: ${displayText(rollingStep(this.plan.rolling, wait.step))}`;
    }
  }

  private perform(turn: DecidedStep): Promise<void> {
    const { step } = turn;
    if (step.kind === "template") return this.setTemplate(turn);
    if (step.kind === "move-leader") return this.moveLeader(step, turn);
    return step.kind === "restart" ? this.restart(step.member, turn) : this.register(step, turn);
  }

  /**
   * Retries a step until it is done. The first attempt reuses the observation that led to the step. A step can be
   * blocked for minutes, so every later attempt observes the cluster again.
   */
  private attempt<T>(
    turn: DecidedStep,
    code: FailureCode,
    what: string,
    act: (observed: RestartObservation) => Promise<{ done: T } | string>,
  ): Promise<T> {
    let attempts = 0;
    return this.cluster.wait(code, what, async () =>
      act(attempts++ === 0 ? turn.observed : await this.observe(turn.health)),
    );
  }

  /** Setting the template restarts no pod, since the update strategy is OnDelete. */
  private async setTemplate(turn: DecidedStep): Promise<void> {
    const { cluster, plan } = this;
    const answerDeadline = cluster.ports.clock.monotonic() + NO_ANSWER_TIMEOUT_MS;
    await this.attempt(
      turn,
      "ETCD_VERSION_MISMATCH",
      "the members to accept the new etcd version",
      async (observed) => {
        return startProblem(cluster, observed.pods, observed.versions, answerDeadline) ?? { done: undefined };
      },
    );
    await cluster.platform.members.setTemplate(this.manifest);
    this.template = new FollowedTemplate(cluster, this.manifest, await awaitTemplate(cluster));
    const { generation, updateRevision } = this.template.workload;
    if (plan.steps.some(({ kind }) => kind === "template") || turn.observed.workload?.generation !== generation)
      this.journal.note(
        rollingStep(plan.rolling, { kind: "template" }),
        "UpdateEtcdPetSet",
        `revision ${updateRevision}`,
      );
  }

  /** Registers the member's peer URLs. Retries until it succeeds, because a raft proposal can be dropped. */
  private async register(step: RestartAction & { member: string }, turn: DecidedStep): Promise<void> {
    const { cluster, target } = this;
    const { ordinal } = turn.observed.state.members.find(({ name }) => name === step.member)!;
    const member = turn.observed.members.find(({ name }) => name === step.member)!;
    const schemes = step.kind === "register-both" ? BOTH_SCHEMES : [peerScheme(target.to)];
    const urls = urlsWith(cluster, ordinal, member, schemes);
    await this.attempt(
      turn,
      "ETCD_MEMBERSHIP_BLOCKED",
      `the peer URLs of ${step.member} to be registered`,
      async ({ pods }) => {
        await cluster.setPeerUrls(pods, member.id, urls);
        const pod = pods.find(({ name, ready }) => name === step.member && ready);
        if (pod && step.kind === "register-final")
          this.dials.registered({ id: member.id, pod, at: cluster.ports.clock.monotonic() });
        return { done: undefined };
      },
    );
    this.journal.note(rollingStep(this.plan.rolling, step), "RestartEtcdPods");
  }

  private async moveLeader(step: MoveLeader, turn: DecidedStep): Promise<void> {
    const { member, successor } = step;
    // A leader whose pod is not ready would never pass the usual health check, so check only etcd itself.
    const health = turn.observed.down === member ? votingHealth(this.cluster) : turn.health;
    await this.cluster.wait("ETCD_QUORUM_AT_RISK", `leadership to move from ${member} to ${successor}`, async () => {
      const problem = await moveLeader(health, step, this.journal, undefined, this.dials);
      if (problem) await this.handleFailingPods(await this.cluster.pods(), false);
      return problem ?? { done: undefined };
    });
    this.previousLeader = member;
    this.journal.note(rollingStep(this.plan.rolling, step), "RestartEtcdPods");
  }

  private async restart(member: string, turn: DecidedStep): Promise<void> {
    const { pods, health: before } = turn.observed;
    const { spec, ports } = this.cluster;
    const template = this.template!;
    if (before.leader === member && spec.replicas > 1)
      throw new FatalError("ETCD_QUORUM_AT_RISK", `${member} is the leader, and no other ready voter can take over`);
    await awaitPeerResolvable(this.cluster, before, member);
    const updated = pods.filter(({ revision }) => revision === template.workload.updateRevision);
    this.journal.beginRestart(
      rollingStep(this.plan.rolling, { kind: "restart", member }),
      updated.length + 1,
      spec.replicas,
    );
    const startedAt = ports.clock.monotonic();
    const pod = pods.find(({ name }) => name === member);
    if (pod && !pod.terminating) {
      const outcome = await this.attempt(
        turn,
        "ETCD_RESTART_BLOCKED",
        `the eviction of ${member}`,
        async (observed) => {
          await this.handleFailingPods(observed.pods, false);
          const tooNew = startProblem(this.cluster, observed.pods, observed.versions, startedAt + NO_ANSWER_TIMEOUT_MS);
          return tooNew ?? this.stop(pod, observed, turn.health);
        },
      );
      if (outcome === "leads") {
        this.last = undefined;
        return;
      }
    }
    await awaitNewPod(this.cluster, { name: member, uid: pod?.uid }, template, this.target.to, (now) => {
      this.prepareNextStep(now, member, pod?.uid);
      return this.handleFailingPods(now, true);
    });
    this.restarted = { member, startedAt };
    this.hasAdopted = pod?.revision === FOREIGN_TEMPLATE;
  }

  /** Uses the time in which a member starts: connects to it, and begins to read the connections between the members. */
  private prepareNextStep(pods: LivePod[], member: string, oldUid: string | undefined): void {
    this.observer.pods = pods;
    const running = pods.filter((pod) => mayVote(pod) && pod.uid !== oldUid);
    const started = running.find(({ name }) => name === member);
    if (started || this.dials.hasOpenTrial) this.dials.watch(running);
    if (!started || started.ready || started.uid === this.greeted) return;
    this.greeted = started.uid;
    this.cluster.connect(running);
  }

  private async stop(
    { name, uid }: LivePod,
    { pods }: RestartObservation,
    health: HealthCheck,
  ): ReturnType<typeof stopMember> {
    const { cluster } = this;
    const pod = pods.find((each) => each.name === name && each.uid === uid);
    if (!pod) return { done: "stopped" };
    // The plan has no leader transfer to the old members of a migration, so pass a journal to let `stopMember` do it.
    const journal = cluster.spec.replicas === 1 ? this.journal : undefined;
    return this.template!.despiteStamps((workload) =>
      stopMember(cluster, { reason: "rolling-restart", pod, workload, health, journal }),
    );
  }

  private completeRestart(): void {
    if (!this.restarted) return;
    const { member, startedAt } = this.restarted;
    const durationMs = Math.round(this.cluster.ports.clock.monotonic() - startedAt);
    const step = rollingStep(this.plan.rolling, { kind: "restart", member });
    const detail = `serving again after ${(durationMs / 1000).toFixed(1)} s`;
    this.journal.note(step, "RestartEtcdPods", detail, {
      member,
      durationMs,
      wasLeader: this.previousLeader === member,
    });
    this.restarted = undefined;
    this.last = undefined;
  }
}
