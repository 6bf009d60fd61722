import type { EtcdSpec } from "../../config";
import { finalStage } from "../../manifests";
import { awaitServing, notServing, refreshApplications, refreshMounts, writePlaceholders } from "../certificates";
import {
  type Cluster,
  FatalError,
  type Journal,
  lastingProblem,
  type Observation,
  observe,
  type Replacement,
  readBundle,
  readDeletedBundle,
  readTrustedCas,
  refuse,
  writeBundle,
} from "../cluster";
import { beginBootstrap, growthStep, growVolumes, guardBootstrap, ownStorage, smallVolumes } from "../data";
import { Defragmentation, type MaintenancePlan } from "../maintenance";
import {
  awaitReissued,
  carryOutRepair,
  currentStage,
  type Finding,
  findRepair,
  type RenewalPhase,
  type Repair,
  renewMounts,
  repairProblems,
} from "../repair";
import { DESTRUCTIVE, EVERY_REQUEST, type RequestKind, readLedger } from "../requests";
import {
  awaitJoinable,
  dueMoves,
  dueReplacements,
  forgetCalledOff,
  joinsOld,
  MemberReplacement,
  OldMembersChange,
  SizeChange,
  type SizePlan,
} from "../size";
import { DataRestore, readRestoreState, recordFirstRestore, takeSnapshot } from "../snapshots";
import { deleteProbes, learnCa, settledBundle, sourceOf } from "../sources";
import {
  detectEdits,
  type Plan,
  prepareVersion,
  type Rendering,
  renderStage,
  runningRelease,
  settleVersion,
  type VersionStep,
  walk,
} from "../walk";
import type { Trust } from "../x509";
import type { Actions, State, UpdateRequest } from "./actions";
import { issueTemporary, type LastLeaves } from "./last-leaves";
import { hasTlsMembers, renderingOf, withSize } from "./order";
import { dueSource, NO_REQUESTS, type Review, recordReview, reviewRequests } from "./requests";
import { askStep, bundleSteps, SERVE_STEP, SNAPSHOT_STEP, SWEEP_STEP } from "./steps";

/** Carries out the actions of an update, and records each finished step. */
export class Execution implements Actions {
  /** The last observation; absent after an action that may have changed the cluster. */
  private state: State | undefined;
  private first: State | undefined;
  private saved = false;
  private review = NO_REQUESTS;

  constructor(
    private readonly cluster: Cluster,
    readonly request: UpdateRequest,
    readonly previous: EtcdSpec | undefined,
    private readonly journal: Journal,
  ) {}

  async look(): Promise<State> {
    this.state ??= await lookAt(this.cluster, this.request, this.previous);
    this.first ??= this.state;
    return this.state;
  }

  /** The cluster before the update. */
  get before(): State {
    return this.first!;
  }

  async reviewRequests(kinds: readonly RequestKind[]): Promise<Review> {
    const configs = { spec: this.request.spec, previous: this.previous };
    const review = async () => reviewRequests((await this.look()).observation, configs, kinds);
    // An election must not cost the user a request.
    await lastingProblem(this.cluster.ports.clock, async () => {
      this.review = await this.cluster.retry("the ledger to be read", review);
      if (!this.review.ends) return undefined;
      this.state = undefined;
      return this.review;
    });
    await recordReview(this.cluster, this.review, configs, kinds, this.journal);
    return this.review;
  }

  async restoreData(): Promise<void> {
    const { spec } = this.request;
    const asked = dueSource(this.review);
    if (asked === undefined && !this.review.ledger.restoring) return;
    const { observation } = await this.look();
    const { ledger, state } = await this.cluster.retry("the progress of the restore", async () => {
      const ledger = await readLedger(this.cluster, observation.workload);
      return { ledger, state: await readRestoreState(observation, spec, ledger, asked) };
    });
    if (!state) return;
    await new DataRestore(observation, spec, state, ledger, this.journal).run();
    this.state = undefined;
    if (asked === undefined || asked === state.goal) return;
    // That was an unfinished one, whose data clients use.
    await this.reviewRequests(DESTRUCTIVE);
    await this.restoreData();
  }

  async deleteProbes(): Promise<void> {
    if (await deleteProbes(this.cluster)) this.journal.note(SWEEP_STEP, "", "CertificateSynced");
  }

  async replaceMember(): Promise<void> {
    const { spec } = this.request;
    const { replace: asked } = this.review.due;
    await forgetCalledOff((await this.look()).observation, asked);
    await this.replace(await this.whileAnswering((observed) => dueReplacements(observed, spec, asked)));
  }

