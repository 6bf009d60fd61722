import { dataSource, keyName, terms } from "../../../config";
import { type Observation, Refusal } from "../../cluster";
import { hasLostData } from "../../data";
import { dataRequest, entryFor, type Ledger, type Request, readLedger, requestProblem, unused } from "../../requests";

/** So many members have lost their data that none of them can be replaced. */
interface LostQuorum {
  /** Their names, joined for a message. */
  lost: string;
  /** The usable values of `rollout.recover`, joined for a message; empty if no member has data. */
  values: string;
}

function lostQuorum({ cluster: { spec }, pods, members }: Observation, { entries }: Ledger): LostQuorum | undefined {
  const lost = pods.filter(hasLostData).map(({ name }) => name);
  if (members || lost.length === 0 || 2 * lost.length < spec.replicas) return undefined;
  const left = pods.filter(({ name }) => !lost.includes(name));
  return {
    lost: lost.join(", "),
    values: left.map(({ name }) => unused({ kind: "recover", value: name }, entries).value).join(" or "),
  };
}

export async function lostDataCause(observation: Observation): Promise<string | undefined> {
  const { cluster, workload } = observation;
  const ledger = await readLedger(cluster, workload);
  const found = lostQuorum(observation, ledger);
  if (!found) return undefined;
  const cause = `The data of ${found.lost} is gone`;
  const source = dataSource(cluster.spec);
  if (ledger.restoring || (source !== undefined && !entryFor(ledger, dataRequest(source)))) return cause;
  const { startEmpty } = terms();
  const withoutData = `restore a snapshot${startEmpty ? `, or ${startEmpty}` : ""}`;
  const first = cluster.spec.backup?.restore ? `remove ${keyName("backup.restore")}, whose data is older, and ` : "";
  const fix = found.values ? `${first}name ${found.values} in ${keyName("rollout.recover")}` : withoutData;
  return `${cause}. If no volume comes back, ${fix}: see ${cluster.platform.words.lostMajority}`;
}

/** Refuses instead of warning, because the update would otherwise wait for minutes for members that cannot start. */
export function refuseUsedRecovery(observation: Observation, request: Request, ledger: Ledger): void {
  const found = lostQuorum(observation, ledger);
  if (!found) return;
  const rule = `the cluster has no quorum, because the data of ${found.lost} is gone, but this value was used or declined before, and each value works only once`;
  const advice = found.values ? `Write ${found.values} instead` : "Leave it out, and restore a snapshot";
  const { volume, lostMajority } = observation.cluster.platform.words;
  throw new Refusal([
    {
      code: "ETCD_REQUEST_DECLINED",
      ...requestProblem(request, { rule, fix: `${advice}, if no ${volume} comes back: see ${lostMajority}` }),
    },
  ]);
}
