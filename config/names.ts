import { canonicalIp, isDnsSubdomain } from "./formats";
import type { CertificateSource, EtcdSpec, HostSpec, IssuerSpec, LeafAlias, Scheme } from "./types";

/** The fields of the spec that determine names and addresses. */
export type Identity = Pick<EtcdSpec, "name" | "namespace" | "clusterDomain" | "hosts">;

/** Ports of every member, in every stage. */
export const CLIENT_PORT = 2379;
export const PEER_PORT = 2380;
/** Always plain HTTP: the kubelet's probes and metrics scrapers have no certificate. */
export const METRICS_PORT = 2381;
/** Serves the same metrics over TLS, with the settings of the client port. Open only with `monitoring.tls`. */
export const METRICS_TLS_PORT = 2382;

/** The member ports that cannot be configured. */
export function fixedPorts({ monitoring }: Pick<EtcdSpec, "monitoring">): number[] {
  return [CLIENT_PORT, PEER_PORT, METRICS_PORT, ...(monitoring?.tls ? [METRICS_TLS_PORT] : [])];
}

/** The port of `settings.httpPort`, if there is one. */
export function httpPorts({ settings }: Pick<EtcdSpec, "settings">): number[] {
  return settings?.httpPort === undefined ? [] : [settings.httpPort];
}

/** Where members serve the gateway, `/version` and `/health`. */
export function httpPortOf({ settings }: Pick<EtcdSpec, "settings">): number {
  return settings?.httpPort ?? CLIENT_PORT;
}

/** Name of a member in etcd; its pod or host has the same name. */
export function memberName(spec: Pick<EtcdSpec, "name" | "hosts">, ordinal: number): string {
  return spec.hosts?.members[ordinal]?.name ?? `${spec.name}-${ordinal}`;
}

export function memberNames(spec: Pick<EtcdSpec, "name" | "hosts" | "replicas">): string[] {
  return Array.from({ length: spec.replicas }, (_, ordinal) => memberName(spec, ordinal));
}

/** The names of the configured hosts, however many members run. */
export function hostNames({ hosts }: Pick<EtcdSpec, "hosts">): string[] {
  return hosts!.members.map(({ name }) => name);
}

/** Strips the optional token from a value: `etcd-1` and `etcd-1/2026-01-01` name the same member. */
export function withoutToken(value: string): string {
  return value.split("/")[0]!;
}

/** The source to restore data from: the value of `backup.restore.snapshot` or `rollout.recover`. */
export function dataSource({ backup, rollout }: Pick<EtcdSpec, "backup" | "rollout">): string | undefined {
  return backup?.restore?.snapshot ?? rollout.recover;
}

/** Whether a `dataSource` value names a snapshot. Member names never end in `.db`. */
export function isSnapshot(value: string): boolean {
  return withoutToken(value).endsWith(".db");
}

/**
 * The name that clients and peers verify in the member's certificates. In Kubernetes: the fully qualified DNS name under the
 * headless Service, which survives restarts. On hosts: the host's name in the config, or its address if a
 * certificate cannot have that name.
 */
export function memberHost(spec: Identity, ordinal: number): string {
  const host = spec.hosts?.members[ordinal];
  if (host) return isDnsSubdomain(host.name) ? host.name : host.address;
  return `${memberName(spec, ordinal)}.${headlessServiceName(spec)}.${spec.namespace}.svc.${spec.clusterDomain}`;
}

/** The DNS names of a member in Kubernetes, which its certificates contain. */
export function memberDnsNames(spec: Identity, ordinal: number): string[] {
  return [memberHost(spec, ordinal), `${memberName(spec, ordinal)}.${headlessServiceName(spec)}.${spec.namespace}.svc`];
}

/** Address that peers connect to, as written in URLs. */
export function memberAddress(spec: Identity, ordinal: number): string {
  const host = spec.hosts?.members[ordinal];
  return host ? inUrl(host.address) : memberHost(spec, ordinal);
}

