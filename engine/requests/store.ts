import { assertReadable, CodedError, codedProblem, type EtcdSpec, FORMAT } from "../../config";
import { REVISION_BUMP } from "../../manifests";
import { type Cluster, Refusal } from "../cluster";
import type { LiveWorkload } from "../ports";
import { annotatedLedger } from "../upgrade";
import { type Ledger, withEarlier } from "./ledger";
import { dataRequest, type Request } from "./request";

export async function readLedger(
  cluster: Cluster,
  workload: LiveWorkload | undefined | Promise<LiveWorkload | undefined>,
): Promise<Ledger> {
  const [stored, live] = await Promise.all([load(cluster), workload]);
  return withAnnotations(stored, cluster.spec, live);
}

/** Writes only if something changes: a cluster that never had a request has no ledger. */
export function changeLedger(cluster: Cluster, change: (ledger: Ledger) => Ledger): Promise<Ledger> {
  return cluster.retry("the record of one-time requests to be written", async () => {
    const [stored, workload] = await Promise.all([load(cluster), cluster.workload()]);
    const changed = change(withAnnotations(stored, cluster.spec, workload));
    const text = JSON.stringify({ format: FORMAT, ...changed }, undefined, 2);
    if (JSON.stringify(changed) !== JSON.stringify(stored))
      await cluster.platform.ledger.write(cluster.spec, text, changed.inUse);
    return changed;
  });
}

/**
 * Records the requests of earlier configs as used, in a cluster that has lost its ledger. Each restore among them has
 * raised the revision, and the next one must not go below that.
 */
export async function rememberRequests(cluster: Cluster, requests: Request[]): Promise<void> {
  if (requests.length === 0) return;
  const revision = String(BigInt(requests.filter(({ kind }) => kind !== "replace").length) * REVISION_BUMP);
  await changeLedger(cluster, (ledger) => ({ revision, ...withEarlier(ledger, requests) }));
}

async function load({ platform, spec }: Cluster): Promise<Ledger> {
  const { text, place } = await platform.ledger.read(spec);
  if (text === undefined) return { entries: [] };
  try {
    const { format, ...ledger } = JSON.parse(text) as Ledger & { format?: unknown };
    assertReadable(format, place);
    return { ...ledger, entries: [...ledger.entries] };
  } catch (error) {
    if (error instanceof CodedError) throw error;
    const rule = `the record of one-time requests in ${place} cannot be read (${(error as Error).message})`;
    const fix = "Undo the edit. If you delete it instead, a reverted commit can repeat an earlier request";
    throw new Refusal([codedProblem("ETCD_STATE_UNREADABLE", "name", spec.name, rule, fix)]);
  }
}

function withAnnotations(ledger: Ledger, spec: EtcdSpec, workload: LiveWorkload | undefined): Ledger {
  const { restored, replaced, restoring } = annotatedLedger(spec, workload?.annotations);
  const known = withEarlier(ledger, [
    ...(restored === undefined ? [] : [dataRequest(restored)]),
    ...(replaced === undefined ? [] : [{ kind: "replace", value: replaced } as const]),
  ]);
  return restoring && !ledger.restoring ? { ...known, restoring } : known;
}
