import { declaredWorkloads, restartToSignIn } from "../applications";
import type { KubeCluster } from "../cluster";
import type { PlanStep } from "../plan";
import { changeLedger, readLedger } from "../requests";
import { readRestartable } from "./token-holders";

/*
 * Workloads whose tokens an update invalidates are recorded in the ledger beforehand, and removed once they have
 * restarted. If the update is killed in between, nothing in a member or a pod would tell the next update about them.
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

/** Restarts these workloads from the ledger, one at a time. */
export async function renewTokens(cluster: KubeCluster, refs: string[], done: (step: PlanStep) => void): Promise<void> {
  for (const ref of refs) {
    const [{ staleTokens }, applications] = await cluster.retry(`${ref} to be read`, () =>
      Promise.all([readLedger(cluster, undefined), readRestartable(cluster)]),
    );
    const [since, application] = [staleTokens?.[ref], applications.find((each) => each.ref === ref)];
    if (!since || !application) continue;
    await restartToSignIn(cluster, application, since);
    await forgetStaleTokens(cluster, [ref]);
    done(signInStep(ref));
  }
}
