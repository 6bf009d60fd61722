import {
  applicationSecrets,
  ConfigError,
  certificateOf,
  type EtcdSpec,
  endpointsOf,
  httpEndpointsOf,
  ownCertificates,
  ownIssuerOf,
  problem,
  roleOf,
  trustBundleName,
} from "../config";
import {
  closedBootstrap,
  finalStage,
  type KubeObject,
  normalizeTrust,
  offlinePodDefaults,
  POD_MONITOR,
  renderBackup,
  renderBackupClaim,
  renderBootstrap,
  renderCertificates,
  renderDisruptionBudget,
  renderIssuer,
  renderMemberServices,
  renderMonitoring,
  renderNamespace,
  renderNetworkPolicy,
  renderPeerServices,
  renderServices,
  renderTrustBundle,
  renderWorkload,
  trustRevision,
} from "../manifests";
import { forAppliers } from "./appliers";
import type { MissingObject } from "./types";

/** What the first lock of a cluster is rendered from. */
export interface FirstConfig {
  spec: EtcdSpec;
  /** The trust bundle, PEM; absent if it is not known. */
  trusted?: string | undefined;
  /** False for running pods that lack the init container and the shutdown delay. Default: true. */
  hasPodDefaults?: boolean | undefined;
}

/** The workload with the spec's final template, without an owner. */
export function firstWorkload({ spec, trusted, hasPodDefaults = true }: FirstConfig): KubeObject {
  const revision = spec.tls && trusted !== undefined ? { trustRevision: trustRevision(trusted) } : {};
  const defaults = hasPodDefaults ? offlinePodDefaults(spec) : undefined;
  return renderWorkload(spec, { stage: finalStage(spec), ...revision, defaults }, { intermediate: true });
}

/** Only the running cluster shows whether a CA rotation is paused, and so which Secret the members mount. */
function refusePause({ tls }: EtcdSpec): void {
  if (!tls?.pauseCAChange) return;
  const rule = "cannot be set for a new lock file, because only an update starts a CA rotation";
  const fix = "Leave it out until the lock file exists";
  throw new ConfigError([problem("tls.pauseCAChange", true, rule, fix)]);
}

/** All objects of a cluster that no update has changed, in an order in which they can be applied. */
export function firstObjects(first: FirstConfig): KubeObject[] {
  const { spec, trusted } = first;
  refusePause(spec);
  const objects = [
    ...networkObjects(spec),
    ...renderMonitoring(spec),
    renderDisruptionBudget(spec),
    renderBootstrap(spec, closedBootstrap(spec)),
    ...(spec.tls && trusted !== undefined ? [renderTrustBundle(spec, trusted)] : []),
    ...renderIssuer(ownIssuerOf(spec)),
    ...renderCertificates(spec),
    firstWorkload(first),
    ...renderBackupClaim(spec),
    ...renderBackup(spec),
  ];
  return objects.map(asYaml).map((object) => (hasCaInSecrets(first) ? trustingSecret(object, spec) : object));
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
export function hasCaInSecrets({ spec: { tls }, trusted }: FirstConfig): boolean {
  return trusted === undefined && tls?.issuer !== undefined && tls.trustedCAs.length === 0;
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
  return [...(trusted === undefined && !hasCaInSecrets({ spec }) ? [bundle] : []), ...missingSecrets(spec)];
}

function missingSecrets({ tls }: EtcdSpec): MissingObject[] {
  const given = tls?.secrets;
  if (!given) return [];
  return ownCertificates(tls).map(({ alias, secretName }) => ({
    kind: "Secret",
    name: secretName,
    why: `needs tls.crt, tls.key and ca.crt of the Secret ${given[roleOf(alias)]}. Create this copy yourself; updates then keep it current`,
  }));
}

/** The trust bundle of a spec, PEM: `ca`, and the CAs that the config contains. Undefined without TLS, or without `ca`. */
export function trustOf({ tls }: EtcdSpec, ca: string | undefined): string | undefined {
  if (!tls || ca === undefined) return undefined;
  return normalizeTrust([ca, ...tls.trustedCAs.flatMap((each) => ("pem" in each ? [each.pem] : []))].join("\n"));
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
