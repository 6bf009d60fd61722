import { peerUrl, type Scheme } from "../../config";
import { type KubeObject, peerScheme } from "../../manifests";
import {
  CALL_DEADLINE_MS,
  type Cluster,
  DeadlineError,
  early,
  FatalError,
  followingMembers,
  type Journal,
  type RestartRecord,
  restoreFromCopy,
} from "../cluster";
import { fixedByRestart, guardBootstrap, isUnknownMember, replaceAdvice, waitsForConfigMap, withAdvice } from "../data";
import type { ConditionType, LivePod, LiveWorkload, Member } from "../ports";
import { evaluateGate, evaluateGateFor, type Verdict } from "./gate";
import { type MemberState, memberStates } from "./member-states";
import { type NextStep, nextStep, type PassState, type PassTarget } from "./next-step";
import { type Pass, StepWording } from "./plan";
import { templateHash } from "./render";
import { awaitTemplate, refuseForeignTemplate } from "./template";
import { SILENT_MS } from "./version-steps";
import { startProblem } from "./versions";

/**
 * The gate's answer is valid for this time. Registrations and a blocked eviction can take longer; the gate is then
 * asked again.
 */
const GATE_HOLDS_MS = 2000;

/** Reads that begin together count as one moment, unless one takes longer than this. */
const ONE_MOMENT_MS = 500;

/** A member that takes longer than this to return is not dialled before it is ready: it would save next to nothing. */
const EXPECTED_MS = 30_000;

/** The members at one moment. */
interface Look {
  workload: LiveWorkload | undefined;
  pods: LivePod[];
  members: Member[];
  state: PassState;
  /** Why the member list could not be read, although some members are ready. */
  silence?: string;
}

type Asked = Partial<Pick<Look, "members" | "silence">>;

/** An answer of the open gate, and its time. */
interface Opening {
  verdict: Verdict;
  /** The member that was not checked, because its restart may make the cluster healthy again. */
  exempt: string | undefined;
  at: number;
}

/** The next step, with the observations on which it is based. `opening`: absent if the step needs no gate. */
interface Turn {
  step: NextStep;
  look: Look;
  opening?: Opening;
}

