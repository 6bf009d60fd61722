import { type CodedProblem, codedProblem, keyName, quantityValue } from "../../config";
import { bytes, CALL_DEADLINE_MS, type Observation } from "../cluster";
import { tolerate } from "../ports";

/**
 * Reports a problem if the data would not fit on a new volume of this size. Somebody may have expanded the current ones
 * by hand.
 */
export async function volumeSizeProblem(
  { cluster, pods }: Observation,
  size: string,
): Promise<CodedProblem | undefined> {
  // Fall back to the status, which also has the size and does not need the metrics port.
  const database =
    (await cluster
      .askAny(pods, (address) => cluster.ports.etcd.storage(address, CALL_DEADLINE_MS))
      .catch(tolerate("no-answer"))) ??
    (await cluster.askAny(pods, (address) => cluster.ports.etcd.status(address, CALL_DEADLINE_MS)));
  if (database.size === undefined || database.size < quantityValue(size)!) return undefined;
  const rule = `a new volume of ${size} is too small for the database, which has ${bytes(database.size)}`;
  return codedProblem(
    "ETCD_VOLUME_UNAVAILABLE",
    "storage.size",
    size,
    rule,
    `Raise ${keyName("storage.size")} to ${bytes(2 * database.size)} or more`,
  );
}
