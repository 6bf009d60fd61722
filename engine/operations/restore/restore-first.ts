import { type CodedProblem, codedProblem, keyName, MAX_REPLICAS, recoveryClaimNames } from "../../../config";
import { type Journal, type KubeCluster, Refusal } from "../../cluster";
import {
  anew,
  changeLedger,
  dataRequest,
  entryFor,
  isPastReturn,
  type Ledger,
  type Request,
  type Restore,
  requestOf,
  requestProblem,
  requestText,
  withCalledOff,
} from "../../requests";
import { deleteClaims } from "./on-kubernetes";
import { memberClaims, membersWithVolumes } from "./restore-state";
import { callOffStep } from "./restore-steps";

/**
 * The restore that a cluster without a workload starts from: an interrupted restore, or the one in the config if there is
 * no data. Throws `Refusal` if a new value would delete the volumes of an earlier cluster, or if a used one would
 * bring back an old snapshot.
 */
export async function firstRestore(cluster: KubeCluster, ledger: Ledger): Promise<Restore | undefined> {
  const { spec } = cluster;
  const request = requestOf(spec, "restore");
  const { restoring } = ledger;
  if (!request && !restoring) return undefined;
  const claims = await memberClaims(cluster, MAX_REPLICAS);
  if (isPastReturn(restoring) && claims.length > 0) return restoring;
  if (!request) return undefined;
  const isUsed = entryFor(ledger, request) !== undefined;
  if ((await membersWithVolumes(cluster)) === 0) {
    if (isUsed && restoring?.token !== request.value) throw new Refusal([usedProblem(request, ledger)]);
    return { token: request.value, members: 0 };
  }
  if (isUsed) return undefined;
  const rule = `the volumes of a previous cluster are still there (PersistentVolumeClaim ${claims.join(", ")})`;
  const fix = `Leave backup.restore out to start with their data, and restore afterwards: that saves it first. If you do not need it any more, delete it: \`kubectl -n ${spec.namespace} delete pvc ${claims.join(" ")}\``;
  throw new Refusal([codedProblem("ETCD_OLD_VOLUMES_FOUND", "backup.restore.snapshot", request.value, rule, fix)]);
}

function usedProblem(request: Request, { entries }: Ledger): CodedProblem {
  const rule = "the volumes of all members are gone, but this value was used before, so the snapshot may be an old one";
  const fix = `Name the newest snapshot. To restore the same one again, set ${requestText(anew(request, entries))}. To start without a snapshot, remove ${keyName("backup.restore")}`;
  return { code: "ETCD_DATA_LOST", ...requestProblem(request, { rule, fix }) };
}

/** Records the first restore, or cancels a restore whose workload was deleted. Returns whether there is a first restore. */
export async function recordFirstRestore(cluster: KubeCluster, ledger: Ledger, journal: Journal): Promise<boolean> {
  const restoring = await firstRestore(cluster, ledger);
  const ended = ledger.restoring;
  if (restoring) await changeLedger(cluster, (stored) => ({ ...stored, restoring }));
  else if (ended) {
    await deleteClaims(cluster, recoveryClaimNames(cluster.spec));
    await changeLedger(cluster, (stored) => ({ ...withCalledOff(stored, dataRequest(ended.token)), restoring }));
    journal.note(callOffStep(ended), "UpdateDatabase");
  }
  return restoring !== undefined;
}