/** Carries out one pass: observes the members, does the next step, and repeats this until no step is left. */
export class PassWalker {
  private readonly steps: StepWording;
  private readonly target: PassTarget;
  /** The workload with the pass's template; absent until the template is set. */
  private workload: LiveWorkload | undefined;
  private opened: Opening | undefined;
  /** The member from which the leadership was moved last. */
  private formerLeader: string | undefined;
  /**
   * The last registration. If the member list does not show it yet, the list is read again; otherwise the walk would
   * repeat the registration forever.
   */
  private registered: string | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly pass: Pass,
    private readonly manifest: KubeObject,
    private readonly journal: Journal,
  ) {
    this.steps = new StepWording(pass.label, pass.to);
    const urlOf = (ordinal: number, scheme: Scheme) => peerUrl(cluster.spec, ordinal, scheme);
    this.target = { to: pass.to, hash: templateHash(manifest)!, peerUrl: urlOf };
  }

  async run(): Promise<void> {
    const restarts = this.pass.steps.filter(({ kind }) => kind === "restart");
    this.journal.restarting(
      this.pass.label,
      restarts.map(({ member }) => member!),
    );
    let turn = await this.next();
    while (turn) turn = await this.next(await this.perform(turn));
  }

  /**
   * Waits for the next step. The walk continues after a short failure of the API server, and waits for members that are
   * not healthy yet. `last`: the open gate with which the step before has ended; it serves as the first look.
   */
  private next(last?: Verdict): Promise<Turn | undefined> {
    const known = last?.seen ? [this.lookOf(last.seen, { members: last.members })] : [];
    const find = async (): Promise<{ done: Turn | undefined } | string> => {
      const look = known.pop() ?? (await this.look());
      const step = nextStep(look.state, this.target);
      if (!step) return look.silence ?? { done: undefined };
      if (step.when === "immediately") return this.notShownYet(step) ?? { done: { step, look } };
      const opening = await this.openGate(await this.exemptMember(step, look.state));
      if (typeof opening === "string") return opening;
      if (look.silence) return look.silence;
      // Without a leader no member was ready. The step could leave out a registration, which is possible now.
      const wasReady = look.state.members.some(({ ready }) => ready);
      if (!wasReady && opening.verdict.members.length > 0) return "the members have just become ready";
      // Another member may have become leader since the look.
      const confirmed = nextStep({ ...look.state, leader: opening.verdict.leader }, this.target)!;
      return this.notShownYet(confirmed) ?? { done: { step: confirmed, look, opening } };
    };
    return this.cluster.wait("the cluster to be healthy", find, followingMembers(this.cluster));
  }

  private async look(): Promise<Look> {
    const [workload, pods] = await Promise.all([this.cluster.workload(), this.cluster.pods()]);
    const asked: Asked = await this.cluster.members(pods).then(
      (members) => ({ members }),
      (error: Error) => (pods.some(({ ready }) => ready) ? { silence: error.message } : {}),
    );
    return this.lookOf({ workload, pods }, asked);
  }

  private lookOf({ workload, pods }: Pick<Look, "workload" | "pods">, asked: Asked): Look {
    const states = memberStates(this.cluster.spec, { workload, pods, members: asked.members });
    const state = { members: states, templateSet: this.workload !== undefined };
    return { workload, pods, members: asked.members ?? [], state, ...(asked.silence && { silence: asked.silence }) };
  }

  /**
   * The member that the gate does not check. While a member is down, nothing may change, not even the template, unless
   * this step may bring that member back.
   */
  private exemptMember(step: NextStep, { members }: PassState): Promise<string | undefined> {
    const isMeant = ({ name }: MemberState) => step.when === "before the template" || name === memberOf(step);
    return fixedByRestart(
      this.cluster,
      members.filter((member) => !member.ready && isMeant(member)),
    );
  }

  /** Asks the gate, unless its last answer is still valid. Returns the reasons if the gate is shut. */
  private async openGate(exempt: string | undefined): Promise<Opening | string> {
    const { clock } = this.cluster.ports;
    const opened = this.opened;
    if (opened && opened.exempt === exempt && clock.monotonic() - opened.at <= GATE_HOLDS_MS) return opened;
    return this.openingOf(await evaluateGate(this.cluster, exempt), exempt);
  }

  private openingOf(verdict: Verdict, exempt?: string): Opening | string {
    if (!verdict.open) return verdict.reasons.join("; ");
    this.journal.leads(verdict.leader);
    this.opened = { verdict, exempt, at: this.cluster.ports.clock.monotonic() };
    return this.opened;
  }

  private notShownYet(step: NextStep): string | undefined {
    const { text } = this.steps.of(step);
    return this.registered === text ? `the member list does not show it yet: ${text}` : undefined;
  }

  /** Returns the verdict of the gate if the step ends with one. */
  private async perform({ step, look, opening }: Turn): Promise<Verdict | undefined> {
    this.registered = undefined;
    if (step.kind === "move-leader") return this.moveLeader(step, look, opening!.verdict);
    if (step.kind === "restart") return this.restart(step, look, opening!);
    await (step.kind === "template" ? this.setTemplate(step, look) : this.register(step, look));
    return undefined;
  }

  /** Applies the member template. No pod restarts because of it, since the update strategy is OnDelete. */
  private async setTemplate(step: NextStep, { workload: before, pods }: Look): Promise<void> {
    const patientUntil = this.patience();
    const seen = [pods];
    await this.cluster.wait("the members to accept the template's etcd version", async () => {
      return (await startProblem(this.cluster, patientUntil, seen.pop())) ?? { done: undefined };
    });
    await this.cluster.platform.members.setTemplate(this.manifest);
    this.workload = await awaitTemplate(this.cluster);
    const planned = this.pass.steps.some(({ kind }) => kind === "template");
    if (planned || before?.generation !== this.workload.generation) {
      this.record(step, `revision ${this.workload.updateRevision}`, "UpdateEtcdPetSet");
    }
  }

  /**
   * Registers the member's peer URLs. The call is idempotent and is repeated until it succeeds, because a raft proposal
   * can be dropped.
   */
  private async register(step: NextStep & { member: string }, look: Look): Promise<void> {
    const { ordinal } = look.state.members.find(({ name }) => name === step.member)!;
    const member = look.members.find(({ name }) => name === step.member)!;
    const schemes = step.kind === "register-both" ? (["http", "https"] as const) : [peerScheme(this.pass.to)];
    const urls = schemes.map((scheme) => this.target.peerUrl(ordinal, scheme));
    const seen = [look.pods];
    await this.cluster.wait(`the peer URLs of ${step.member} to be registered`, async () => {
      await this.cluster.askAny(seen.pop() ?? (await this.cluster.pods()), (address) =>
        this.cluster.ports.etcd.updatePeerUrls(address, member.id, urls, CALL_DEADLINE_MS),
      );
      return { done: undefined };
    });
    this.registered = this.steps.of(step).text;
    this.record(step, "", "RestartEtcdPods");
  }

  private async moveLeader(
    step: NextStep & { kind: "move-leader" },
    { pods }: Look,
    { members }: Verdict,
  ): Promise<Verdict> {
    const { member: name, heir } = step;
    const heirId = members.find((member) => member.name === heir)?.id;
    const leaderPod = pods.find((pod) => pod.name === name);
    if (!heirId || !leaderPod) throw new FatalError(`${name} leads, and ${heir} cannot take over`);
    const verdict = await this.cluster.wait(`leadership to move from ${name} to ${heir}`, async () => {
      let opening = await this.openGate(undefined);
      if (typeof opening !== "string" && opening.verdict.leader === name) {
        this.opened = undefined;
        await this.cluster.moveLeader(leaderPod, heirId);
        opening = await this.openGate(undefined);
      }
      if (typeof opening === "string") return opening;
      if (opening.verdict.leader !== name) return { done: opening.verdict };
      this.opened = undefined;
      return `${name} still leads`;
    });
    this.formerLeader = name;
    this.record(step, "", "RestartEtcdPods");
    return verdict;
  }

  private async restart(step: NextStep & { member: string }, look: Look, opening: Opening): Promise<Verdict> {
    const { clock } = this.cluster.ports;
    const { member: name } = step;
    const { updateRevision } = this.workload!;
    const leads = opening.verdict.leader === name && this.cluster.spec.replicas > 1;
    if (leads) throw new FatalError(`${name} leads, and no other ready voter can take over`);
    const restarted = look.pods.filter(({ revision }) => revision === updateRevision).length;
    this.journal.progress(`${this.pass.label}: restarting ${name} (${restarted + 1} of ${this.cluster.spec.replicas})`);
    const started = clock.monotonic();
    const pod = look.pods.find((candidate) => candidate.name === name);
    if (pod && !pod.terminating) await this.evict(pod, updateRevision, opening.at, look);
    const seen = [await this.waitForPod(name, pod?.uid, updateRevision)];
    this.opened = undefined;
    const { at, verdict } = await this.cluster.wait("the cluster to be healthy", async () => {
      const pods = seen.pop();
      const open = pods ? this.openingOf(await evaluateGateFor(this.cluster, pods)) : await this.openGate(undefined);
      return typeof open === "string" ? open : { done: open };
    });
    const durationMs = Math.round(at - started);
    const wasLeader = this.formerLeader === name;
    const restart = { member: name, pass: this.pass.label, durationMs, wasLeader };
    this.record(step, `serving again after ${(durationMs / 1000).toFixed(1)} s`, "RestartEtcdPods", restart);
    return verdict;
  }

  private record(step: NextStep, detail: string, condition: ConditionType, restart?: RestartRecord): void {
    this.journal.note(this.steps.of(step), detail, condition, restart);
  }

  /** Evicts a pod. Every attempt repeats the checks, because an eviction can be blocked for minutes. */
  private async evict(pod: LivePod, revision: string, gatedAt: number, look: Look): Promise<void> {
    const { clock } = this.cluster.ports;
    let asked = gatedAt;
    const seen = [look.pods];
    const patientUntil = this.patience();
    await this.cluster.wait(`the eviction of ${pod.name}`, async () => {
      const begun = { at: clock.monotonic(), workload: early(this.cluster.workload()) };
      const newer = await startProblem(this.cluster, patientUntil, seen.pop());
      if (newer) return newer;
      if (clock.monotonic() - asked > GATE_HOLDS_MS) {
        const verdict = await evaluateGate(this.cluster, pod.ready ? undefined : pod.name);
        if (!verdict.open) return verdict.reasons.join("; ");
        asked = clock.monotonic();
      }
      const isFresh = clock.monotonic() - begun.at <= ONE_MOMENT_MS;
      const unseen = refuseForeignTemplate(await (isFresh ? begun.workload : this.cluster.workload()), revision);
      if (unseen) return unseen;
      const answer = await this.cluster.platform.members.restart(this.cluster.spec, pod);
      return answer === "blocked" ? "a PodDisruptionBudget allows no disruption now" : { done: undefined };
    });
  }

  private patience(): number {
    return this.cluster.ports.clock.monotonic() + SILENT_MS;
  }

  /** Returns the pods of all members as soon as this one is ready. */
  private async waitForPod(name: string, oldUid: string | undefined, revision: string): Promise<LivePod[]> {
    const { clock } = this.cluster.ports;
    const expectedUntil = clock.monotonic() + EXPECTED_MS;
    const look = async (): Promise<{ done: LivePod[] } | string> => {
      const pods = await this.cluster.pods();
      const pod = pods.find((candidate) => candidate.name === name);
      if (!pod) return "its pod has not been created again";
      if (pod.uid === oldUid) return "its old pod is still there";
      if (pod.revision !== revision)
        throw new FatalError(
          `${name} came back on revision ${pod.revision} instead of ${revision}: somebody else has changed the workload; run the update again`,
        );
      if (clock.monotonic() < expectedUntil) void early(this.cluster.expect(pod));
      // Somebody may have deleted it since the pass began.
      if (await waitsForConfigMap(this.cluster, [pod])) {
        await guardBootstrap(this.cluster, this.pass.to.peer);
        await restoreFromCopy(this.cluster);
      }
      if (!pod.ready) return withAdvice(this.cluster.spec, pod, "its pod is not ready");
      return { done: pods };
    };
    return this.cluster
      .wait(`${name} to be ready`, look, followingMembers(this.cluster))
      .catch(async (error: Error) => {
        if (!(error instanceof DeadlineError) || !(await isUnknownMember(this.cluster, name))) throw error;
        throw new DeadlineError(`${error.message}; it has started a new cluster: ${replaceAdvice(this.cluster.spec)}`);
      });
  }
}

function memberOf(step: NextStep): string | undefined {
  return step.kind === "template" ? undefined : step.member;
}