/** Address that clients connect to, as written in URLs. */
export function clientAddress(spec: Identity, ordinal: number): string {
  const address = spec.hosts?.members[ordinal]?.clientAddress;
  return address === undefined ? memberAddress(spec, ordinal) : inUrl(address);
}

/** The IP addresses on which a host's member listens for clients, apart from the loopback address that it adds. */
export function clientListeners({ listenAddress, clientListenAddresses }: HostSpec): string[] {
  return clientListenAddresses ?? [listenAddress];
}

/** An address as written in URLs: IPv6 in brackets. */
export function inUrl(address: string): string {
  return address.includes(":") ? `[${canonicalIp(address) ?? address}]` : address;
}

/** Service that gives each member its DNS name. */
export function headlessServiceName(spec: Pick<EtcdSpec, "name">): string {
  return `${spec.name}-pods`;
}

/** Service that clients connect to. */
export function clientServiceName(spec: Pick<EtcdSpec, "name">): string {
  return spec.name;
}

export function peerUrl(spec: Identity, ordinal: number, scheme: Scheme): string {
  return `${scheme}://${memberAddress(spec, ordinal)}:${PEER_PORT}`;
}

export function clientUrl(spec: Identity, ordinal: number, scheme: Scheme): string {
  return `${scheme}://${clientAddress(spec, ordinal)}:${CLIENT_PORT}`;
}

/** URL of the Service for clients. */
export function serviceUrl(spec: Identity & Pick<EtcdSpec, "tls">): string {
  const host = `${clientServiceName(spec)}.${spec.namespace}.svc.${spec.clusterDomain}`;
  return `${spec.tls ? "https" : "http"}://${host}:${CLIENT_PORT}`;
}

/** The Job that takes a snapshot before an update. Names of Jobs have at most 63 characters. */
export function backupJobName({ name }: Pick<EtcdSpec, "name">): string {
  return `${name}-before`;
}

/** The Job that mounts the PVC for snapshots once. */
export function bindingJobName({ name }: Pick<EtcdSpec, "name">): string {
  return `${name}-bind`;
}

/** The Job that restores a snapshot. */
export function restoreJobName({ name }: Pick<EtcdSpec, "name">): string {
  return `${name}-restore`;
}

/** The Job that reads the volume of a stopped member. */
export function readerJobName(member: string): string {
  return `${member}-read`;
}

/**
 * The PVCs that stage data for the first member. The second PVC allows another attempt while the first holds the only
 * copy.
 */
export function recoveryClaimNames({ name }: Pick<EtcdSpec, "name">): [string, string] {
  return [`${name}-recovery`, `${name}-recovery-2`];
}

/** The PVC and the Job that test whether a member can get a new volume. */
export function volumeProbeName({ name }: Pick<EtcdSpec, "name">): string {
  return `${name}-probe`;
}

/** ConfigMap that records the one-time requests that were applied or declined. */
export function ledgerName({ name }: Pick<EtcdSpec, "name">): string {
  return `${name}-ledger`;
}

/** The ConfigMap that names the Pulumi resources which may abort a migration. */
export function migrationMarksName({ name }: Pick<EtcdSpec, "name">): string {
  return `${name}-migration`;
}

/** The PVC that holds the snapshots. */
export function backupClaimName({ name, backup }: Pick<EtcdSpec, "name" | "backup">): string {
  return backup?.volume && "claim" in backup.volume ? backup.volume.claim : `${name}-backups`;
}

/** ConfigMap with the initial cluster settings for members that have no data. */
export function bootstrapName(spec: Pick<EtcdSpec, "name">): string {
  return `${spec.name}-bootstrap`;
}

/** ConfigMap with the CA certificates that members accept and that clients should trust, under the `ca.crt` key. */
export function trustBundleName(spec: Pick<EtcdSpec, "name">): string {
  return `${spec.name}-trust-bundle`;
}

