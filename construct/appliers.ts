import type { KubeObject } from "../manifests";

/* Adjustments to our YAML for Argo CD, Flux and Helm. None of them changes a member's pod. */

const SYNC_OPTIONS = "argocd.argoproj.io/sync-options";

/** With these annotations, neither tool prunes an object that is not in the repository. */
export const NOT_PRUNED = {
  "argocd.argoproj.io/compare-options": "IgnoreExtraneous",
  [SYNC_OPTIONS]: "Prune=false,Delete=false",
  "kustomize.toolkit.fluxcd.io/prune": "disabled",
};

export function annotated<T extends KubeObject>(object: T, annotations: Record<string, string>): T {
  return {
    ...object,
    metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, ...annotations } },
  };
}

/**
 * Keeps Argo CD, Flux and Helm from deleting the volumes, the snapshots or a CA's key when the object leaves the
 * repository. With `--enable-certificate-owner-ref`, cert-manager deletes the key together with its Certificate.
 */
export function keptIfIrreplaceable(object: KubeObject): KubeObject {
  const { kind, metadata, spec } = object;
  const isCa = kind === "Certificate" && (spec as { isCA?: boolean }).isCA === true;
  if (!isCa && kind !== "Namespace" && kind !== "PersistentVolumeClaim") return object;
  const given = metadata.annotations?.[SYNC_OPTIONS]?.split(",") ?? [];
  const others = given.filter((option) => !/^\s*(Prune|Delete)=/.test(option));
  const options = [...others, NOT_PRUNED[SYNC_OPTIONS]].join(",");
  return annotated(object, { ...NOT_PRUNED, [SYNC_OPTIONS]: options, "helm.sh/resource-policy": "keep" });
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
