import { type EtcdSpec, keyName, terms } from "../../../config";
import { declaredWorkloads } from "../../applications";
import { Journal, type KubeCluster } from "../../cluster";
import { forgetStaleTokens, noteStaleTokens, readStaleTokens, renewTokens, signInStep } from "../../users";
import type { Findings } from "../findings";

/** The plan for a new cluster knows nothing of the clients that are waiting for this one. */
export function withWaitingClients(found: Findings, spec: EtcdSpec): Findings {
  const { steps, warnings = [] } = found;
  const isOtherCa = steps.some(({ kind }) => kind === "drop-ca");
  const stale = `the CA changes. Restart the clients that have loaded the old one, unless ${keyName("tls.clients")}[].restart lists them, and give clients outside the cluster ${terms().caBundle} and new certificates`;
  return {
    ...found,
    isRebuild: true,
    outage: "clients cannot connect until the first member serves",
    steps: [...steps, ...listed(spec).map(signInStep)],
    warnings: isOtherCa ? [...warnings, stale] : warnings,
  };
}

/** The listed workloads have started with the lost cluster's trust bundle. The ledger remembers that after a kill. */
export function noteWaitingClients(cluster: KubeCluster): Promise<void> {
  return noteStaleTokens(cluster, listed(cluster.spec));
}

export async function restartWaitingClients(cluster: KubeCluster): Promise<void> {
  const { ports, spec } = cluster;
  const journal = new Journal(ports, spec);
  const present = await cluster.retry("the applications to be read", () => readStaleTokens(cluster));
  await renewTokens(cluster, present, (step) => journal.note(step, "UpdateDatabase"));
  const absent = listed(spec).filter((ref) => !present.includes(ref));
  await forgetStaleTokens(cluster, absent);
}

function listed(spec: EtcdSpec): string[] {
  return [...new Set(declaredWorkloads(spec).map(({ ref }) => ref))];
}
