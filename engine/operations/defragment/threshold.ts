import { type EtcdSpec, keyName, quantityValue } from "../../../config";
import { bytes, FULL, type Observation } from "../../cluster";
import { NO_SPACE } from "../../members";
import { tolerate } from "../../ports";
import { whyNoDiskSpace } from "./disk-space";
import { type MaintenancePlan, planMaintenance } from "./plan";
import { type NamedStorage, readStorage } from "./storage";

/** The result of checking the members' databases against `maintenance.defragmentAbove`. */
interface Survey {
  all: NamedStorage[];
  /** The members to defragment. */
  chosen: NamedStorage[];
  notes: string[];
  /** One warning for each member that is skipped for lack of disk space. */
  warnings: string[];
}

/** Plans `maintenance.defragmentAbove`; undefined if no member is worth defragmenting. */
export async function planAbove(observation: Observation, spec: EtcdSpec): Promise<MaintenancePlan | undefined> {
  const found = await survey(observation, spec);
  if (!found) return undefined;
  const { all, chosen, notes } = found;
  const spared = all.filter((each) => !chosen.includes(each)).map(({ name }) => name);
  const disarms = all.every((each) => fits(chosen.includes(each) ? each.sizeInUse : each.size, each));
  const plan = await planMaintenance(observation, spec, { spared, disarms });
  return plan && { ...plan, notes: [...notes, ...plan.notes] };
}

/** Warns about the members that `maintenance.defragmentAbove` skips, because defragmenting would fill their disks. */
export async function shortageWarnings(observation: Observation, spec: EtcdSpec): Promise<string[]> {
  return (await survey(observation, spec))?.warnings ?? [];
}

async function survey(observation: Observation, spec: EtcdSpec): Promise<Survey | undefined> {
  const { cluster, pods, members } = observation;
  const above = spec.maintenance?.defragmentAbove;
  if (!above || !members) return undefined;
  const all = await readStorage(cluster, pods);
  // Defragmentation can wait, and must not hold up an update that renews certificates or repairs a member.
  if (all.length < cluster.spec.replicas) return undefined;
  const isLoose = ({ size, sizeInUse }: NamedStorage): boolean =>
    size >= quantityValue(above.minSize)! && 100 * (size - sizeInUse) > above.freePercent * size;
  // Any amount of free space is worth reclaiming if it lets clients write again.
  const endsAlarm =
    all.some((each) => !fits(each.size, each)) &&
    all.every((each) => fits(each.sizeInUse, each)) &&
    (await cluster.alarms(pods).catch(tolerate("no-answer")))?.includes(NO_SPACE) === true;
  const paying = all.filter((each) => isLoose(each) || (endsAlarm && !fits(each.size, each)));
  const lacks = await Promise.all(paying.map((each) => shortageWarning(observation, spec, each)));
  const chosen = paying.filter((_, index) => lacks[index] === undefined);
  const warnings = lacks.filter((each) => each !== undefined);
  return { all, chosen, notes: reasons(chosen.filter(isLoose), above.freePercent), warnings };
}

async function shortageWarning(
  { cluster, pods }: Observation,
  spec: EtcdSpec,
  storage: NamedStorage,
): Promise<string | undefined> {
  // Volumes grow before any defragmentation.
  const why = await whyNoDiskSpace(
    cluster,
    pods.find(({ name }) => name === storage.name)!,
    storage,
    spec.storage.size,
  );
  return why && `${keyName("maintenance.defragmentAbove")} skips ${storage.name}: ${why}`;
}

function fits(size: number, { quota = Number.POSITIVE_INFINITY }: NamedStorage): boolean {
  return size < FULL * quota;
}

function reasons(members: NamedStorage[], percent: number): string[] {
  const free = members.map(({ name, size, sizeInUse }) => `${name} ${bytes(size - sizeInUse)} of ${bytes(size)}`);
  return free.length > 0
    ? [`more than ${percent} % is free (${keyName("maintenance.defragmentAbove")}): ${free.join(", ")}`]
    : [];
}
