import type { ConfigProblem, EtcdSpec, OperationKind } from "../../config";
import { notServing } from "../certificates";
import { demandSecretRights } from "../checks";
import { type Cluster, type PlanStep, Refusal, refuse } from "../cluster";
import type { MaintenancePlan } from "../maintenance";
import {
  type Finding,
  findRepair,
  planRepair,
  previewMounts,
  type RenewalPhase,
  type Repair,
  repairProblems,
} from "../repair";
import { DESTRUCTIVE, declineStep, type RequestKind } from "../requests";
import type { SizePlan } from "../size";
import { hasSnapshot } from "../snapshots";
import { hasProbes, issuersOf, sourceOf } from "../sources";
import {
  afterWalk,
  awaitAnswer,
  type LiveVersions,
  NO_SPACE,
  type Plan,
  planVersions,
  type Rendering,
  readVersions,
  restarts,
  silenceProblem,
  type VersionStep,
  versionNotes,
  versionPlanStep,
  versionProblems,
} from "../walk";
import type { Trust } from "../x509";
import type { Actions, State, UpdateRequest } from "./actions";
import { lookAt } from "./execution";
import { type Findings, notesWithoutLeader } from "./findings";
import { foreseeCas } from "./foreseen-cas";
import { type LastLeaves, temporarySteps } from "./last-leaves";
import { MemberRehearsal, type PlannedPart } from "./member-rehearsal";
import { hasTlsMembers } from "./order";
import { NO_REQUESTS, type Review, reviewRequests } from "./requests";
import { askStep, bundleSteps, SERVE_STEP, SNAPSHOT_STEP, SWEEP_STEP, UNKNOWN_CA } from "./steps";

const UNKNOWN_VERSION =
  "no member reports its etcd version now: further steps for the change of etcd:version are known when the members trust each other again";

/** Simulates the actions of an update without changing anything, and collects the steps of the preview. */
export class Rehearsal implements Actions {
  /** The plan so far. */
  steps: PlanStep[] = [];
  private readonly warnings: string[] = [];
  private notes: string[] = [];
  /** Notes of the last walk that has any, for example on the present leader. */
  private walkNotes: Pick<Plan, "notes" | "leaderNote"> = { notes: [] };

  /** The state of the cluster right before the first restart; absent if no walk restarts a member. */
  firstRestart: State | undefined;
  /** The members that leave, if the number of members changes. */
  leaving: string[] | undefined;
  /** The alarms that the update itself ends before the first restart. */
  disarms: string[] = [];
  /** Whether the members are defragmented. */
  maintains = false;
  /** Whether the update replaces a member. Its plan is refused if another one is not healthy. */
  replaces = false;
  /** Whether the data is replaced by that of a snapshot. */
  restores = false;
  /** Whether the first member joins the etcd of another StatefulSet. */
  private joins = false;
  /** Whether members move to volumes of another StorageClass. */
  moves = false;
  /** Whether the update itself repairs members that are down. It may then start although the cluster is not healthy. */
  heals = false;

  /** Whether the cluster was prepared for the etcd version of the spec, which members run from the next restart on. */
  private prepared = false;
  private swept = false;
  /** Whether the update has waited until members serve new certificates. */
  private served = false;
  private issued = false;
  private issuesLast = false;
  private repaired = false;
  private saved = false;
  private restored = false;
  private review = NO_REQUESTS;
  private readonly reviewed: RequestKind[] = [];
  private readonly members: MemberRehearsal;
  /** Whether the replacement of a member is in the plan, if one is due. */
  private replaced = false;
  protected state: State;

  protected constructor(
    protected readonly cluster: Cluster,
    readonly request: UpdateRequest,
    readonly previous: EtcdSpec | undefined,
    /** The cluster before the update. */
    readonly live: State,
  ) {
    this.state = live;
    this.members = new MemberRehearsal(live.observation, request.spec);
  }

  static async begin(cluster: Cluster, request: UpdateRequest, previous: EtcdSpec | undefined): Promise<Rehearsal> {
    return new Rehearsal(cluster, request, previous, await lookAt(cluster, request, previous));
  }

  get ledger(): Review["ledger"] {
    return this.review.ledger;
  }

  get findings(): Findings {
    const { notes, leaderNote } = this.walkNotes;
    return {
      steps: [...this.steps],
      notes: [...this.notes, ...notes],
      ...(leaderNote && { leaderNote }),
      ...(this.warnings.length > 0 && { warnings: [...this.warnings] }),
    };
  }

