import { canonicalIp, isDnsSubdomain } from "../formats";
import { asTlsInput, DEFAULT_RESTART, DEFAULT_VERSION, type HostsConfig, schemas } from "../input";
import { type ConfigProblem, refuse } from "../problems";
import { caKeyProblems, dnsNameWarnings, hostsProblems, warnings } from "../rules";
import { ownCertificates, roleOf } from "../source";
import type { Alias, EtcdSpec, HostAccess, HostSpec, HostsAccess, HostsSpec, SshAccess, TlsSpec } from "../types";
import { backupOnHosts } from "./backup";
import { admissionSpec, givenCertificate, tlsSpec } from "./certificates";
import { maintenanceSpec, rolloutSpec } from "./cluster";
import { defaultedKeys, withHostsDefaults, withPeerDefault } from "./defaults";
import { withoutUnknownValues } from "./fields";
import { finishSpec, plainJson } from "./finish";
import { NO_SANS, type RequiredSans } from "./sans";
import { settingsSpec } from "./settings";

export interface ParsedHosts {
  spec: EtcdSpec;
  access: HostsAccess;
  /** The certificates to issue, and the CA of `tls.ca`. Absent if the program provides them. Not part of the spec. */
  own?: TlsSpec;
  /** Absent: depends on the release that created the stack. */
  rollCall?: boolean | undefined;
  warnings: ConfigProblem[];
}

/** The certificates that the program supplies. The server certificate is used for any that are missing. */
export type ProvidedCertificates = readonly Exclude<Alias, "metrics-exporter">[];

/** Shown in messages, and part of the cluster's token. */
const NAMESPACE = "hosts";

/** Required fields of the spec that have no meaning on hosts. */
const KUBERNETES_ONLY = {
  image: "",
  imagePullPolicy: "IfNotPresent",
  workload: { kind: "StatefulSet" },
  storage: { size: "" },
  resources: { requests: {}, limits: {} },
  clusterDomain: "",
} as const;

/**
 * The spec for the keys of `EtcdHosts`, with every default filled in, and how to reach the hosts.
 *
 * @param provided certificates that the program provides instead of `tls.ca`
 * @param hasCaKey whether the program provides the private key of an existing CA instead
 * @throws ConfigError
 */
export function parseHosts(
  raw: Record<string, unknown>,
  provided: ProvidedCertificates = [],
  hasCaKey = false,
): ParsedHosts {
  const { hostsConfig, readConfig } = schemas();
  const given = readConfig(hostsConfig, raw);
  if (!hasCaKey || !given.tls) return parsed(given, provided);
  refuse(caKeyProblems(given, provided));
  // The certificates follow the same rules as those of `tls.ca`.
  const { own, ...others } = parsed(readConfig(hostsConfig, { ...raw, tls: { ...(raw.tls as object), ca: {} } }), []);
  return { ...others, own: { ...own!, ca: undefined } };
}

function parsed(given: HostsConfig, provided: ProvidedCertificates): ParsedHosts {
  const config = withHostsDefaults(given);
  const own = ownTls(config);
  const separate = own ? ownCertificates(own).map(({ alias }) => roleOf(alias)) : provided;
  // An adopted etcd keeps its existing certificates when it restarts under the new units.
  const issuesAll = own !== undefined && config.adopt !== "true";
  const spec = withPeerDefault({ defaulted: defaultedKeys(given), ...clusterSpec(config, separate) }, issuesAll);
  refuse(withoutUnknownValues(hostsProblems(config, spec, own, provided), spec));
  return {
    spec,
    access: plainJson(accessOf(config)),
    own,
    rollCall: config.rollCall,
    warnings: [...warnings(spec), ...dnsNameWarnings(own)],
  };
}

/** With the cluster's own CA: the certificates to create, with the names of every host. */
function ownTls({ name, hosts, tls }: HostsConfig): TlsSpec | undefined {
  if (!tls?.ca) return undefined;
  const sans = hostSans({ members: hosts.map(hostSpec) }, tls);
  // Hosts have no domain to qualify common names with.
  const input = { ...asTlsInput(tls), qualifiedNamesOnly: false };
  const identity = { name, namespace: NAMESPACE, clusterDomain: "" };
  return plainJson(tlsSpec(input, identity, (alias) => (alias === "client" ? NO_SANS : sans)));
}

/** Names and addresses of all hosts. Server and peer certificates need them, because every host connects to every other. */
export function hostSans(
  { members }: { members: Pick<HostSpec, "name" | "address" | "clientAddress">[] },
  { qualifiedNamesOnly }: { qualifiedNamesOnly?: boolean | undefined } = {},
): RequiredSans {
  const local = qualifiedNamesOnly ? [] : ["localhost", "127.0.0.1", "::1"];
  const ofHosts = members.flatMap(({ name, address, clientAddress }) => [
    ...(isDnsSubdomain(name) ? [name] : []),
    address,
    ...(clientAddress === undefined ? [] : [clientAddress]),
  ]);
  const all = [...ofHosts, ...local];
  const ips = all.flatMap((each) => canonicalIp(each) ?? []);
  const names = all.filter((each) => canonicalIp(each) === undefined);
  return { dnsNames: [...new Set(names)], ipAddresses: [...new Set(ips)] };
}

