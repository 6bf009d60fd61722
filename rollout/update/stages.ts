import type { EtcdSpec } from "../../config";
import type { ChangingObjects, Script } from "../action";
import type { PlanStep } from "../plan";

/** Objects that are applied together, and what is done before and after that. */
export interface OutlineStage {
  name: string;
  before: PlanStep[];
  objects: ChangingObjects;
  after: PlanStep[];
}

/** Sorts objects and work for people into stages. */
export class Stages implements Script {
  readonly all: OutlineStage[] = [];
  /** Number of stages whose objects were applied. */
  private applied = 0;

  constructor(
    readonly from: EtcdSpec,
    readonly to: EtcdSpec,
    public objects: ChangingObjects,
  ) {}

  /** The present stage is renamed if nothing was done since its objects changed. */
  begin(name: string): void {
    const last = this.all.at(-1);
    if (last && last.after.length === 0) last.name = name;
    else this.all.push({ name, before: [], objects: this.objects, after: [] });
  }

  apply(changed: Partial<ChangingObjects>): void {
    this.objects = { ...this.objects, ...changed };
    this.begin(this.all.at(-1)!.name);
    this.all.at(-1)!.objects = this.objects;
    this.applied = this.all.length;
  }

  tell(step: PlanStep): void {
    if (this.all.length === 0) this.begin("prepare");
    const { before, after } = this.all.at(-1)!;
    (this.applied === this.all.length ? after : before).push(step);
  }
}
