import type { RuleAndFix } from "../../config";
import { type KubeObject, memberSelector } from "../../manifests";
import { contains } from "../cluster";
import type { LiveWorkload, Named } from "../ports";
import { isUnbound, type Pvc } from "./claim";
import { isVerified } from "./volumes";

/* Determines who owns a PVC. Its name proves nothing, because charts and users choose the same names. */

/** The workload's controller and the update put these labels on a PVC. Charts share only the name and instance labels. */
export function hasOwnLabels(claim: KubeObject, cluster: Pick<Named, "name">): boolean {
  return contains(claim.metadata.labels, memberSelector(cluster));
}

/** Whether the PVC was created for this exact workload. An older PVC may be somebody else's, with copied labels. */
export function isMadeBy(claim: KubeObject, workload: LiveWorkload | undefined): boolean {
  if (!workload) return false;
  return hasOwnLabels(claim, workload.object.metadata) && createdAt(claim) >= createdAt(workload.object);
}

/** Whether the PVC may hold data, although this cluster did not create it and has never been seen running on it. */
export function isForeign(claim: KubeObject & Pvc, cluster: Named): boolean {
  return (isFilled(claim) || !isUnbound(claim)) && !hasOwnLabels(claim, cluster) && !isVerified(claim);
}

/** A PVC that is populated from a snapshot or another volume holds data that somebody has brought on purpose. */
export function isFilled({ spec }: Pvc): boolean {
  return Boolean(spec?.dataSource ?? spec?.dataSourceRef);
}

/** In milliseconds since 1970. */
export function createdAt({ metadata }: KubeObject): number {
  return Date.parse(metadata.creationTimestamp!);
}

/** Why an operation may not delete these PVCs, and how the user can allow it. */
export function foreignClaims(cluster: Named, names: string[]): RuleAndFix {
  const labels = Object.entries(memberSelector(cluster)).map(([key, value]) => `${key}=${value}`);
  return {
    rule: `this would delete PersistentVolumeClaim ${names.join(", ")}, and nothing proves that the data there is this cluster's`,
    fix: `If you need nothing else that is stored there, first run \`kubectl -n ${cluster.namespace} label pvc ${names.join(" ")} --overwrite ${labels.join(" ")}\``,
  };
}
