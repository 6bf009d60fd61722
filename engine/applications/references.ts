import type { core } from "@pulumi/kubernetes/types/output";
import type { KubeObject } from "../../manifests";

export type PodSpec = Partial<core.v1.PodSpec>;

/** The names of the objects that a pod reads, as files or as environment variables. */
export interface References {
  secrets: string[];
  configMaps: string[];
}

export function referencesOf({ volumes = [], containers = [], initContainers = [] }: PodSpec): References {
  const all = [...containers, ...initContainers];
  const projected = volumes.flatMap((volume) => volume.projected?.sources ?? []);
  const whole = all.flatMap(({ envFrom }) => envFrom ?? []);
  const single = all.flatMap(({ env }) => env ?? []).map(({ valueFrom }) => valueFrom);
  return {
    secrets: [
      ...volumes.map(({ secret }) => secret?.secretName),
      ...projected.map(({ secret }) => secret?.name),
      ...whole.map(({ secretRef }) => secretRef?.name),
      ...single.map((from) => from?.secretKeyRef?.name),
    ].filter(Boolean),
    configMaps: [
      ...[...volumes, ...projected].map(({ configMap }) => configMap?.name),
      ...whole.map(({ configMapRef }) => configMapRef?.name),
      ...single.map((from) => from?.configMapKeyRef?.name),
    ].filter(Boolean),
  };
}

/** The pod without its references to objects that may be absent. */
export function withoutOptional(pod: PodSpec): PodSpec {
  return JSON.parse(JSON.stringify(pod), (_key, value) => (value?.optional === true ? undefined : value));
}

/** Whether a container gets this key of a Secret, as a file or as an environment variable. */
export function readsKey(
  { volumes = [], containers = [], initContainers = [] }: PodSpec,
  secret: string,
  key: string,
): boolean {
  const all = [...containers, ...initContainers];
  const isMounted = (volume: string, items: core.v1.KeyToPath[] | undefined): boolean => {
    const path = items?.length ? items.find((item) => item.key === key)?.path : key;
    if (path === undefined) return false;
    const mounts = all.flatMap(({ volumeMounts }) => volumeMounts ?? []).filter(({ name }) => name === volume);
    return mounts.length === 0 || mounts.some(({ subPath }) => !subPath || `${path}/`.startsWith(`${subPath}/`));
  };
  const asFile = volumes.some(
    ({ name, secret: whole, projected }) =>
      (whole?.secretName === secret && isMounted(name, whole.items)) ||
      projected?.sources?.some((part) => part.secret?.name === secret && isMounted(name, part.secret.items)),
  );
  const asVariable = all.some(
    ({ env = [], envFrom = [] }) =>
      envFrom.some(({ secretRef }) => secretRef?.name === secret) ||
      env.some(({ valueFrom }) => valueFrom?.secretKeyRef?.name === secret && valueFrom.secretKeyRef.key === key),
  );
  return asFile || asVariable;
}

/** The pod's workload, such as `deployment/storefront`, or else `pod/<name>`. Needs no permission to read the owners. */
export function workloadOf({ metadata }: KubeObject): string {
  const { ownerReferences = [] } = metadata;
  const { kind, name } = ownerReferences.find(({ controller }) => controller) ?? { kind: "Pod", name: metadata.name };
  const hash = `-${metadata.labels?.["pod-template-hash"]}`;
  if (kind === "ReplicaSet" && name.endsWith(hash)) return `deployment/${name.slice(0, -hash.length)}`;
  return `${kind.toLowerCase()}/${name}`;
}

export function isFinished({ status }: KubeObject): boolean {
  return ["Succeeded", "Failed"].includes((status as { phase?: string } | undefined)?.phase ?? "");
}
