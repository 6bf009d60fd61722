import { type EtcdSpec, keyName, memberName } from "../../../config";
import type { Part } from "../../action";
import type { KubeCluster } from "../../cluster";
import {
  isFilled,
  isForeign,
  isMadeBy,
  isMisplaced,
  isUnbound,
  isVerified,
  type MemberClaim,
  namesOf,
  readClaims,
} from "../../data";
import { tolerate } from "../../ports";

/*
 * A new cluster may find that PVCs with its names already exist, left by an uninstalled chart or a destroyed attempt, or
 * created in advance by a user. Their content is unknown, so the members start on them, and no update deletes them unless
 * asked to.
 */

/** Needs only the name and namespace, so that a first preview can warn even if it cannot plan yet. */
export async function foreignClaimsWarning(cluster: KubeCluster): Promise<string | undefined> {
  // The Rollout resource's checks report a missing permission.
  const claims = (await readClaims(cluster).catch(tolerate("forbidden"))) ?? [];
  const names = namesOf(claims.filter(({ claim }) => isForeign(claim, cluster.spec)));
  if (names.length === 0) return undefined;
  return `the members would write to PersistentVolumeClaim ${names.join(", ")}, which this cluster did not create. It will not serve data that another installation has left there. To migrate that data, start the previous etcd again, choose another ${keyName("name")}, and set ${keyName("migrate")} (docs/migrate.md). If you created the PVCs for this cluster, there is nothing to do`;
}

/**
 * Notes and warnings on leftover PVCs, for the plan of a new cluster. `isRetry`: whether an earlier attempt may have
 * created them.
 */
export async function leftoverVolumeNotes(
  cluster: KubeCluster,
  isRetry: boolean,
): Promise<Required<Pick<Part, "notes" | "warnings">>> {
  const { spec } = cluster;
  const left = await readLeft(cluster);
  const foreign = left.filter(({ claim }) => isForeign(claim, spec));
  const waiting = left.filter(({ claim }) => isUnbound(claim) && !isFilled(claim));
  const misplaced = waiting.filter(({ claim }) => isMisplaced(claim, spec.storage));
  const others = left.filter((each) => !isRetry && !foreign.includes(each) && !misplaced.includes(each));
  const about = (claims: MemberClaim[], text: (named: string) => string): string[] =>
    claims.length > 0 ? [text(`PersistentVolumeClaim ${namesOf(claims).join(", ")}`)] : [];
  return {
    warnings: about(
      misplaced,
      (named) =>
        `the members will wait for ${named} to get a volume whose StorageClass differs from ${keyName("storage.class")}. If a failed install left these PVCs, first run ${deletion(spec, misplaced)}`,
    ),
    notes: about(
      others,
      (named) =>
        `the members start on the existing ${named}. If a failed install left these PVCs, and you need nothing on them, first run ${deletion(spec, others)}`,
    ),
  };
}

/**
 * Advice for members that fail to form a cluster. A deleted PVC stays until its pod is deleted, and the controller then
 * recreates both.
 */
export async function leftVolumeAdvice(cluster: KubeCluster): Promise<string[]> {
  const { spec } = cluster;
  const left = await readLeft(cluster);
  if (left.length === 0) return [];
  const pods = left.map(({ ordinal }) => memberName(spec, ordinal));
  const origin = left.some(({ claim }) => isForeign(claim, spec))
    ? `Somebody else created the PVCs, and may have data on them. To keep them, choose another ${keyName("name")}`
    : "The PVCs are older than this cluster, and may be left over from an install with other settings";
  return [
    `${origin}. If you need nothing on them, run \`kubectl -n ${spec.namespace} delete pvc ${namesOf(left).join(" ")} --wait=false && kubectl -n ${spec.namespace} delete pod ${pods.join(" ")}\``,
  ];
}

function deletion({ namespace }: EtcdSpec, claims: MemberClaim[]): string {
  return `\`kubectl -n ${namespace} delete pvc ${namesOf(claims).join(" ")}\``;
}

async function readLeft(cluster: KubeCluster): Promise<MemberClaim[]> {
  const [workload, claims] = await Promise.all([cluster.workload(), readClaims(cluster)]);
  return claims.filter(
    ({ claim, ordinal }) => ordinal < cluster.spec.replicas && !isVerified(claim) && !isMadeBy(claim, workload),
  );
}
