import { type EtcdSpec, withoutToken } from "../../../../config";
import type { World } from "../world";

/** How an update has ended, as its user sees it. */
export interface Run {
  /** Absent: it has succeeded. */
  error?: string;
  warnings: string[];
  notes: string[];
  planned: string[];
  recorded: string[];
}

/** A destructive value never runs twice, and never fires after an update has passed over it. It reads no ledger. */
export class RequestJudge {
  /** Values that have had their effect, or their turn. */
  private readonly spent = new Set<string>();
  /** The value for which the present data was written. It is spent when clients use that data. */
  private written: string | undefined;
  /** Whether members were stopped for a restore, and no update has succeeded since. */
  private isUnfinished = false;

  constructor(
    private readonly world: World,
    private readonly fail: (what: string) => void,
  ) {}

  async watch(spec: EtcdSpec, update: () => Promise<Run>): Promise<Run> {
    const { data, raft } = this.world;
    const { restore } = spec.backup ?? {};
    const source = restore?.snapshot ?? spec.rollout.recover;
    // Who adds `discard` to a declined restore asks anew.
    const asked = restore?.discard ? `${source} with discard` : source;
    if (this.written !== undefined && raft.committed > 0) this.spent.add(this.written);
    const isOpen = source !== undefined && !this.spent.has(`ran ${source}`) && !this.spent.has(asked!);
    const [era, voters, replicas] = [data.era, raft.voters, this.world.replicas];
    const served = raft.hasQuorum();
    const run = await update();
    if (data.era !== era || (replicas > 0 && this.world.replicas === 0)) {
      if (!isOpen && (served || !this.isUnfinished))
        this.fail(`the data is replaced although no new value asks for it (${source ?? "none"})`);
      this.isUnfinished = true;
    }
    if (data.era !== era)
      this.written = source && data.base.origin?.endsWith(withoutToken(source)) ? `ran ${source}` : undefined;
    else
      for (const { name, ordinal } of voters.filter((each) => !raft.members.includes(each)))
        if (ordinal < spec.replicas) this.replaced(name, spec.rollout.replace);
    if (run.error === undefined) this.isUnfinished = false;
    if (asked !== undefined && isOver(run, restore ? "snapshot" : "recover")) this.spent.add(asked);
    if (isOver(run, "replace")) this.spent.add(`replace ${spec.rollout.replace}`);
    return run;
  }

  private replaced(member: string, value = "none"): void {
    if (withoutToken(value) !== member || this.spent.has(`replace ${value}`))
      this.fail(`${member} is replaced although no new value asks for it (${value})`);
    this.spent.add(`replace ${value}`);
  }
}

function isOver({ error }: Run, key: string): boolean {
  return error === undefined || new RegExp(`${key} = .*No later update acts on this value`).test(error);
}
