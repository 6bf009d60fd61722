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
import { evaluateGate, type Verdict } from "./gate";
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

/** A member that takes longer than this to return is not dialled before it is ready: it would save next to nothing. */
const EXPECTED_MS = 30_000;

/** The members at one moment. */
interface Look {
  pods: LivePod[];
  members: Member[];
  state: PassState;
  /** Why the member list could not be read, although some members are ready. */
  silence?: string;
}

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
    for (let turn = await this.next(); turn; turn = await this.next()) await this.perform(turn);
  }

  /**
   * Waits for the next step. The walk continues after a short failure of the API server, and waits for members that are
   * not healthy yet.
   */
  private next(): Promise<Turn | undefined> {
    const find = async (): Promise<{ done: Turn | undefined } | string> => {
      const look = await this.look();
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
    const asked: { members?: Member[]; silence?: string } = await this.cluster.members(pods).then(
      (members) => ({ members }),
      (error: Error) => (pods.some(({ ready }) => ready) ? { silence: error.message } : {}),
    );
    const states = memberStates(this.cluster.spec, { workload, pods, members: asked.members });
    const state = { members: states, templateSet: this.workload !== undefined };
    return { pods, members: asked.members ?? [], state, ...(asked.silence && { silence: asked.silence }) };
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
    const verdict = await evaluateGate(this.cluster, exempt);
    if (!verdict.open) return verdict.reasons.join("; ");
    this.journal.leads(verdict.leader);
    this.opened = { verdict, exempt, at: clock.monotonic() };
    return this.opened;
  }

  private notShownYet(step: NextStep): string | undefined {
    const { text } = this.steps.of(step);
    return this.registered === text ? `the member list does not show it yet: ${text}` : undefined;
  }

  private async perform({ step, look, opening }: Turn): Promise<void> {
    this.registered = undefined;
    switch (step.kind) {
      case "template":
        return this.setTemplate(step);
      case "move-leader":
        return this.moveLeader(step, look, opening!.verdict);
      case "restart":
        return this.restart(step, look, opening!);
      default:
        return this.register(step, look);
    }
  }

  /** Applies the member template. No pod restarts because of it, since the update strategy is OnDelete. */
  private async setTemplate(step: NextStep): Promise<void> {
    const patientUntil = this.patience();
    await this.cluster.wait("the members to accept the template's etcd version", async () => {
      return (await startProblem(this.cluster, patientUntil)) ?? { done: undefined };
    });
    const before = await this.cluster.wait("the workload to be read", async () => ({
      done: await this.cluster.workload(),
    }));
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
  ): Promise<void> {
    const { member: name, heir } = step;
    const heirId = members.find((member) => member.name === heir)?.id;
    const leaderPod = pods.find((pod) => pod.name === name);
    if (!heirId || !leaderPod) throw new FatalError(`${name} leads, and ${heir} cannot take over`);
    await this.cluster.wait(`leadership to move from ${name} to ${heir}`, async () => {
      let opening = await this.openGate(undefined);
      if (typeof opening !== "string" && opening.verdict.leader === name) {
        this.opened = undefined;
        await this.cluster.moveLeader(leaderPod, heirId);
        opening = await this.openGate(undefined);
      }
      if (typeof opening === "string") return opening;
      if (opening.verdict.leader !== name) return { done: undefined };
      this.opened = undefined;
      return `${name} still leads`;
    });
    this.formerLeader = name;
    this.record(step, "", "RestartEtcdPods");
  }

  private async restart(step: NextStep & { member: string }, look: Look, opening: Opening): Promise<void> {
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
    await this.waitForPod(name, pod?.uid, updateRevision);
    this.opened = undefined;
    const { at } = await this.cluster.wait("the cluster to be healthy", async () => {
      const open = await this.openGate(undefined);
      return typeof open === "string" ? open : { done: open };
    });
    const durationMs = Math.round(at - started);
    const wasLeader = this.formerLeader === name;
    const restart = { member: name, pass: this.pass.label, durationMs, wasLeader };
    this.record(step, `serving again after ${(durationMs / 1000).toFixed(1)} s`, "RestartEtcdPods", restart);
  }

  private record(step: NextStep, detail: string, condition: ConditionType, restart?: RestartRecord): void {
    this.journal.note(this.steps.of(step), detail, condition, restart);
  }

  /** Evicts a pod. Every attempt repeats the checks, because an eviction can be blocked for minutes. */
  private async evict(pod: LivePod, revision: string, gatedAt: number, look: Look): Promise<void> {
    let asked = gatedAt;
    const seen = [look.pods];
    const patientUntil = this.patience();
    await this.cluster.wait(`the eviction of ${pod.name}`, async () => {
      const newer = await startProblem(this.cluster, patientUntil, seen.pop());
      if (newer) return newer;
      if (this.cluster.ports.clock.monotonic() - asked > GATE_HOLDS_MS) {
        const verdict = await evaluateGate(this.cluster, pod.ready ? undefined : pod.name);
        if (!verdict.open) return verdict.reasons.join("; ");
        asked = this.cluster.ports.clock.monotonic();
      }
      const unseen = refuseForeignTemplate(await this.cluster.workload(), revision);
      if (unseen) return unseen;
      const answer = await this.cluster.platform.members.restart(this.cluster.spec, pod);
      return answer === "blocked" ? "a PodDisruptionBudget allows no disruption now" : { done: undefined };
    });
  }

  private patience(): number {
    return this.cluster.ports.clock.monotonic() + SILENT_MS;
  }

  private async waitForPod(name: string, oldUid: string | undefined, revision: string): Promise<void> {
    const { clock } = this.cluster.ports;
    const expectedUntil = clock.monotonic() + EXPECTED_MS;
    const look = async (): Promise<{ done: undefined } | string> => {
      const pod = (await this.cluster.pods()).find((candidate) => candidate.name === name);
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
      if (!pod.ready) return withAdvice(this.cluster.spec, pod.trouble ?? "its pod is not ready");
      return { done: undefined };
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