  private async replace(replacements: Replacement[]): Promise<void> {
    for (const replacement of replacements) {
      const { observation } = await this.look();
      await new MemberReplacement(observation.cluster, replacement, this.journal).run();
      this.state = undefined;
    }
  }

  /** Only members that answer tell whether a member is the former one. */
  private async whileAnswering(find: (observed: Observation) => Promise<Replacement[]>): Promise<Replacement[]> {
    const { observation } = await this.look();
    const found = await find(observation);
    if (found.length === 0 || observation.members) return found;
    return this.cluster.wait("the members to answer", async () => {
      this.state = undefined;
      const { observation: next } = await this.look();
      return next.members ? { done: await find(next) } : (next.silence ?? "no member answers");
    });
  }

  async learnCas(spec: EtcdSpec): Promise<Trust | undefined> {
    const cluster = this.cluster.withSpec(spec);
    const further = (await readTrustedCas(cluster)).join("\n");
    const pem = await settledBundle(cluster, this.request.ca, async (ref) => {
      const ca = await learnCa(cluster, ref, further);
      this.journal.note(askStep(ref), "", "CertificateSynced");
      return ca;
    });
    const { namespace, name } = cluster.spec;
    if (pem === undefined) throw new FatalError(`${namespace}/${name}: the cluster's own CA was not created`);
    return { pem };
  }

  async renewMounts(when: RenewalPhase): Promise<void> {
    const { observation } = await this.look();
    if (observation.workload) await renewMounts(observation, { journal: this.journal, when });
  }

  async findRepair(wanted: Trust | undefined): Promise<Finding> {
    const { observation } = await this.look();
    const found = await findRepair(observation, wanted?.pem, awaitReissued);
    if (found?.repair && found.blocked === undefined) {
      refuse(await repairProblems(observation));
    }
    return found;
  }

  async repair(repair: Repair): Promise<void> {
    const { observation } = await this.look();
    await carryOutRepair(this.request.owner, observation, repair, this.journal);
    this.state = undefined;
  }

  async writeBundle(bundle: Trust): Promise<void> {
    const live = await this.look();
    await writeBundle(this.cluster, bundle.pem!);
    const steps = bundleSteps(live, bundle);
    if (steps.length > 0) await refreshApplications(this.cluster);
    for (const step of steps) this.journal.note(step, "", "CertificateSynced");
    this.state = undefined;
  }

  async writePlaceholders(): Promise<void> {
    await writePlaceholders((await this.look()).observation);
  }

  async syncLeaves(settled: Trust | undefined): Promise<boolean> {
    const { cluster, previous, journal } = this;
    const issued = await sourceOf(cluster.spec).sync(cluster, { previous, settled: settled?.pem }, journal);
    this.state = undefined;
    return issued;
  }

  async prepareFirst(settled: Trust | undefined): Promise<void> {
    await beginBootstrap(this.cluster, this.previous !== undefined);
    if (this.cluster.spec.tls && settled?.pem) await writeBundle(this.cluster, settled.pem);
    this.state = undefined;
    const { spec } = this.request;
    const { ledger } = await this.reviewRequests(EVERY_REQUEST);
    if ((await recordFirstRestore(this.cluster, ledger, this.journal)) || spec.migrate) await this.createStopped(spec);
  }

  async joinOld(): Promise<void> {
    const { spec } = this.request;
    const { observation } = await this.look();
    if (!joinsOld(observation, spec)) return;
    // The config may have changed since an interrupted update has created the workload.
    if (observation.workload!.replicas === 0) await this.createStopped(spec);
    const state = await this.look();
    // A preview cannot ask members with TLS before there is a certificate.
    refuse((await awaitJoinable(state.observation.cluster.withSpec(spec))).problems);
    const rendering = renderingOf(this.request, state);
    await this.changeSize({ ...rendering, spec: { ...rendering.spec, replicas: spec.replicas } }, 1);
  }

  async removeOld(): Promise<void> {
    const { spec } = this.request;
    if (!spec.migrate?.removeOld) return;
    await new OldMembersChange(await this.wanted(), spec, this.journal).run();
    this.state = undefined;
  }

