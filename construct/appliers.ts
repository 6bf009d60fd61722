import type { KubeObject } from "../manifests";

/* What Argo CD and Flux need in our YAML. None of it changes a member's pod. */

/** Both tools leave an object with these annotations alone if it is not in the repository. */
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

/** The API server fills these in, which Argo CD takes for a difference after a server-side apply. */
function withTypedClaims(workload: KubeObject): KubeObject {
  const spec = workload.spec as { volumeClaimTemplates: object[] };
  const typed = spec.volumeClaimTemplates.map((each) => ({ apiVersion: "v1", kind: "PersistentVolumeClaim", ...each }));
  return { ...workload, spec: { ...spec, volumeClaimTemplates: typed } };
}

/** Flux substitutes shell variables in braces. Opting the object out would also turn off the user's own substitutions in it. */
function withoutBraces(cronJob: KubeObject): KubeObject {
  const optional = /\$\{(KUBERNETES_CA|IN_USE):-\}/g;
  const rewritten = (_key: string, value: unknown): unknown =>
    typeof value === "string" ? value.replace(optional, (_, name) => `$(set +u; echo "$${name}")`) : value;
  return JSON.parse(JSON.stringify(cronJob, rewritten)) as KubeObject;
}