  /** What the update does if the config has not changed: an interrupted one left something, or somebody changed the cluster. */
  get kind(): OperationKind {
    if (this.restores) return "restore";
    if (this.leaving) return "scale";
    if (this.replaces || this.moves) return "replace";
    return this.members.grown.length > 0 && !this.firstRestart ? "expand" : "template";
  }

  /** Drops the steps and notes so far: the preview of another resource shows them. */
  leaveOut(): void {
    this.steps = [];
    this.notes = [];
    this.walkNotes = { notes: [] };
  }

  async look(): Promise<State> {
    return this.state;
  }

  /** Each kind once, in the half that asks first. */
  async reviewRequests(kinds: readonly RequestKind[]): Promise<Review> {
    const open = kinds.filter((kind) => !this.reviewed.includes(kind));
    if (this.review.ends) return this.review;
    const { spec, previousOfFirstHalf } = this.request;
    const previous = this.previous ?? (kinds === DESTRUCTIVE ? previousOfFirstHalf : undefined);
    const found = await reviewRequests(this.live.observation, { spec, previous }, open);
    this.reviewed.push(...open);
    this.steps.push(...found.declined.map(declineStep));
    this.warnings.push(...found.warnings);
    this.review = { ...found, due: { ...this.review.due, ...found.due } };
    return this.review;
  }

  async restoreData(): Promise<void> {
    if (this.restored) return;
    this.restored = true;
    const part = await this.members.restore(this.state.observation, this.review);
    this.restores = part.steps.some(({ kind }) => kind !== "call-off");
    this.add(part);
  }

  async joinOld(): Promise<void> {
    const part = await this.members.join(this.state.observation);
    this.joins ||= part.steps.length > 0;
    this.add(part);
  }

  async removeOld(): Promise<void> {
    const part = await this.members.removeOld(this.state.observation);
    if (part.steps.length > 0 && !this.joins) this.leaving ??= [];
    this.add(part);
  }

  async deleteProbes(): Promise<void> {
    if (!this.swept && (await hasProbes(this.cluster))) this.steps.push(SWEEP_STEP);
    this.swept = true;
  }

  async replaceMember(): Promise<void> {
    if (this.replaced) return;
    this.replaced = true;
    const part = await this.members.replace(this.state.observation, this.review.due.replace);
    this.replaces = part.steps.length > 0;
    this.add(part);
  }

  /** Adds steps and notes to the plan. The next ones begin where these end. */
  private add({ steps, notes, warnings = [], after }: PlannedPart): void {
    this.warnings.push(...warnings);
    this.steps.push(...steps);
    this.notes.push(...notes);
    this.state = { ...this.state, observation: after };
  }

  async learnCas(spec: EtcdSpec): Promise<Trust | undefined> {
    const { trust, warnings } = await foreseeCas(this.cluster.withSpec(spec), this.request, this.previous);
    const mayRestart = trust === undefined && hasTlsMembers(this.live.observation);
    this.steps.push(...issuersOf(spec).map((ref) => ({ ...askStep(ref), mayRestart })));
    this.warnings.push(...warnings);
    if (mayRestart) this.notes.push(UNKNOWN_CA);
    return trust;
  }

  async renewMounts(when: RenewalPhase): Promise<void> {
    const { found, steps } = await previewMounts(this.live.observation, when);
    this.heals ||= found;
    this.steps.push(...steps);
  }

  async findRepair(wanted: Trust | undefined): Promise<Finding> {
    if (this.repaired) return undefined;
    const { observation } = this.live;
    const found = await findRepair(observation, wanted?.pem);
    this.heals ||= found !== undefined;
    if (found?.blocked !== undefined) {
      if (!this.issued) return found;
      if (!this.request.spec.tls && !this.issuesLast) throw new Refusal([noWayOut(this.request.spec, found.blocked)]);
    }
    if (found?.unknown !== undefined) return found;
    if (!found?.repair) return undefined;
    refuse(await repairProblems(observation));
    return { repair: found.repair };
  }

  async repair(repair: Repair): Promise<void> {
    this.add(await planRepair(this.request.owner, this.live.observation, repair));
    this.repaired = true;
  }

  async writeBundle(bundle: Trust): Promise<void> {
    this.steps.push(...bundleSteps(this.state, bundle));
    this.state = { ...this.state, bundle, lacksBundle: false };
  }

  async writePlaceholders(): Promise<void> {
    await demandSecretRights(this.cluster);
  }

  async syncLeaves(settled: Trust | undefined): Promise<boolean> {
    const { cluster, previous } = this;
    const steps = await sourceOf(cluster.spec).preview(cluster, { previous, settled: settled?.pem });
    this.steps.push(...steps);
    this.issued = true;
    return steps.length > 0;
  }

