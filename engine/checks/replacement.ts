import { type CodedProblem, codedProblem, type EtcdSpec, terms } from "../../config";
import { PLAIN, renderWorkload } from "../../manifests";
import { contains, withTemplateStorage } from "../cluster";
import type { LiveWorkload } from "../ports";

/**
 * Fields of the workload that cannot be changed in place. If one of them changes, Pulumi's Kubernetes provider replaces
 * the StatefulSet, which stops every member at the same time (`forceNewProperties` in its diff.go).
 */
export const FIXED_FIELDS = [
  "serviceName",
  "selector",
  "podManagementPolicy",
  "revisionHistoryLimit",
  "volumeClaimTemplates",
] as const;

/**
 * The last check before Pulumi applies the workload, which must never be replaced. `config/change/refusals.ts` has
 * already refused config changes that would replace it. Another possible cause is a version of this package that renders
 * the workload differently.
 */
export function checkReplacement(
  { tls: _, ...spec }: EtcdSpec,
  live: LiveWorkload,
  previous: EtcdSpec | undefined,
): CodedProblem[] {
  const existing = withTemplateStorage(spec, live);
  // Pulumi keeps the volume claim template with which it created the workload. Without that state, it would apply the
  // spec's.
  const other = previous ? undefined : otherStorage(spec, live, existing.storage);
  if (other) return [other];
  // None of these fields depends on the stage. The plain stage needs no certificates.
  const rendered = renderWorkload(existing, { stage: PLAIN }).spec as Record<string, unknown>;
  const current = (live.object.spec ?? {}) as Record<string, unknown>;
  const differing = FIXED_FIELDS.filter((field) => !contains(current[field], rendered[field]));
  if (differing.length === 0) return [];
  const rule = `${live.kind} ${spec.namespace}/${spec.name} differs in ${differing.map((field) => `spec.${field}`).join(", ")}, which cannot be changed in place: ${terms().applier} would replace it and stop every member`;
  const fix =
    "Return to the version of pulumi-etcd that created it, or undo the edit. For another layout, create another cluster in its own stack and move the data";
  return [codedProblem("ETCD_WORKLOAD_MISMATCH", "name", spec.name, rule, fix)];
}

function otherStorage(
  { storage }: Pick<EtcdSpec, "storage">,
  { kind }: LiveWorkload,
  { size, className }: EtcdSpec["storage"],
): CodedProblem | undefined {
  const unknown = (what: string) =>
    `${terms().state} does not have the ${kind} yet, which was created with volumes of ${what}, and Kubernetes does not change that in it`;
  if (size !== storage.size) {
    const fix = `Set it to ${size} for one update, and then to ${storage.size}. Volumes that are larger stay as they are`;
    return codedProblem("ETCD_WORKLOAD_MISMATCH", "storage.size", storage.size, unknown(size), fix);
  }
  if (className === storage.className) return undefined;
  const first = className === undefined ? "Leave it out" : `Set it to ${JSON.stringify(className)}`;
  const what = className === undefined ? "the default StorageClass" : `the StorageClass ${JSON.stringify(className)}`;
  const fix = `${first} for one update. It can be changed in the next one`;
  return codedProblem("ETCD_WORKLOAD_MISMATCH", "storage.class", storage.className, unknown(what), fix);
}
