import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Invariants } from "./invariants";

/** How a schedule ended: in the asked state, each of them, but over different ways. */
export type Ending = "at once" | "run again" | "resumed after a kill" | "reverted after a kill";

/** A cluster that has lived through a schedule, on Kubernetes or on hosts. */
interface Lived {
  invariants: Pick<Invariants, "checks" | "evictions">;
  faults: { counts: Partial<Record<string, number>> };
  failures: string[];
  updates: number;
}

/** Counts, and leaves the counts where `make simulate` finds them. */
export class Tally {
  private readonly counts = { schedules: 0, updates: 0, checks: 0, evictions: 0, refusals: 0, kills: 0, faults: 0 };

  constructor(private readonly file: string) {}

  add({ invariants, faults, failures, updates }: Lived): void {
    const { counts } = this;
    counts.schedules += 1;
    counts.updates += updates;
    counts.checks += invariants.checks;
    counts.evictions += invariants.evictions.length;
    counts.refusals += failures.filter((failure) => failure.startsWith("Refusal")).length;
    counts.kills += failures.filter((failure) => failure === "killed").length;
    for (const times of Object.values(faults.counts)) counts.faults += times ?? 0;
  }

  write(): void {
    const folder = process.env.ROLLOUT_TALLY;
    if (!folder) return;
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, `${this.file}.json`), JSON.stringify(this.counts));
  }
}
