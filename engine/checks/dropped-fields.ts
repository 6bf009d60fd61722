import { type CodedProblem, codedProblem, type EtcdSpec, joinPath } from "../../config";
import type { KubeObject } from "../../manifests";

/**
 * The API server silently drops pod fields that are unknown or behind a disabled feature gate. `admitted`: the pod from a
 * dry run.
 */
export function droppedFieldProblems({ pod }: EtcdSpec, admitted: KubeObject | undefined): CodedProblem[] {
  const rule = "is dropped by this Kubernetes cluster, which does not know the field or has its feature turned off";
  return (admitted ? droppedPaths(pod?.spec, admitted.spec, "pod.spec") : []).map((path) =>
    codedProblem("ETCD_POD_REJECTED", path, undefined, rule, "Correct or remove it"),
  );
}

function droppedPaths(sent: unknown, kept: unknown, path: string): string[] {
  // Empty values are not stored, even in a known field.
  if (!sent) return [];
  if (typeof sent !== "object") return kept === undefined ? [path] : [];
  // Admission may reorder a list, so its items cannot be matched.
  if (Array.isArray(sent)) return sent.length > 0 && kept === undefined ? [path] : [];
  const inner = Object.entries(sent).flatMap(([key, value]) =>
    droppedPaths(value, (kept as Record<string, unknown> | undefined)?.[key], joinPath(path, key)),
  );
  return kept === undefined && inner.length > 0 ? [path] : inner;
}
