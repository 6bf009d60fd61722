import { type EtcdSpec, keyName, quantityValue } from "../../../config";
import type { Update } from "../../action";
import { bytes, type Observation } from "../../cluster";
import { NO_SPACE } from "../../members";
import { tolerate } from "../../ports";
import { raisesQuota } from "../../restarts";
import { whyNoDiskSpace } from "./disk-space";
import { type MaintenancePlan, planMaintenance } from "./plan";
import { fits, type NamedStorage, readStorage } from "./storage";

/** The result of checking the members' databases against `maintenance.defragmentAbove`. */
interface Survey {
  all: NamedStorage[];
  /** The members to defragment. */
  chosen: NamedStorage[];
  notes: string[];
  /** One warning for each member that is skipped for lack of disk space. */
  warnings: string[];
}

/** Plans `maintenance.defragmentAbove`; undefined if no member is worth defragmenting, or if `planAttempt` does it. */
export async function planAbove(update: Update): Promise<MaintenancePlan | undefined> {
  if (!keepsData(update) || (await planAttempt(update))) return undefined;
  const { observation } = await update.look();
  const { spec } = update.request;
  const found = await survey(observation, spec);
  if (!found) return undefined;
  const { all, chosen, notes } = found;
  const disarms = all.every((each) => fits(chosen.includes(each) ? each.sizeInUse : each.size, each));
  const plan = await planMaintenance(observation, spec, { spared: sparedOf(found), disarms });
  return plan && { ...plan, notes: [...notes, ...plan.notes] };
}

/**
 * Plans to end NOSPACE although a member reports that its data does not fit. etcd counts the pages that a compaction has
 * freed last as in use until its next commit, and under the alarm there may be none. Only a defragmentation shows the true
 * size.
 */
export async function planAttempt(update: Update): Promise<MaintenancePlan | undefined> {
  const { observation } = await update.look();
  const { spec } = update.request;
  if (!observation.alarms?.includes(NO_SPACE) || !keepsData(update) || raisesQuota(spec, update.previous))
    return undefined;
  const found = await survey(observation, spec, true);
  const full = found?.all.find((each) => !fits(each.sizeInUse, each));
  if (!found || !full || found.warnings.length > 0) return undefined;
  const plan = await planMaintenance(observation, spec, { spared: sparedOf(found), disarms: true, isAttempt: true });
  const note = `${full.name} reports ${bytes(full.sizeInUse)} of its quota of ${bytes(full.quota!)} in use, which may include space that a compaction has freed. If a database is still full after its defragmentation, the update fails with ETCD_DATABASE_FULL, and leaves the other members alone`;
  return plan && { ...plan, notes: [...plan.notes, note] };
}

/** A preview cannot know the database sizes of members whose data this update replaces. */
function keepsData({ review, previous }: Update): boolean {
  return previous !== undefined && Object.keys(review.due).length === 0;
}

function sparedOf({ all, chosen }: Survey): string[] {
  return all.filter((each) => !chosen.includes(each)).map(({ name }) => name);
}

/** Warns about the members that `maintenance.defragmentAbove` skips, because defragmenting would fill their disks. */
export async function shortageWarnings(observation: Observation, spec: EtcdSpec): Promise<string[]> {
  return (await survey(observation, spec, true))?.warnings ?? [];
}

/** `isAttempt`: whether to choose the full members whatever they report to be in use. */
async function survey(observation: Observation, spec: EtcdSpec, isAttempt = false): Promise<Survey | undefined> {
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
    (isAttempt || all.every((each) => fits(each.sizeInUse, each))) &&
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

function reasons(members: NamedStorage[], percent: number): string[] {
  const free = members.map(({ name, size, sizeInUse }) => `${name} ${bytes(size - sizeInUse)} of ${bytes(size)}`);
  return free.length > 0
    ? [`more than ${percent} % is free (${keyName("maintenance.defragmentAbove")}): ${free.join(", ")}`]
    : [];
}
