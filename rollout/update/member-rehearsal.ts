import { type EtcdSpec, withoutToken } from "../../config";
import { checkRestoreSource, demandVolumeRights } from "../checks";
import { MOST_MEMBERS, namedOrdinal, type Observation, type PlanStep, refuse, templateStorage } from "../cluster";
import { classProblems, defaultClassNotes, growthProblems, growthStep, ownStorage, smallVolumes } from "../data";
import {
  afterJoin,
  afterResize,
  dueMoves,
  dueReplacements,
  joinProblems,
  joinsOld,
  migrationNotes,
  planRemoval,
  planReplacement,
  planSize,
  type SizePlan,
  sizePlanStep,
  sizeProblems,
  withoutOldMembers,
} from "../size";
import { planRestore } from "../snapshots";
import { dueSource, type Review } from "./requests";

/** One part of a plan. */
export interface PlannedPart {
  steps: PlanStep[];
  notes: string[];
  /** See `Findings.warnings`. */
  warnings?: string[];
  /** The cluster afterwards. */
  after: Observation;
}

/** Rehearses what changes the members themselves: how many there are, and their volumes. Throws `Refusal`. */
export class MemberRehearsal {
  /** The ordinals of members whose volumes the update makes anew. */
  private readonly renewed: number[] = [];
  /** The ordinals of members whose volumes grow. */
  readonly grown: number[] = [];
  private restores = false;
  private isClassNoted = false;
  /** Whether the first member starts on restored data. */
  startsAnew = false;

  constructor(
    /** The cluster before the update. */
    private readonly live: Observation,
    private readonly spec: EtcdSpec,
  ) {}

  /** All members, if the data is replaced by that of a snapshot. */
  async restore(now: Observation, review: Review): Promise<PlannedPart> {
    const plan = await planRestore(now, this.spec, review.ledger, dueSource(review));
    if (!plan) return { steps: [], notes: [], after: now };
    const does = (kind: string) => plan.steps.some((step) => step.kind === kind);
    const cluster = now.cluster.withSpec(this.spec);
    if (does("verify") && review.due.restore) refuse(await checkRestoreSource(cluster));
    if (does("verify")) refuse(await classProblems(cluster));
    this.restores = plan.replaces;
    this.startsAnew = does("start");
    for (let ordinal = 0; plan.replaces && ordinal < MOST_MEMBERS; ordinal++) this.renewed.push(ordinal);
    return this.withClassNote(plan);
  }

  /** The first member of a new cluster, whose first update was interrupted before it joined another StatefulSet's etcd. */
  async join(now: Observation): Promise<PlannedPart> {
    if (!joinsOld(now, this.spec)) return { steps: [], notes: [], after: now };
    refuse((await joinProblems(now.cluster.withSpec(this.spec))).problems);
    const { steps } = planSize(now, { ...this.spec, replicas: 1 });
    this.renewed.push(0);
    return { steps: steps.map(sizePlanStep), notes: [], after: afterJoin(now, this.spec) };
  }

  /** The members of the other StatefulSet. */
  async removeOld(now: Observation): Promise<PlannedPart> {
    const steps = await planRemoval(now, this.spec);
    if (steps.length === 0) return { steps, notes: [], after: now };
    return { steps, notes: migrationNotes(this.spec, true), after: withoutOldMembers(now, this.spec) };
  }

  /** The member that the config names, or whose replacement was interrupted. */
  async replace(now: Observation, asked: string | undefined): Promise<PlannedPart> {
    const part: PlannedPart = { steps: [], notes: [], after: now };
    if (this.restores) return part;
    for (const replacement of await dueReplacements(this.live, this.spec, asked)) {
      const { steps, notes, warnings, after } = await planReplacement(part.after, replacement);
      part.warnings ??= warnings;
      part.steps.push(...steps);
      part.notes.push(...notes);
      part.after = after;
      if (steps.some(({ kind }) => kind === "start")) this.renewed.push(namedOrdinal(this.spec, replacement));
    }
    return this.withClassNote(part);
  }

  /** Members whose volumes have another StorageClass than the spec. */
  async move(now: Observation): Promise<PlannedPart> {
    const part: PlannedPart = { steps: [], notes: [], after: now };
    const moves = (await dueMoves(now, this.spec)).filter((move) => !this.isRenewed(namedOrdinal(this.spec, move)));
    if (moves.length === 0) return part;
    await this.demandVolumes();
    for (const move of moves) {
      const { steps, warnings, after } = await planReplacement(part.after, move);
      part.warnings ??= warnings;
      part.steps.push(...steps);
      part.after = after;
      this.renewed.push(namedOrdinal(this.spec, move));
    }
    part.notes.push(movesNote(moves.map(({ token }) => withoutToken(token))));
    return part;
  }

  /** Volumes that are smaller than the spec asks, each once. */
  async grow(now: Observation): Promise<PlannedPart> {
    const found = await smallVolumes(this.live, this.spec, this.renewed);
    const small = found.filter((ordinal) => !this.grown.includes(ordinal));
    if (small.length === 0) return { steps: [], notes: [], after: now };
    refuse(await growthProblems(this.live.cluster, this.spec, small));
    this.grown.push(...small);
    return { steps: [growthStep(this.spec, small)], notes: [], after: now };
  }

  async resize(now: Observation, plan: SizePlan): Promise<PlannedPart> {
    const { steps, notes } = plan;
    // The volumes that would be in the way are deleted before.
    if (!this.restores) refuse(await sizeProblems(now, this.spec, steps));
    const { workload } = this.live;
    const starts = steps.some(({ kind }) => kind === "start");
    const own = starts && workload && ownStorage(workload, this.spec);
    if (own && own.className !== templateStorage(workload)?.className) await this.demandVolumes();
    else if (own) await demandVolumeRights(now.cluster, ["create"]);
    const { members = 0 } = now.size ?? {};
    for (let ordinal = members; ordinal < this.spec.replicas; ordinal++) this.renewed.push(ordinal);
    return this.withClassNote({ steps: steps.map(sizePlanStep), notes, after: afterResize(now, plan, this.spec) });
  }

  /** Once, with the first part that makes a volume. */
  private async withClassNote(part: PlannedPart): Promise<PlannedPart> {
    if (this.isClassNoted || this.renewed.length === 0) return part;
    this.isClassNoted = true;
    return { ...part, notes: [...part.notes, ...(await defaultClassNotes(this.live, this.spec))] };
  }

  private isRenewed(ordinal: number): boolean {
    return this.renewed.includes(ordinal);
  }

  /** What the update needs to make volumes itself. */
  private async demandVolumes(): Promise<void> {
    const cluster = this.live.cluster.withSpec(this.spec);
    await demandVolumeRights(cluster);
    refuse(await classProblems(cluster));
  }
}

function movesNote(members: string[]): string {
  return `${members.join(", ")}: one after the other copies the data of the others to a new volume, and its former volume is deleted. Meanwhile the cluster survives one failure less`;
}
