import {
  backupClaimName,
  bootstrapName,
  type EtcdSpec,
  ownCertificates,
  ownIssuerOf,
  type SnapshotPlace,
  trustBundleName,
} from "../../config";
import { renderIssuer } from "../../manifests";

/** A Kubernetes object that a pod needs in order to start. */
export interface Reference {
  /** The config key with the object's name. */
  path: string;
  kind: "ServiceAccount" | "PriorityClass" | "RuntimeClass" | "Secret" | "ConfigMap" | "PersistentVolumeClaim";
  name: string;
  /** The keys that it must have, with the config keys that name them. */
  keys?: { path: string; key: string }[];
  /** Whether the keys become environment variables, which cannot come from a ConfigMap's `binaryData`. */
  isVariable?: boolean;
}

type Fields = Record<string, unknown>;

/** The references that the config adds to the members' pods, except objects that the cluster's own resources create. */
export function memberReferences(spec: EtcdSpec): Reference[] {
  const { pod = {} } = spec;
  const containers = (["initContainers", "sidecars"] as const).flatMap((key) => entries(`pod.${key}`, pod[key]));
  const mounted = containers.flatMap(([, { volumeMounts }]) => entries("", volumeMounts).map(([, { name }]) => name));
  return [
    ...named("pod.serviceAccountName", "ServiceAccount", pod.serviceAccountName),
    ...named("pod.priorityClassName", "PriorityClass", pod.priorityClassName),
    ...named("pod.spec.runtimeClassName", "RuntimeClass", pod.spec?.runtimeClassName),
    ...containers.flatMap(([path, container]) => ofVariables(path, container)),
    ...entries("pod.volumes", pod.volumes).flatMap(([path, volume]) => [
      ...source(`${path}.persistentVolumeClaim`, "PersistentVolumeClaim", volume.persistentVolumeClaim, "claimName"),
      // The scheduler needs every PVC, but the kubelet skips a volume that no container mounts.
      ...(mounted.includes(volume.name) ? ofFiles(path, volume) : []),
    ]),
  ].filter((reference) => !isProvided(spec, reference));
}

/** The same for the pods of Jobs. Their Secrets and volume are checked separately. `restores`: whether a restore is due. */
export function jobReferences(spec: EtcdSpec, restores: boolean): Reference[] {
  const { backup, jobs } = spec;
  const accounts = (path: string, place: Pick<SnapshotPlace, "s3" | "remote"> | undefined): Reference[] =>
    (["s3", "remote"] as const).flatMap((key) =>
      named(`${path}.${key}.serviceAccountName`, "ServiceAccount", place?.[key]?.serviceAccountName),
    );
  return [
    ...accounts("backup", backup),
    ...(restores ? accounts("backup.restore.from", backup?.restore?.from) : []),
    ...(backup || restores ? named("jobs.priorityClassName", "PriorityClass", jobs?.priorityClassName) : []),
  ].filter((reference) => !isProvided(spec, reference));
}

function ofVariables(path: string, { env, envFrom }: Fields): Reference[] {
  return [
    ...entries(`${path}.env`, env).flatMap(([at, { valueFrom }]) => [
      ...source(`${at}.valueFrom.secretKeyRef`, "Secret", fieldsOf(valueFrom).secretKeyRef),
      ...source(`${at}.valueFrom.configMapKeyRef`, "ConfigMap", fieldsOf(valueFrom).configMapKeyRef),
    ]),
    ...entries(`${path}.envFrom`, envFrom).flatMap(([at, { secretRef, configMapRef }]) => [
      ...source(`${at}.secretRef`, "Secret", secretRef),
      ...source(`${at}.configMapRef`, "ConfigMap", configMapRef),
    ]),
  ].map((reference) => ({ ...reference, isVariable: true }));
}

function ofFiles(path: string, { secret, configMap, projected, csi }: Fields): Reference[] {
  return [
    ...source(`${path}.secret`, "Secret", secret, "secretName"),
    ...source(`${path}.configMap`, "ConfigMap", configMap),
    ...source(`${path}.csi.nodePublishSecretRef`, "Secret", fieldsOf(csi).nodePublishSecretRef),
    ...entries(`${path}.projected.sources`, fieldsOf(projected).sources).flatMap(([at, each]) => [
      ...source(`${at}.secret`, "Secret", each.secret),
      ...source(`${at}.configMap`, "ConfigMap", each.configMap),
    ]),
  ];
}

/** A field of a pod that selects an object, and perhaps one `key` or some `items` of it. */
function source(path: string, kind: Reference["kind"], selector: unknown, nameField = "name"): Reference[] {
  const fields = fieldsOf(selector);
  if (fields.optional) return [];
  const keys = [[path, fields] as const, ...entries(`${path}.items`, fields.items)].flatMap(([at, { key }]) =>
    typeof key === "string" ? [{ path: `${at}.key`, key }] : [],
  );
  return named(`${path}.${nameField}`, kind, fields[nameField]).map((reference) => ({ ...reference, keys }));
}

function named(path: string, kind: Reference["kind"], name: unknown): Reference[] {
  return typeof name === "string" && name !== "" ? [{ path, kind, name }] : [];
}

/** Whether this package creates the object, or Kubernetes creates it in every namespace. */
function isProvided(spec: EtcdSpec, { kind, name }: Reference): boolean {
  const { tls, backup } = spec;
  if (kind === "ServiceAccount") return name === "default";
  if (kind === "ConfigMap")
    return ["kube-root-ca.crt", bootstrapName(spec), tls && trustBundleName(spec)].includes(name);
  if (kind === "PersistentVolumeClaim")
    return !!backup?.volume && "size" in backup.volume && name === backupClaimName(spec);
  if (kind === "PriorityClass" || kind === "RuntimeClass") return false;
  const secrets = [...ownCertificates(tls), ...renderIssuer(ownIssuerOf(spec)).map((each) => fieldsOf(each.spec))];
  return secrets.some(({ secretName }) => secretName === name);
}

/** Only the API server validates these parts of the config, so they may have any shape. */
function fieldsOf(value: unknown): Fields {
  return typeof value === "object" && value !== null ? (value as Fields) : {};
}

function entries(path: string, list: unknown): (readonly [path: string, fields: Fields])[] {
  return Array.isArray(list) ? list.map((each, index) => [`${path}[${index}]`, fieldsOf(each)]) : [];
}
