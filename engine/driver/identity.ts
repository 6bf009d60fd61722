import { type EtcdSpec, same } from "../../config";
import { OWNER, objectsOf } from "../../manifests";
import {
  assertOwner,
  assertOwnNamespace,
  assertPermissions,
  claimCluster,
  type ExistingObjects,
  findExisting,
  keepForeignFields,
  otherOwners,
  type RecordedObjects,
  reclaimFields,
  sharedManagers,
  shareFields,
} from "../checks";
import { Cluster, early } from "../cluster";
import { deleteUnusedBackupClaim, deployedBackupSize } from "../data";
import { clearLeftPlace, keptQuota } from "../operations/create";
import type { KubePorts, LiveWorkload } from "../ports";
import { deployedVersion } from "../restarts";
import { checkAtStart, type Reach } from "../update";
import type { DriverPorts } from "./access";
import { assertUnmoved, type Corrections, findCorrections, type Place, seededLine, workloadName } from "./corrections";

/* The start of an update on Kubernetes, before the driver writes any object. */

export { ForeignOwner, isOurs } from "../checks";
export { workloadName };

/** What the driver stores from one update to the next. */
export interface Facts extends Corrections {
  /** Where the cluster runs. */
  place?: Place;
  /** Whether this update adopts the cluster. */
  adopts?: boolean;
  /** The objects that the driver must import, or has imported. */
  existing?: ExistingObjects | undefined;
  /** Whether another tool has ever owned fields that updates change. */
  contested?: boolean;
  /** Whether this update reclaims fields from another field manager. */
  reclaims?: boolean;
  /** Whether the workload's field managers must be rearranged before the next write. This alone triggers no update. */
  shares?: boolean;
  /**
   * The etcd version to use if the config has none: the stored one, that of a running cluster, or the package's. It is
   * kept while `version` is set, so that a revert returns to it.
   */
  defaultVersion?: string | undefined;
  /** The default for `settings.quota`. Absent if that is etcd's own. */
  defaultQuota?: string | undefined;
  /** The default for `backup.volume.size`: the stored one, that of an existing PVC, or the one for a new volume. */
  backupSize?: string | undefined;
  reach?: Reach | undefined;
}

interface Claim extends Pick<Facts, "defaultVersion" | "backupSize"> {
  place: Place;
  /** Absent if a preview does not know it. */
  spec: EtcdSpec | undefined;
  owner: string;
  adopt?: string | undefined;
  createNamespace?: boolean | undefined;
  /** Whether the driver's state lacks the cluster. */
  isNew: boolean;
  isPreview: boolean | undefined;
  recorded?: RecordedObjects | undefined;
}

/** Throws if the cluster belongs to somebody else, or if no object may be written. `server`: the API server's address. */
export async function check(ports: DriverPorts & { server?: string }, last: Facts, claim: Claim): Promise<Facts> {
  const { place, spec, owner, isNew, isPreview, recorded, defaultVersion, backupSize } = claim;
  const named = new Cluster(ports, place as EtcdSpec);
  const cluster = spec && new Cluster(ports, spec);
  // The reads below would fail without the permissions, with a worse message.
  if (cluster && !isPreview) await assertPermissions(cluster);
  if (claim.createNamespace && isNew) await assertOwnNamespace(ports, place);
  const live = early(named.workload());
  const checks = [
    early(checkAtStart("name known", { cluster: named, isNew })),
    cluster && early(checkAtStart("before any write", { cluster, isNew, reach: last.reach })),
  ];
  const found = spec && early(findExisting(ports, objectsOf(spec), { recorded, before: last.existing, isNew }));
  const corrected = early(findCorrections(ports, last, spec, { owner, recorded }));
  const step = await claimCluster(ports, place, claim, live);
  if (step !== undefined && isPreview) ports.report.plan([step]);
  const isUnrecorded = recorded?.names.includes(workloadName(place)) === false;
  if (isUnrecorded) assertOwner(place, claim, await live);
  for (const each of checks) await each;
  const existing = found ? await found : last.existing;
  // This cannot wait for `apply`: a driver may write objects although these facts have not changed.
  if (spec && isPreview === false) await keepForeignFields(ports, objectsOf(spec), recorded);
  const adopts = step !== undefined;
  const isOpen = (key: "defaultVersion" | "backupSize"): boolean =>
    claim[key] !== undefined && (last[key] === undefined || adopts);
  const [corrections, version, size, defaultQuota] = await Promise.all([
    corrected,
    isOpen("defaultVersion") ? deployedVersion(ports, place) : undefined,
    isOpen("backupSize") ? deployedBackupSize(ports, place) : undefined,
    cluster && keptQuota(cluster, isNew || adopts || isUnrecorded ? undefined : { quota: last.defaultQuota }),
  ]);
  if (last.place && !corrections.formerService) await assertUnmoved(ports, last.place, claim);
  if (corrections.seeded && isPreview) ports.report.plan([seededLine(last.place!)]);
  // After a refused first install, the state has an owner, but has never had a workload.
  if (!(await live) && !isNew && !isUnrecorded && same(last.place ?? place, place) && ports.server)
    ports.report.warn(
      `${workloadName(place)} does not exist at ${ports.server}. If it should, is this the right context?`,
    );
  // Pulumi may ignore the StorageClass of a PVC that it imported, and would then not recreate the PVC.
  const isImported = Object.keys(existing ?? {}).some((key) => key.startsWith("PersistentVolumeClaim"));
  return {
    ...corrections,
    ...(isImported && { remakesBackupClaim: undefined }),
    ...fieldOwners(ports, await live, claim),
    adopts,
    existing,
    defaultVersion: version ?? defaultVersion,
    ...(cluster && { defaultQuota }),
    backupSize: size ?? backupSize,
    reach: spec ? { service: spec.service, networkPolicy: spec.networkPolicy } : last.reach,
  };
}

/** Does what `check` has found. `moved`: for `seeded`, the specs at the old and the new place, and the update's claim. */
export async function apply(
  ports: KubePorts,
  { place, remakesBackupClaim, reclaims, shares }: Facts,
  moved: { from: EtcdSpec; to: EtcdSpec; owner: string; holder: string } | undefined,
): Promise<void> {
  if (moved) await clearLeftPlace(ports, moved.from, moved.to, moved);
  if (remakesBackupClaim) await deleteUnusedBackupClaim(ports, place!);
  if (reclaims) await reclaimFields(ports, place!);
  // The driver may write the workload in an update without a second half, for example after the stack is renamed.
  if (shares) await shareFields(ports, place!);
}

function fieldOwners(ports: DriverPorts, workload: LiveWorkload | undefined, { place, spec, isPreview }: Claim): Facts {
  // Later checks refuse a workload without an owner.
  if (workload?.annotations[OWNER] === undefined) return {};
  const { copiedBy, isEdited } = otherOwners(workload.object, spec);
  const reclaims = copiedBy.length > 0;
  if (reclaims && isPreview)
    ports.report.plan([`reclaim the fields of ${workloadName(place)} from ${copiedBy.join(", ")}`]);
  const shares = sharedManagers(workload.object) && { shares: true };
  return { ...((reclaims || isEdited) && { contested: true, reclaims }), ...shares };
}
