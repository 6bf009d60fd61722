import { type CodedProblem, codedProblem, type EtcdSpec, keyName, terms } from "../../../config";
import { type KubeCluster, Refusal } from "../../cluster";
import { type Blank, findBlank, hasLostData, holdsOnlyMemberData, namesOf, readClaims } from "../../data";
import { anew, entryFor, type Request, readLedger, requestOf, withConfigs, withEarlier } from "../../requests";

/** A cluster without any data, and how it gets some. */
export interface Rebuild extends Blank {
  /** Whether it starts with the config's snapshot. If not, it starts empty. */
  restores: boolean;
  /** The PVCs that are proven to be empty, if it restores. The restore deletes any others after it has tested the snapshot. */
  emptied: Blank["claims"];
}

export interface RebuildRequest {
  /** Whether a cluster without any data starts empty. */
  startsEmpty?: boolean | undefined;
  /** One-time requests of earlier configs, which the cluster's own record lacks if the cluster was lost. */
  earlier?: Request[] | undefined;
  state: {
    finished: EtcdSpec;
    /** While a cluster is rebuilt: the uids of the PVCs on which its members have found no data. */
    blank?: string[] | undefined;
  };
}

/**
 * Decides what becomes of a workload that a pipeline has recreated without its data. Undefined if the cluster has data.
 * Throws `Refusal` unless the user has chosen between a snapshot and an empty cluster. `fresh`: as for `findBlank`.
 */
export async function findRebuild(
  cluster: KubeCluster,
  request: RebuildRequest,
  fresh: () => KubeCluster,
): Promise<Rebuild | undefined> {
  const { spec } = cluster;
  const { state, startsEmpty = false } = request;
  const discards = spec.backup?.restore?.discard === true;
  const evidence = { known: state.blank ?? [], givesUp: startsEmpty || discards };
  const blank = await findBlank(cluster, fresh, evidence);
  if (!blank) return startsEmpty ? keepData(cluster) : undefined;
  const stored = withEarlier(await readLedger(cluster, blank.workload), request.earlier ?? []);
  const ledger = withConfigs(stored, ["restore"], spec, state.finished);
  const asked = requestOf(spec, "restore");
  const isNew = asked !== undefined && !entryFor(ledger, asked);
  if (isNew && startsEmpty) throw new Refusal([bothProblem(asked)]);
  if (startsEmpty) return { ...blank, restores: false, emptied: [] };
  if (!isNew) throw new Refusal([choiceProblem(spec, asked && anew(asked, ledger.entries))]);
  const unproven = blank.claims.filter((claim) => !holdsOnlyMemberData(claim, blank.workload));
  if (unproven.length > 0 && !discards) throw new Refusal([otherDataProblem(unproven.map((claim) => ({ claim })))]);
  return { ...blank, restores: true, emptied: blank.claims.filter((claim) => !unproven.includes(claim)) };
}

/** `retry`: the value to write if the config names a snapshot that was restored before. */
function choiceProblem({ name }: EtcdSpec, retry: Request | undefined): CodedProblem {
  const restore = retry
    ? `The value of ${keyName("backup.restore.snapshot")} was used before: name the newest snapshot, or write ${retry.value} to restore the same one again`
    : `To restore a snapshot, name it in ${keyName("backup.restore.snapshot")}`;
  const rule = "no member has any data, as after the loss of the Kubernetes cluster or the namespace";
  return codedProblem(
    "ETCD_DATA_LOST",
    "name",
    name,
    rule,
    `${restore}. To start an empty cluster, ${terms().startEmpty}`,
  );
}

function bothProblem({ value }: Request): CodedProblem {
  const rule = "asks for a snapshot, but the update was also asked to start an empty cluster";
  const fix = `To restore the snapshot, run ${terms().update} without that option. To start an empty cluster, remove ${keyName("backup.restore")}`;
  return codedProblem("ETCD_DATA_LOST", "backup.restore.snapshot", value, rule, fix);
}

function otherDataProblem(volumes: Parameters<typeof namesOf>[0]): CodedProblem {
  const rule = `the restore deletes PersistentVolumeClaim ${namesOf(volumes).join(", ")}, where no member has found data, but nothing proves that no other files are there`;
  const fix = `If you need none, set it to true. To start an empty cluster on these volumes instead, remove ${keyName("backup.restore")} and ${terms().startEmpty}`;
  return codedProblem("ETCD_OLD_VOLUMES_FOUND", "backup.restore.discard", false, rule, fix);
}

/** A volume on which a member has run may only be unmounted, so the user must delete it. */
async function keepData(cluster: KubeCluster): Promise<undefined> {
  const { ports, spec } = cluster;
  const pods = await cluster.allPods();
  if (pods.length === 0 || !pods.every(hasLostData))
    return void ports.report.inform?.("no empty cluster is started, because members have data, or may have");
  const claims = namesOf(await readClaims(cluster)).join(" ");
  const commands = `\`kubectl -n ${spec.namespace} delete pvc ${claims} --wait=false\` and \`kubectl -n ${spec.namespace} delete pod ${pods.map(({ name }) => name).join(" ")}\``;
  const rule = "no member finds its data, but members have run on these volumes, so the data may come back";
  const fix = `If it is lost for good, run ${commands}. Then name a snapshot in ${keyName("backup.restore.snapshot")}, or ${terms().startEmpty}`;
  throw new Refusal([codedProblem("ETCD_DATA_LOST", "name", spec.name, rule, fix)]);
}