  /** Without members, until the first one gets its data from elsewhere. */
  private async createStopped(spec: EtcdSpec): Promise<void> {
    const rendering = renderingOf(this.request, await this.look());
    await this.cluster.ports.kube.apply(
      renderStage({ ...rendering, spec: { ...rendering.spec, replicas: 0 } }, finalStage(spec), true),
    );
    this.state = undefined;
  }

  async issueLastLeaves({ spec, ca }: LastLeaves, settled: Trust | undefined): Promise<void> {
    const { observation } = await this.look();
    const { cluster, pods } = observation;
    if (ca) await issueTemporary(observation, spec, ca, this.journal);
    else await sourceOf(spec).sync(cluster.withSpec(spec), { previous: spec, settled: settled?.pem }, this.journal);
    await refreshMounts(cluster, pods);
    this.state = undefined;
  }

  async isServing(): Promise<boolean> {
    return (await notServing((await this.look()).observation.cluster)).length === 0;
  }

  async awaitServing(): Promise<void> {
    const { observation } = await this.look();
    // A member that is down starts only if its bootstrap settings are there.
    await guardBootstrap(observation.cluster, currentStage(observation).peer);
    await Promise.all([awaitServing(observation.cluster), refreshApplications(this.cluster)]);
    this.journal.note(SERVE_STEP, "", "CertificateSynced");
    this.state = undefined;
  }

  async moveVolumes(): Promise<void> {
    const { spec } = this.request;
    const moves = await this.whileAnswering((observed) => dueMoves(observed, spec));
    if (moves.length > 0 && spec.backup?.before) await this.takeSnapshot();
    await this.replace(moves);
  }

  async growVolumes(): Promise<void> {
    const { observation } = await this.look();
    const { spec } = this.request;
    const small = await smallVolumes(observation, spec);
    if (small.length === 0) return;
    await growVolumes(observation.cluster, spec, small);
    this.journal.note(growthStep(spec, small), "", "UpdateDatabase");
  }

  async maintain({ token }: MaintenancePlan): Promise<void> {
    await new Defragmentation(await this.wanted(), token, this.journal).run();
    this.state = undefined;
  }

  async takeSnapshot(): Promise<void> {
    if (this.saved) return;
    const { observation } = await this.look();
    if (await takeSnapshot(observation, this.request.spec)) this.journal.note(SNAPSHOT_STEP, "", "UpdateDatabase");
    this.saved = true;
    this.state = undefined;
  }

  async walk(plan: Plan, rendering: Rendering, final = false): Promise<void> {
    const { observation } = await this.look();
    const cluster = observation.cluster.withSpec(rendering.spec);
    await walk({ ...observation, cluster }, rendering, plan, this.journal, final);
    this.state = undefined;
  }

  async prepareVersion(plan: Plan): Promise<VersionStep[]> {
    return prepareVersion(await this.wanted(), plan, this.journal, this.previous?.version);
  }

  async settleVersion(left: VersionStep[]): Promise<void> {
    await settleVersion(await this.wanted(), left, this.journal);
  }

  async resize(_plan: SizePlan, rendering: Rendering): Promise<void> {
    await this.changeSize(rendering);
  }

  private async changeSize(rendering: Rendering, target?: number): Promise<void> {
    const { observation } = await this.look();
    const storage = ownStorage(observation.workload!, this.request.spec);
    await new SizeChange(observation.cluster, rendering, this.journal, storage, target).run();
    this.state = undefined;
  }

  /** The present members, with the spec of the update. */
  private async wanted(): Promise<Cluster> {
    const { observation } = await this.look();
    return observation.cluster.withSpec(withSize(this.request.spec, observation));
  }
}

/** Reads the state of the cluster. If somebody edited the member template, it counts as different from the update's. */
export async function lookAt(cluster: Cluster, request: UpdateRequest, previous?: EtcdSpec): Promise<State> {
  const [observed, live] = await Promise.all([observe(cluster), readBundle(cluster)]);
  const running = runningRelease(observed.workload, cluster.spec, previous);
  const lacksBundle = live === undefined && hasTlsMembers(observed);
  const pem = lacksBundle ? await readDeletedBundle(cluster, observed.liveTls) : live;
  const bundle = pem === undefined ? undefined : { pem };
  const rendering = renderingOf(request, { observation: observed, bundle });
  const observation = await detectEdits(observed, rendering);
  const present = observation.cluster.withSpec(withSize(running, observed));
  const lastTls = previous?.tls && { lastTls: previous.tls };
  return { observation: { ...observation, cluster: present, ...lastTls }, bundle, lacksBundle };
}
