import { codedProblem } from "../../config";
import { type Cluster, Refusal } from "../cluster";
import type { LiveWorkload } from "../ports";
import { withAnnotations } from "./annotations";
import type { Ledger } from "./ledger";

export async function readLedger(cluster: Cluster, workload: LiveWorkload | undefined): Promise<Ledger> {
  return withAnnotations(await load(cluster), cluster.spec, workload);
}

/** Writes only if something changes: a cluster that never had a request has no ledger. */
export function changeLedger(cluster: Cluster, change: (ledger: Ledger) => Ledger): Promise<Ledger> {
  return cluster.retry("the record of one-time requests to be written", async () => {
    const stored = await load(cluster);
    const changed = change(withAnnotations(stored, cluster.spec, await cluster.workload()));
    if (JSON.stringify(changed) !== JSON.stringify(stored))
      await cluster.platform.ledger.write(cluster.spec, JSON.stringify(changed, undefined, 2), changed.inUse);
    return changed;
  });
}

async function load({ platform, spec }: Cluster): Promise<Ledger> {
  const { text, place } = await platform.ledger.read(spec);
  if (text === undefined) return { entries: [] };
  try {
    const ledger = JSON.parse(text) as Ledger;
    return { ...ledger, entries: [...ledger.entries] };
  } catch (error) {
    const rule = `the record of one-time requests in ${place} cannot be read (${(error as Error).message})`;
    const fix = "Undo the edit. If you delete it instead, a reverted commit can repeat an earlier request";
    throw new Refusal([codedProblem("ETCD_STATE_UNREADABLE", "name", spec.name, rule, fix)]);
  }
}