/**
 * ConfigMap with a copy of the trust bundle. During an update, it may be the only other object that has the CAs of the
 * certificates that members serve.
 */
export function bundleCopyName(spec: Pick<EtcdSpec, "name">): string {
  return `${spec.name}-bundle-copy`;
}

/** The ConfigMap with the revocation list. */
export function revocationsName(spec: Pick<EtcdSpec, "name">): string {
  return `${spec.name}-revocations`;
}

/** The ConfigMap that lists the certificates of clients, so that they can be revoked. */
export function issuedRecordName(spec: Pick<EtcdSpec, "name">): string {
  return `${spec.name}-issued`;
}

/** Name of the cert-manager Certificate, and the default name of its Secret (KubeDB's convention). */
export function certificateName(spec: Pick<EtcdSpec, "name">, alias: LeafAlias): string {
  return `${spec.name}-${alias}-cert`;
}

const SECRET_SUFFIX: Record<CertificateSource, string> = { issuer: "cert", ca: "own-cert", secrets: "copied-cert" };

/**
 * Default name of the Secret that members mount. Each source has its own names, because cert-manager overwrites the
 * Secret of a Certificate for as long as the Certificate exists.
 */
export function leafSecretName(spec: Pick<EtcdSpec, "name">, alias: LeafAlias, source: CertificateSource): string {
  return `${spec.name}-${alias}-${SECRET_SUFFIX[source]}`;
}

/** The Secret from which members serve their old server certificate while clients move to a new CA. */
export function heldSecretName(spec: Pick<EtcdSpec, "name">): string {
  return `${spec.name}-server-held`;
}

/**
 * A DNS name in the cluster's client certificates that lets them pass `tls.client.allowedNames`. It does not resolve.
 */
export function ownClientName(spec: Pick<EtcdSpec, "name" | "namespace">): string {
  return `client.${headlessServiceName(spec)}.${spec.namespace}.svc`;
}

/** `ownClientName` for `tls.qualifiedNamesOnly`. */
export function qualifiedClientName(spec: Identity): string {
  return `${ownClientName(spec)}.${spec.clusterDomain}`;
}

/** The domain of the Services in the cluster's namespace. */
export function namespaceDomain({ namespace, clusterDomain }: Identity): string {
  return `${namespace}.svc.${clusterDomain}`;
}

export function qualifiedName(spec: Identity, name: string): string {
  return `${name}.${namespaceDomain(spec)}`;
}

/** A name that member certificates must contain, regardless of their source and of the cluster size. */
export function ownMemberName(spec: Identity): string {
  return memberHost(spec, 0);
}

/** All names that the client port admits. `listed`: the value of `tls.client.allowedNames`. */
export function admittedNames(spec: Identity, listed: string[]): string[] {
  return [...new Set([ownClientName(spec), ownMemberName(spec), ...listed])];
}

/** Name of an issuer that the program creates, of its CA Certificate, and of that Certificate's Secret. */
export function issuerName({ name, generation }: Pick<IssuerSpec, "name" | "generation">): string {
  return `${name}-ca-${generation}`;
}

/** The self-signed Issuer that signs the CA of `issuerName`. */
export function rootIssuerName({ name }: Pick<IssuerSpec, "name">): string {
  return `${name}-root`;
}

/** The Service URL (except on hosts) and the URLs of all members. */
export function endpointsOf(spec: EtcdSpec): string[] {
  if (spec.service?.stableEndpoints) return [serviceUrl(spec)];
  const members = Array.from({ length: spec.replicas }, (_, ordinal) =>
    clientUrl(spec, ordinal, spec.tls ? "https" : "http"),
  );
  return spec.hosts ? members : [serviceUrl(spec), ...members];
}

/** Like `endpointsOf`, for clients that use HTTP instead of gRPC. */
export function httpEndpointsOf(spec: EtcdSpec): string[] {
  return endpointsOf(spec).map((url) => url.replace(/\d+$/, String(httpPortOf(spec))));
}