/** `separate`: the certificates that exist; the remaining aliases use the server certificate. */
function clusterSpec(config: HostsConfig, separate: readonly Alias[]): EtcdSpec {
  const hosts = hostsSpec(config);
  return finishSpec({
    name: config.name,
    namespace: NAMESPACE,
    createNamespace: false,
    replicas: hosts.members.length,
    version: config.version ?? DEFAULT_VERSION,
    ...KUBERNETES_ONLY,
    settings: settingsSpec(config.settings),
    extraArgs: config.extraArgs,
    extraEnv: config.extraEnv,
    tls: config.tls && tlsOnHosts(config.tls, hosts, separate),
    backup: config.backup && backupOnHosts(config.backup),
    maintenance: maintenanceSpec(config.maintenance),
    rollout: rolloutSpec(config.rollout),
    hosts,
  });
}

function hostsSpec({ hosts, binary, dataDir, configDir, service, user, tls }: HostsConfig): HostsSpec {
  const { path = "/usr/local/bin/etcd", sha256 } = binary;
  return {
    members: hosts.map(hostSpec),
    // The digest is in the name, so that a new binary changes the unit file and restarts the members.
    binary: sha256 === undefined ? path : `/usr/local/lib/pulumi-etcd/etcd-${sha256.slice(0, 12)}`,
    dataDir,
    configDir,
    service,
    user,
    plaintextOnLoopback: tls?.client.plaintextOnLoopback || undefined,
  };
}

function hostSpec(host: HostsConfig["hosts"][number]): HostSpec {
  const { name, address, listenAddress = address, clientAddress, clientListenAddresses } = host;
  const listener = (each: string): string => canonicalIp(each) ?? "0.0.0.0";
  const forClients = clientListenAddresses ?? (clientAddress === undefined ? undefined : [clientAddress]);
  return {
    name,
    address: canonicalIp(address) ?? address,
    listenAddress: listener(listenAddress),
    ...(clientAddress !== undefined && { clientAddress: canonicalIp(clientAddress) ?? clientAddress }),
    ...(forClients && { clientListenAddresses: [...new Set(forClients.map(listener))] }),
  };
}

/**
 * Members on hosts read certificates from directories, whatever their source. `secretName` is the directory name. The
 * engine gets the trusted CAs with the certificates.
 */
function tlsOnHosts(tls: NonNullable<HostsConfig["tls"]>, hosts: HostsSpec, separate: readonly Alias[]): TlsSpec {
  const certificates = (["server", "peer", "client"] as const).map((alias) => {
    const folder = separate.includes(alias) ? alias : "server";
    return {
      ...givenCertificate(alias, folder, tls.certificates),
      ...(folder === "client" ? NO_SANS : hostSans(hosts, tls)),
      privateKey: { algorithm: "RSA", encoding: "PKCS1", rotationPolicy: "Always" } as const,
    };
  });
  return {
    certificates,
    qualifiedNamesOnly: tls.qualifiedNamesOnly || undefined,
    pauseCAChange: tls.pauseCAChange || undefined,
    ...admissionSpec(asTlsInput(tls)),
    trustedCAs: [],
    minVersion: tls.minVersion,
    cipherSuites: [...new Set(tls.cipherSuites)],
    restartPolicy: DEFAULT_RESTART,
  };
}

function accessOf({
  hosts,
  ssh,
  adopt = "false",
  acceptChanges,
  protect,
  discardData,
  binary: { file, sha256 },
}: HostsConfig): HostsAccess {
  return {
    hosts: hosts.map((host) => hostAccess(host, ssh)),
    upload: file !== undefined && sha256 !== undefined ? { file, sha256 } : undefined,
    adopt: adopt === "false" ? undefined : adopt === "true" || adopt,
    acceptChanges,
    protect: protect || undefined,
    discardData,
  };
}

function hostAccess(
  { name, address, ssh, gone }: HostsConfig["hosts"][number],
  common: HostsConfig["ssh"],
): HostAccess {
  const { jumpHost, ...login } = { ...common, ...ssh };
  const { port: _, hostKey: __, ...shared } = login;
  return {
    name,
    gone: gone || undefined,
    ...sshAccess({ ...login, host: ssh.host ?? address }),
    jumpHost: jumpHost && sshAccess({ ...shared, ...jumpHost }),
  };
}

function sshAccess({
  host,
  port = 22,
  user = "root",
  privateKeyFile,
  hostKey,
  knownHosts = "~/.ssh/known_hosts",
}: Partial<SshAccess> & Pick<SshAccess, "host">): SshAccess {
  return { host, port, user, privateKeyFile, hostKey, knownHosts: hostKey === undefined ? knownHosts : undefined };
}
