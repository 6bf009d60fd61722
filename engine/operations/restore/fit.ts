import { describeProblem, problem, quantityValue, quotaOf } from "../../../config";
import { bytes, CALL_DEADLINE_MS, type Cluster, FatalError, FULL, timeFor, untilAnswered } from "../../cluster";
import type { MemberStorage } from "../../ports";
import type { Trial } from "./target";

/**
 * Prepares the data of a test restore for the spec's members: shrinks it to fit, and disarms the alarms stored in it.
 * Returns those alarms.
 */
export async function makeFit(cluster: Cluster, trial: Trial): Promise<string[]> {
  const { ports, spec } = cluster;
  const { address } = trial;
  const alarms = await cluster.retry("the alarms in the data", () => ports.etcd.alarms(address, CALL_DEADLINE_MS));
  for (const alarm of alarms)
    await cluster.retry(`the ${alarm} alarm to clear`, () => ports.etcd.disarm(address, alarm, CALL_DEADLINE_MS));
  const [quota, volume] = [quotaOf(spec), quantityValue(spec.storage.size) || Number.POSITIVE_INFINITY];
  const limit = FULL * Math.min(quota, volume);
  const found = await storageOf(cluster, trial);
  if (found.size <= limit) return alarms;
  const size = await shrink(cluster, trial, found.size);
  if (size <= limit) return alarms;
  const [key, value] = quota <= volume ? ["settings.quota", spec.settings?.quota] : ["storage.size", spec.storage.size];
  const rule = `allows ${bytes(limit / FULL)}, and the data needs ${bytes(size)} even without its history`;
  throw new FatalError(
    "ETCD_DATABASE_FULL",
    describeProblem(problem(key, value, rule, `Raise it to ${bytes(2 * size)} or more`)),
  );
}

/** Compacts and defragments the data, since a restore drops the history anyway. Returns the new size. */
async function shrink(cluster: Cluster, trial: Trial, size: number): Promise<number> {
  const { etcd } = cluster.ports;
  const deadlineMs = Math.max(cluster.spec.rollout.stepTimeoutSeconds * 1000, timeFor(size));
  await cluster.retry("the data to be defragmented", async () => {
    await untilAnswered(cluster, etcd.compact(trial.address, trial.revision, deadlineMs));
    await untilAnswered(cluster, etcd.defragment(trial.address, deadlineMs));
  });
  return (await storageOf(cluster, trial)).size;
}

function storageOf(cluster: Cluster, { address }: Trial): Promise<MemberStorage> {
  return cluster.retry("the size of the data", () => cluster.ports.etcd.storage(address, CALL_DEADLINE_MS));
}
