import {
  type Application,
  declaredWorkloads,
  hasNewPassword,
  hasNewTokens,
  restartToSignIn,
  signInStamp,
} from "../applications";
import type { KubeCluster } from "../cluster";
import type { PlanStep } from "../plan";
import { changeLedger, readLedger } from "../requests";
import { readRestartable } from "./token-holders";

/*
 * Workloads whose tokens an update invalidates are recorded in the ledger beforehand, and removed once their pods show
 * the restart. If the update is killed in between, nothing in a member or a pod would tell the next update about them.
 */

export function signInStep(application: string): PlanStep {
  return { kind: "restart-application", application };
}

/** The workloads with stale tokens that an update can restart now. */
export async function readStaleTokens(cluster: KubeCluster): Promise<string[]> {
  if (declaredWorkloads(cluster.spec).length === 0) return [];
  const { staleTokens } = await readLedger(cluster, undefined);
  return staleTokens ? (await readRestartable(cluster)).map(({ ref }) => ref).filter((ref) => staleTokens[ref]) : [];
}

export async function noteStaleTokens(cluster: KubeCluster, refs: string[] = []): Promise<void> {
  if (refs.length === 0) return;
  const since = new Date(cluster.ports.clock.now()).toISOString();
  const added = Object.fromEntries(refs.map((ref) => [ref, since]));
  await changeLedger(cluster, (ledger) => ({ ...ledger, staleTokens: { ...ledger.staleTokens, ...added } }));
}

export async function forgetStaleTokens(cluster: KubeCluster, refs: string[]): Promise<void> {
  if (refs.length === 0) return;
  await changeLedger(cluster, (ledger) => {
    const left = Object.entries(ledger.staleTokens ?? {}).filter(([ref]) => !refs.includes(ref));
    return { ...ledger, staleTokens: left.length > 0 ? Object.fromEntries(left) : undefined };
  });
}

/** The annotation with which another restart of a workload also counts as the one that the ledger asks for. */
export async function readSignInStamp(cluster: KubeCluster, ref: string): Promise<Record<string, string>> {
  const stale = await readStale(cluster, ref);
  return stale ? signInStamp(cluster.spec, stale.since) : {};
}

/**
 * Removes those of these workloads from the ledger that have restarted, and returns the others. For those in
 * `byPassword`, a restart for a new password counts.
 */
export async function forgetRenewed(cluster: KubeCluster, refs: string[], byPassword: string[]): Promise<string[]> {
  const found = await Promise.all(refs.map((ref) => readStale(cluster, ref)));
  const renewed = refs.filter((ref, index) => {
    const [stale, isRenewed] = [found[index], byPassword.includes(ref) ? hasNewPassword : hasNewTokens];
    return stale && isRenewed(cluster.spec, stale.application, stale.since);
  });
  await forgetStaleTokens(cluster, renewed);
  return refs.filter((ref) => !renewed.includes(ref));
}

/** Restarts these workloads from the ledger, one at a time. */
export async function renewTokens(cluster: KubeCluster, refs: string[], done: (step: PlanStep) => void): Promise<void> {
  for (const ref of refs) {
    const stale = await readStale(cluster, ref);
    if (!stale || !(await restartToSignIn(cluster, stale.application, stale.since))) continue;
    await forgetStaleTokens(cluster, [ref]);
    done(signInStep(ref));
  }
}

interface Stale {
  application: Application;
  since: string;
}

/** Undefined if the workload is not in the ledger, or cannot be restarted now. */
async function readStale(cluster: KubeCluster, ref: string): Promise<Stale | undefined> {
  const [{ staleTokens }, applications] = await cluster.retry(`${ref} to be read`, () =>
    Promise.all([readLedger(cluster, undefined), readRestartable(cluster)]),
  );
  const [since, application] = [staleTokens?.[ref], applications.find((each) => each.ref === ref)];
  return since && application ? { application, since } : undefined;
}
