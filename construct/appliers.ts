import type { KubeObject } from "../manifests";

/* Adjustments to our YAML for Argo CD and Flux. None of them changes a member's pod. */

/** With these annotations, neither tool prunes an object that is not in the repository. */
export const NOT_PRUNED = {
  "argocd.argoproj.io/compare-options": "IgnoreExtraneous",
  "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
  "kustomize.toolkit.fluxcd.io/prune": "disabled",
};

export function annotated<T extends KubeObject>(object: T, annotations: Record<string, string>): T {
  return {
    ...object,
    metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, ...annotations } },
  };
}

export function forAppliers(object: KubeObject): KubeObject {
  switch (object.kind) {
    case "StatefulSet":
      return withTypedClaims(object);
    case "PersistentVolumeClaim":
      // It may be Pending until the first snapshot.
      return annotated(object, { "argocd.argoproj.io/ignore-healthcheck": "true" });
    case "CronJob":
      return withoutBraces(object);
    default:
      return object;
  }
}

/**
 * Sets `apiVersion` and `kind` on the volume claim templates. The API server fills them in, which Argo CD would report
 * as a difference after a server-side apply.
 */
function withTypedClaims(workload: KubeObject): KubeObject {
  const spec = workload.spec as { volumeClaimTemplates: object[] };
  const typed = spec.volumeClaimTemplates.map((each) => ({ apiVersion: "v1", kind: "PersistentVolumeClaim", ...each }));
  return { ...workload, spec: { ...spec, volumeClaimTemplates: typed } };
}

/** Flux substitutes `${...}` variables. Opting the object out would also disable the user's own substitutions in it. */
function withoutBraces(cronJob: KubeObject): KubeObject {
  const optional = /\$\{(KUBERNETES_CA|IN_USE):-\}/g;
  const rewritten = (_key: string, value: unknown): unknown =>
    typeof value === "string" ? value.replace(optional, (_, name) => `$(set +u; echo "$${name}")`) : value;
  return JSON.parse(JSON.stringify(cronJob, rewritten)) as KubeObject;
}