  async prepareFirst(): Promise<void> {}

  async issueLastLeaves({ spec, ca }: LastLeaves, settled: Trust | undefined): Promise<void> {
    const steps = ca
      ? await temporarySteps(this.live.observation)
      : await sourceOf(spec).preview(this.cluster.withSpec(spec), { previous: spec, settled: settled?.pem });
    this.issuesLast = steps.length > 0;
    this.steps.push(...steps);
  }

  async isServing(): Promise<boolean> {
    return (await notServing(this.live.observation.cluster)).length === 0;
  }

  async awaitServing(): Promise<void> {
    this.steps.push(SERVE_STEP);
    this.served = true;
  }

  async moveVolumes(): Promise<void> {
    const part = await this.members.move(this.state.observation);
    this.moves = part.steps.length > 0;
    if (this.moves && this.request.spec.backup?.before) await this.takeSnapshot();
    this.add(part);
  }

  async growVolumes(): Promise<void> {
    this.add(await this.members.grow(this.state.observation));
  }

  async maintain({ steps, notes, leader }: MaintenancePlan): Promise<void> {
    this.steps.push(...steps);
    this.notes.push(...notes);
    this.maintains = true;
    if (!this.firstRestart) this.disarms = [NO_SPACE];
    const { observation } = this.state;
    this.state = { ...this.state, observation: { ...observation, ...(leader !== undefined && { leader }) } };
  }

  async takeSnapshot(): Promise<void> {
    if (!this.saved && !(await this.hasSnapshot())) this.steps.push(SNAPSHOT_STEP);
    this.saved = true;
  }

  protected hasSnapshot(): Promise<boolean> {
    return hasSnapshot(this.cluster, this.request.spec);
  }

  async walk(plan: Plan, rendering: Rendering): Promise<void> {
    this.steps.push(...plan.steps);
    // After the maintenance another member leads than now.
    const noted = this.maintains ? { notes: notesWithoutLeader(plan) } : plan;
    if (noted.notes.length > 0) this.walkNotes = noted;
    if (restarts(plan)) this.firstRestart ??= this.state;
    this.state = { ...this.state, observation: afterWalk(this.state.observation, plan, rendering) };
  }

  async prepareVersion(plan: Plan): Promise<VersionStep[]> {
    // Restored data starts on the etcd of the spec.
    if (this.members.startsAnew) return [];
    const { spec } = this.request;
    const restarting = restarts(plan) || this.prepared;
    const live = await this.versions(restarting && !this.repaired);
    const silence = silenceProblem(spec, live, this.previous?.version);
    const problems = restarting ? [...versionProblems(spec, live), ...(this.repaired ? [] : silence)] : [];
    const { before, after } = planVersions(spec, live, restarting);
    refuse(problems);
    if (!this.prepared) {
      const notes = this.repaired && silence.length > 0 ? [UNKNOWN_VERSION] : versionNotes(spec, live, restarting);
      this.notes.push(...notes);
      this.steps.push(...before.map(versionPlanStep));
    }
    this.prepared ||= restarts(plan);
    // Members answer again after a restart, with new certificates, or with restored data.
    return this.repaired || this.firstRestart || this.served || this.restores
      ? after.filter(({ kind }) => kind !== "ask")
      : after;
  }

  /** What the members report. `needed`: whether their silence would refuse the update. */
  protected async versions(needed: boolean): Promise<LiveVersions> {
    const { cluster, pods } = this.live.observation;
    const live = await readVersions(cluster, pods);
    const refuses = needed && silenceProblem(this.request.spec, live, this.previous?.version).length > 0;
    return (refuses && (await awaitAnswer(cluster))) || live;
  }

  async settleVersion(left: VersionStep[]): Promise<void> {
    this.steps.push(...left.map(versionPlanStep));
  }

  async resize(plan: SizePlan): Promise<void> {
    this.add(await this.members.resize(this.state.observation, plan));
    this.leaving = plan.steps.flatMap(({ kind, member }) => (kind === "remove" ? [member] : []));
  }
}

/**
 * The problem if TLS is to be removed, but the leaves are unusable and nobody issues new ones. Members on the bridge
 * still need them while they restart.
 */
function noWayOut({ name }: EtcdSpec, reason: string): ConfigProblem {
  return {
    path: "etcd:tls",
    value: "absent",
    rule: `TLS cannot be removed from ${name} now: ${reason}, and members still need their certificates while they are restarted`,
    fix: "Update with etcd:tls as before, which reissues the certificates, and then remove etcd:tls",
  };
}
