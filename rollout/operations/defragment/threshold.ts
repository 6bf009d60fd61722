import { type EtcdSpec, quantityValue } from "../../../config";
import { bytes, FULL, type Observation } from "../../cluster";
import { type MaintenancePlan, planMaintenance } from "./plan";
import { type NamedStorage, readStorage } from "./storage";

/** Plans what `maintenance.defragmentAbove` asks for; undefined if nothing pays now. */
export async function planAbove(observation: Observation, spec: EtcdSpec): Promise<MaintenancePlan | undefined> {
  const { cluster, pods, members } = observation;
  const above = spec.maintenance?.defragmentAbove;
  if (!above || !members) return undefined;
  const all = await readStorage(cluster, pods);
  // It can wait, and must not make an update wait that renews certificates or repairs a member.
  if (all.length < cluster.spec.replicas) return undefined;
  const pays = ({ size, sizeInUse }: NamedStorage): boolean =>
    size >= quantityValue(above.minSize)! && 100 * (size - sizeInUse) > above.freePercent * size;
  const hasRoom = (each: NamedStorage): boolean =>
    (pays(each) ? each.sizeInUse : each.size) < FULL * (each.quota ?? Number.POSITIVE_INFINITY);
  const spared = all.filter((each) => !pays(each)).map(({ name }) => name);
  const plan = await planMaintenance(observation, spec, { spared, disarms: all.every(hasRoom) });
  return plan && { ...plan, notes: [...reasons(all.filter(pays), above.freePercent), ...plan.notes] };
}

function reasons(members: NamedStorage[], percent: number): string[] {
  const free = members.map(({ name, size, sizeInUse }) => `${name} ${bytes(size - sizeInUse)} of ${bytes(size)}`);
  return free.length > 0
    ? [`more than ${percent} % is free (etcd:maintenance.defragmentAbove): ${free.join(", ")}`]
    : [];
}
