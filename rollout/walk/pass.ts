import { peerUrl, type Scheme } from "../../config";
import { type KubeObject, peerScheme } from "../../manifests";
import {
  CALL_DEADLINE_MS,
  type Cluster,
  FatalError,
  followingMembers,
  type Journal,
  type RestartRecord,
} from "../cluster";
import { fixedByRestart } from "../data";
import { awaitWayBack, HealthCheck, moveLeader, type Verdict } from "../members";
import { type ConditionType, expected, type LivePod, type LiveWorkload, type Member } from "../ports";
import { type MemberState, memberStates } from "./member-states";
import { type NextStep, nextStep, type PassState, type PassTarget } from "./next-step";
import { type Pass, StepWording } from "./plan";
import { templateHash } from "./render";
import { MemberRestart } from "./restart";
import { awaitTemplate } from "./template";
import { SILENT_MS } from "./version-steps";
import { startProblem } from "./versions";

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

/** The next step, with the observations on which it is based. `verdict`: absent if the step needs no gate. */
interface Turn {
  step: NextStep;
  look: Look;
  verdict?: Verdict;
}

/** Carries out one pass: observes the members, does the next step, and repeats this until no step is left. */
export class PassWalker {
  private readonly steps: StepWording;
  private readonly target: PassTarget;
  /** The workload with the pass's template; absent until the template is set. */
  private workload: LiveWorkload | undefined;
  private readonly health: HealthCheck;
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
    this.health = new HealthCheck(cluster);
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
      const exempt = await this.exemptMember(step, look.state);
      const verdict = await this.health.ask(exempt);
      if (typeof verdict === "string") return verdict;
      this.journal.leads(verdict.leader);
      if (look.silence) return look.silence;
      // Without a leader no member was ready. The step could leave out a registration, which is possible now.
      const wasReady = look.state.members.some(({ ready }) => ready);
      if (!wasReady && verdict.members.length > 0) return "the members have just become ready";
      // Another member may have become leader since the look.
      const confirmed = nextStep({ ...look.state, leader: verdict.leader }, this.target)!;
      if (confirmed.kind === "restart" && confirmed.member !== exempt) {
        const connected = await this.health.askWithout(confirmed.member, exempt);
        if (typeof connected === "string") return connected;
      }
      return this.notShownYet(confirmed) ?? { done: { step: confirmed, look, verdict } };
    };
    return this.cluster.wait("ETCD_QUORUM_AT_RISK", "the cluster to be healthy", find, followingMembers(this.cluster));
  }

  private async look(): Promise<Look> {
    const [workload, pods] = await Promise.all([this.cluster.workload(), this.cluster.pods()]);
    const asked: Asked = await this.cluster.members(pods).then(
      (members) => ({ members }),
      (error) => {
        const { message } = expected(error, "no-answer");
        return pods.some(({ ready }) => ready) ? { silence: message } : {};
      },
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

  private notShownYet(step: NextStep): string | undefined {
    const { text } = this.steps.of(step);
    return this.registered === text ? `the member list does not show it yet: ${text}` : undefined;
  }

  /** Returns the verdict of the gate if the step ends with one. */
  private async perform({ step, look, verdict }: Turn): Promise<Verdict | undefined> {
    this.registered = undefined;
    if (step.kind === "move-leader") return this.moveLeader(step);
    if (step.kind === "restart") return this.restart(step, look, verdict!);
    await (step.kind === "template" ? this.setTemplate(step, look) : this.register(step, look));
    return undefined;
  }

  /** Applies the member template. No pod restarts because of it, since the update strategy is OnDelete. */
  private async setTemplate(step: NextStep, { workload: before, pods }: Look): Promise<void> {
    const patientUntil = this.cluster.ports.clock.monotonic() + SILENT_MS;
    const seen = [pods];
    await this.cluster.wait("ETCD_VERSION_MISMATCH", "the members to accept the new etcd version", async () => {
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
    await this.cluster.wait("ETCD_MEMBERSHIP_BLOCKED", `the peer URLs of ${step.member} to be registered`, async () => {
      await this.cluster.askAny(seen.pop() ?? (await this.cluster.pods()), (address) =>
        this.cluster.ports.etcd.updatePeerUrls(address, member.id, urls, CALL_DEADLINE_MS),
      );
      return { done: undefined };
    });
    this.registered = this.steps.of(step).text;
    this.record(step, "", "RestartEtcdPods");
  }

  private async moveLeader(step: NextStep & { kind: "move-leader" }): Promise<Verdict> {
    const { member: name, heir } = step;
    const verdict = await this.cluster.wait(
      "ETCD_QUORUM_AT_RISK",
      `leadership to move from ${name} to ${heir}`,
      async () => {
        const after = (await moveLeader(this.health, step)) ?? (await this.health.ask());
        if (typeof after === "string") return after;
        if (after.leader !== name) return { done: after };
        this.health.forget();
        return `${name} still leads`;
      },
    );
    this.journal.leads(verdict.leader);
    this.formerLeader = name;
    this.record(step, "", "RestartEtcdPods");
    return verdict;
  }

  private async restart(
    step: NextStep & { member: string },
    look: Look,
    before: Verdict,
  ): Promise<Verdict | undefined> {
    const { clock } = this.cluster.ports;
    const { member: name } = step;
    const { updateRevision } = this.workload!;
    const leads = before.leader === name && this.cluster.spec.replicas > 1;
    if (leads) throw new FatalError("ETCD_QUORUM_AT_RISK", `${name} leads, and no other ready voter can take over`);
    await awaitWayBack(this.cluster, before, name);
    const restarted = look.pods.filter(({ revision }) => revision === updateRevision).length;
    this.journal.progress(`${this.pass.label}: restarting ${name} (${restarted + 1} of ${this.cluster.spec.replicas})`);
    const started = clock.monotonic();
    const verdict = await new MemberRestart(this.health, name, this.workload!, this.pass.to).run(look.pods);
    if (!verdict) return undefined;
    this.journal.leads(verdict.leader);
    const durationMs = Math.round(clock.monotonic() - started);
    const wasLeader = this.formerLeader === name;
    const restart = { member: name, pass: this.pass.label, durationMs, wasLeader };
    this.record(step, `serving again after ${(durationMs / 1000).toFixed(1)} s`, "RestartEtcdPods", restart);
    return verdict;
  }

  private record(step: NextStep, detail: string, condition: ConditionType, restart?: RestartRecord): void {
    this.journal.note(this.steps.of(step), detail, condition, restart);
  }
}

function memberOf(step: NextStep): string | undefined {
  return step.kind === "template" ? undefined : step.member;
}
