import { describeProblem, keyName, problem, withoutToken } from "../../../config";
import {
  type Cluster,
  FatalError,
  failedStep,
  type Journal,
  type KubeCluster,
  namedOrdinal,
  type Replacement,
  type ReplacementRecord,
  templateStorage,
  writeReplacement,
} from "../../cluster";
import type { LiveWorkload } from "../../ports";
import { changeLedger, type Request, skipWarning, withEntry } from "../../requests";
import { proofStep } from "./replacement-steps";
import { removeProbe, VolumeProbe } from "./volume-probe";

/** Records the replacement on the workload, and returns the workload. */
export function recordReplacement(cluster: Cluster, record: ReplacementRecord): Promise<LiveWorkload> {
  return cluster.wait("ETCD_KUBE_ERROR", "the replacement to be recorded", async () => {
    const workload = await cluster.workload();
    if (!workload) return "there is no workload";
    await writeReplacement(cluster.ports, workload, record);
    return { done: workload };
  });
}

export function probeFor(cluster: KubeCluster, workload: LiveWorkload, { storage }: Replacement): VolumeProbe {
  return new VolumeProbe(cluster, workload, storage ?? templateStorage(workload)!);
}

/** Verifies that the member of a recorded replacement can get a new volume. If not, cancels the replacement and throws. */
export async function proveReplacement(
  cluster: KubeCluster,
  workload: LiveWorkload,
  replacement: Replacement,
  journal: Journal,
): Promise<void> {
  const step = proofStep(replacement);
  journal.begin(step);
  try {
    // A probe left by an interrupted update may have a different class or size.
    await removeProbe(cluster);
    await probeFor(cluster, workload, replacement).run(namedOrdinal(cluster.spec, replacement));
    await removeProbe(cluster);
  } catch (error) {
    throw new FatalError("ETCD_VOLUME_UNAVAILABLE", await giveUp(cluster, replacement, failedStep(error).message));
  }
  await recordReplacement(cluster, { replacing: { ...replacement, proof: undefined } });
  journal.note(step, "UpdateDatabase");
}

/** Cancels a replacement that has not touched its member yet. */
export async function dropReplacement(cluster: KubeCluster): Promise<void> {
  await removeProbe(cluster);
  await recordReplacement(cluster, {});
}

/** Returns the message for the user. */
async function giveUp(cluster: KubeCluster, replacement: Replacement, failure: string): Promise<string> {
  const { token, reason, storage = cluster.spec.storage } = replacement;
  // Record this first, or the next update would resume the replacement.
  await recordReplacement(cluster, { replacing: { ...replacement, proof: "dropped" } });
  const rule = `${withoutToken(token)} keeps its volume, because a new one did not work: ${failure}`;
  const fix = `If the members' user may not write there, correct ${keyName("pod")} in a separate update. Check the StorageClass, and that nodes and quotas allow one more volume and a small pod`;
  const request: Request = { kind: "replace", value: token };
  const ledger =
    reason === undefined && (await changeLedger(cluster, (all) => withEntry(all, { ...request, declined: rule })));
  // Ignore a failure here: the next update cleans up, and the reason above must still be reported.
  await dropReplacement(cluster).catch(failedStep);
  if (ledger) return skipWarning(request, ledger, `${rule}. ${fix}`);
  return describeProblem(problem("storage.class", storage.className, rule, `${fix}, or set it back to what it was`));
}
