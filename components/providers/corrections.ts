import { type EtcdSpec, headlessServiceName } from "../../config";
import { fullName } from "../../manifests";
import { Cluster, isUnformed, type KubePorts, mustRemakeBackupClaim, ownBackupVolume, tolerate } from "../../rollout";

/** What the first resource finds of the corrections that Pulumi makes before the members' turn. */
export interface Corrections {
  /** The headless Service of a cluster that has never formed, if that gets another name or namespace. By `fullName`. */
  formerService?: string | undefined;
  /** Whether the claim for snapshots has never had a volume, and gets another StorageClass. */
  remakesBackupClaim?: true | undefined;
  /** That class in the config. The claim is read only if it changes. */
  backupClass?: string | undefined;
}

interface Before extends Corrections {
  place?: Pick<EtcdSpec, "name" | "namespace" | "workload">;
}

/** `spec`: undefined if a preview does not know it. */
export async function findCorrections(
  ports: KubePorts,
  { place, backupClass: former }: Before,
  spec: EtcdSpec | undefined,
): Promise<Corrections> {
  if (!spec) return { backupClass: former };
  const volume = ownBackupVolume(spec);
  const backupClass = volume && (volume.class ?? "(default)");
  if (place && (place.name !== spec.name || place.namespace !== spec.namespace)) {
    const left = { ...spec, ...place };
    const metadata = { name: headlessServiceName(left), namespace: left.namespace };
    const isLeft = await isUnformed(new Cluster(ports, left));
    return { backupClass, ...(isLeft && { formerService: fullName({ kind: "Service", metadata }) }) };
  }
  if (!place || backupClass === former) return { backupClass };
  const remakes = await mustRemakeBackupClaim(new Cluster(ports, spec)).catch(tolerate("forbidden"));
  return { backupClass, ...(remakes && { remakesBackupClaim: true }) };
}
