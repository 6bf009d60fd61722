import { codedProblem, type EtcdSpec, memberName, recoveryClaimNames, withoutToken } from "../../config";
import { REVISION_BUMP } from "../../manifests";
import { type Cluster, Refusal } from "../cluster";
import type { LiveWorkload } from "../ports";
import type { Ledger } from "./ledger";
import { type Restore, withEarlier } from "./ledger";
import { dataRequest, type Request } from "./request";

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
    const ledger = JSON.parse(text) as Ledger;
    return { ...ledger, entries: [...ledger.entries] };
  } catch (error) {
    const rule = `the record of one-time requests in ${place} cannot be read (${(error as Error).message})`;
    const fix = "Undo the edit. If you delete it instead, a reverted commit can repeat an earlier request";
    throw new Refusal([codedProblem("ETCD_STATE_UNREADABLE", "name", spec.name, rule, fix)]);
  }
}

/** Annotations in which releases without a ledger stored the last requests and an unfinished restore. */
const RESTORED = "pulumi-etcd/restored";
const RESTORING = "pulumi-etcd/restoring";
const REPLACED = "pulumi-etcd/replaced";

interface AnnotatedRestore extends Pick<Restore, "token" | "members"> {
  phase: "begun" | "copied" | "emptied" | "written";
}

/** Merges these annotations into the ledger. */
function withAnnotations(ledger: Ledger, spec: EtcdSpec, workload: LiveWorkload | undefined): Ledger {
  const { [RESTORED]: restored, [RESTORING]: restoring, [REPLACED]: replaced } = workload?.annotations ?? {};
  const known = withEarlier(ledger, [
    ...(restored === undefined ? [] : [dataRequest(restored)]),
    ...(replaced === undefined ? [] : [{ kind: "replace", value: replaced } as const]),
  ]);
  if (restoring === undefined || ledger.restoring) return known;
  return { ...known, restoring: restoreOf(spec, JSON.parse(restoring) as AnnotatedRestore) };
}

function restoreOf(spec: EtcdSpec, { token, members, phase }: AnnotatedRestore): Restore {
  if (phase === "begun") return { token, members, phase: "stopped" };
  // The copy of the first member's data has had no test restore, so it has no image.
  const copy = { claim: recoveryClaimNames(spec)[0], revision: "0", image: "" };
  const staged = withoutToken(token) === memberName(spec, 0) ? copy : undefined;
  return { token, members, staged, phase: phase === "written" ? phase : "emptied" };
}
