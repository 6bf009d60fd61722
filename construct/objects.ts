import {
  applicationSecrets,
  ConfigError,
  certificateOf,
  certificateSource,
  type EtcdSpec,
  endpointsOf,
  httpEndpointsOf,
  ownCertificates,
  problem,
  roleOf,
  trustBundleName,
} from "../config";
import { certManagerObjects, finalWorkload } from "../engine";
import {
  closedBootstrap,
  finalStage,
  type KubeObject,
  normalizeTrust,
  openBootstrap,
  POD_MONITOR,
  renderBackup,
  renderBackupClaim,
  renderBootstrap,
  renderDisruptionBudget,
  renderMemberServices,
  renderMonitoring,
  renderNamespace,
  renderNetworkPolicy,
  renderPeerServices,
  renderServices,
  renderTrustBundle,
} from "../manifests";
import { forAppliers } from "./appliers";
import type { MissingObject } from "./types";

interface ChangingObjects {
  workload: KubeObject;
  trustBundle?: KubeObject | undefined;
  certificates: KubeObject[];
}

/** The objects after an update to this spec. `trusted`: the CAs that members accept, PEM; absent if not known. */
export function settledObjects(spec: EtcdSpec, trusted: string | undefined): ChangingObjects {
  refusePause(spec);
  return {
    workload: finalWorkload(spec, trusted),
    trustBundle: spec.tls && trusted !== undefined ? renderTrustBundle(spec, trusted) : undefined,
    certificates: certManagerObjects(spec),
  };
}

/** Only the running cluster shows whether a CA rotation is paused, and so which Secret the members mount. */
function refusePause({ tls }: EtcdSpec): void {
  if (!tls?.pauseCAChange) return;
  const rule = "needs a command that reads the progress of the change from the cluster";
  const fix = "Leave it out, or set it after you have moved to pulumi-etcd-update (docs/gitops.md)";
  throw new ConfigError([problem("tls.pauseCAChange", true, rule, fix)]);
}

/**
 * All objects of a cluster, in an order in which they can be applied. With `isNew`, members without data form a new
 * cluster. Otherwise they do not start, so that no member can rejoin without its data. `withTls`: the previous spec
 * while TLS is being removed.
 */
export function allObjects(spec: EtcdSpec, changing: ChangingObjects, isNew = false, withTls = spec): KubeObject[] {
  const bootstrap = isNew ? openBootstrap(spec, finalStage(spec).peer) : closedBootstrap(spec);
  const objects = [
    ...networkObjects(spec),
    ...renderMonitoring(spec),
    renderDisruptionBudget(spec),
    renderBootstrap(spec, bootstrap),
    ...(changing.trustBundle ? [changing.trustBundle] : []),
    ...changing.certificates,
    changing.workload,
    ...renderBackupClaim(spec),
    ...renderBackup(spec),
  ];
  const isSelfContained = !changing.trustBundle && hasCaInSecrets(withTls);
  return objects.map(asYaml).map((object) => (isSelfContained ? trustingSecret(object, withTls) : object));
}

/** The namespace, and what members need to reach each other. */
export function networkObjects(spec: EtcdSpec): KubeObject[] {
  return [
    ...(spec.createNamespace ? [renderNamespace(spec)] : []),
    ...renderServices(spec),
    ...renderMemberServices(spec),
    ...renderPeerServices(spec),
    ...renderNetworkPolicy(spec),
  ];
}

export function asYaml(object: KubeObject): KubeObject {
  return forAppliers(withoutPulumi(object));
}

/** The CA of `tls.issuer` exists only after the objects are applied, but then every certificate's Secret has it. */
function hasCaInSecrets({ tls }: EtcdSpec): boolean {
  return tls?.issuer !== undefined && tls.trustedCAs.length === 0;
}

