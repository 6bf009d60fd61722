import { type EtcdSpec, headlessServiceName } from "../../config";
import { fullName } from "../../manifests";
import { Cluster, isUnformed, type KubePorts, mustRemakeBackupClaim, tolerate } from "../../rollout";

/** What the first resource finds of the corrections that Pulumi makes before the members' turn. */
export interface Corrections {
  /** The headless Service of a cluster that has never formed, if that gets another name or namespace. By `fullName`. */
  formerService?: string | undefined;
  /** Whether the claim for snapshots has never had a volume, and gets another StorageClass. */
  remakesBackupClaim?: true | undefined;
}

type Place = Pick<EtcdSpec, "name" | "namespace" | "workload">;

export async function findCorrections(
  ports: KubePorts,
  before: Place | undefined,
  spec: EtcdSpec | undefined,
): Promise<Corrections> {
  if (!before || !spec) return {};
  if (before.name !== spec.name || before.namespace !== spec.namespace) {
    const former = { ...spec, ...before };
    const metadata = { name: headlessServiceName(former), namespace: former.namespace };
    return (await isUnformed(new Cluster(ports, former)))
      ? { formerService: fullName({ kind: "Service", metadata }) }
      : {};
  }
  const remakes = await mustRemakeBackupClaim(new Cluster(ports, spec)).catch(tolerate("forbidden"));
  return remakes ? { remakesBackupClaim: true } : {};
}