/** Makes the object's pods read the CA from a Secret that they already mount, instead of from the trust bundle. */
function trustingSecret(object: KubeObject, spec: EtcdSpec): KubeObject {
  const { secretName } = certificateOf(spec.tls, object.kind === "CronJob" ? "client" : "peer")!;
  const replaced = (_key: string, value: { configMap?: { name: string } } | null): unknown => {
    if (value?.configMap?.name !== trustBundleName(spec)) return value;
    const { configMap, ...others } = value;
    const { name: _, ...fields } = configMap;
    if (object.kind !== POD_MONITOR.kind) return { ...others, secret: { ...fields, secretName } };
    const exporter = certificateOf(spec.tls, "metrics-exporter")?.secretName;
    return { secret: { ...fields, name: exporter ?? secretName } };
  };
  return JSON.parse(JSON.stringify(object, replaced)) as KubeObject;
}

/** Removes the annotations for Pulumi and the engine, which nothing reads here. The pod template keeps its own. */
function withoutPulumi(object: KubeObject): KubeObject {
  const { annotations = {}, ...metadata } = object.metadata;
  const others = Object.entries(annotations).filter(([key]) => !/^pulumi(\.com|-etcd)\//.test(key));
  return {
    ...object,
    metadata: { ...metadata, ...(others.length > 0 && { annotations: Object.fromEntries(others) }) },
  };
}

/** The objects that somebody else has to create. */
export function missingObjects(spec: EtcdSpec, trusted: string | undefined): MissingObject[] {
  if (!spec.tls) return [];
  const bundle: MissingObject = {
    kind: "ConfigMap",
    name: trustBundleName(spec),
    why: "needs the key ca.crt with the CA certificates that members and clients trust. Pass them with --ca (in a cdk8s app: ca), or create the ConfigMap yourself",
  };
  return [...(trusted === undefined && !hasCaInSecrets(spec) ? [bundle] : []), ...missingSecrets(spec)];
}

function missingSecrets({ tls }: EtcdSpec): MissingObject[] {
  if (!tls || certificateSource(tls) === "issuer") return [];
  return ownCertificates(tls).map(({ alias, secretName }) => {
    const given = tls.secrets?.[roleOf(alias)];
    const origin = given
      ? `a copy of the Secret ${given}, which \`pulumi up\` would write`
      : `the ${alias} certificate, which \`pulumi up\` would issue with the cluster's own CA`;
    return {
      kind: "Secret",
      name: secretName,
      why: `needs tls.crt, tls.key and ca.crt: ${origin}. Create it yourself`,
    };
  });
}

/** The trust bundle of a spec, PEM: `ca`, and the CAs that the config contains. Undefined without TLS, or without `ca`. */
export function trustOf({ tls }: EtcdSpec, ca: string | undefined): string | undefined {
  if (!tls || ca === undefined) return undefined;
  return normalizeTrust([ca, ...tls.trustedCAs.flatMap((each) => ("pem" in each ? [each.pem] : []))].join("\n"));
}

/** The key, if any, that asks for existing data, which a new cluster rendered as YAML would start without. */
export function foreignDataKey({ migrate, backup }: EtcdSpec): string | undefined {
  return migrate ? "migrate" : backup?.restore && "backup.restore";
}

/** What applications need to know of a cluster. */
export interface Outputs {
  endpoints: string[];
  httpEndpoints: string[];
  clientSecretName?: string | undefined;
  clientSecretNames: Record<string, string>;
  trustBundleName?: string | undefined;
}

export function outputsOf(spec: EtcdSpec, hasBundle = spec.tls !== undefined): Outputs {
  return {
    endpoints: endpointsOf(spec),
    httpEndpoints: httpEndpointsOf(spec),
    clientSecretName: certificateOf(spec.tls, "client")?.secretName,
    clientSecretNames: applicationSecrets(spec),
    trustBundleName: hasBundle ? trustBundleName(spec) : undefined,
  };
}

/** The result of the construct and of `pulumi-etcd-synth`. */
export interface Rendered {
  objects: KubeObject[];
  missing: MissingObject[];
  outputs: Outputs;
}

/** Renders from the config alone, without a lock file. `trusted`: the trust bundle, PEM, if it is known. */
export function renderSettled(spec: EtcdSpec, trusted: string | undefined, isNew: boolean): Rendered {
  const objects = allObjects(spec, settledObjects(spec, trusted), isNew);
  const missing = missingObjects(spec, trusted);
  const hasBundle = trusted !== undefined || missing.some(({ kind }) => kind === "ConfigMap");
  return { objects, missing, outputs: outputsOf(spec, hasBundle) };
}
