import {
  CLIENT_PORT,
  canonicalIp,
  certificateOf,
  clientAddress,
  clientListeners,
  type HostSpec,
  type HostsSpec,
  inUrl,
  METRICS_PORT,
  memberAddress,
  PEER_PORT,
} from "../../config";
import { BOOTSTRAP_KEYS, type Bootstrap } from "../bootstrap";
import type { MemberPlace } from "../place";
import { CRL_FILE } from "../revocations";
import { memberBundleKey, TRUST_BUNDLE_KEY } from "../trust-bundle";
import type { MemberSpec } from "../types";

/** The paths on a host. */
export interface HostLayout {
  /** Directory with a subdirectory for each certificate. */
  tls: string;
  /** Directory with the trust bundle. */
  trust: string;
  /** Directory with the revocation list. It outlives the cluster, for one that is created again with the same CA. */
  revocations: string;
  /** Directory with the engine's own files: the next unit file, the workload's annotations, the Lease. */
  state: string;
  nextUnit: string;
  /** The workload's annotations. */
  record: string;
  /** The bootstrap variables, as an `EnvironmentFile` for systemd. */
  bootstrap: string;
  /** The unit file that systemd reads. */
  unit: string;
  /** The original unit file, from before adoption. */
  replaced: string;
  /** Directory with the drop-ins of the service. */
  dropIns: string;
  /** The settings kept from the original unit file, until they become a drop-in. */
  adopted: string;
  /** The drop-in that goes with the next unit file. */
  nextDropIn: string;
  /** Directory with what the last restart has replaced. It exists until the member has served on its new unit. */
  previous: string;
  /** The same for an adoption. It is kept while the member serves, until the adoption is final. */
  unadopted: string;
  /** The paths of the certificates that the host had before adoption. */
  formerFiles: string;
  /** The start of the paths of the files with which a user confirms that an application has been restarted. */
  restarted: string;
  /** Exists once an update has installed the unit file. */
  installed: string;
  /** Directory with etcd's write-ahead log. */
  log: string;
  /** Marker file for data that `pulumi destroy` kept. */
  kept: string;
  /** The ledger, and the replacement that is under way. */
  notes: string;
  /** The name of the snapshot that retention must keep. */
  inUse: string;
  /** Staging directory for the first member's data during a restore. */
  staging: string;
}

export function layoutOf({ configDir, dataDir, service }: HostsSpec): HostLayout {
  const tls = `${configDir}/tls`;
  const state = `${configDir}/pulumi-etcd`;
  return {
    tls,
    trust: `${tls}/ca`,
    revocations: `${configDir}/revocations`,
    state,
    nextUnit: `${state}/next.service`,
    record: `${state}/cluster.json`,
    bootstrap: `${state}/bootstrap.env`,
    unit: `/etc/systemd/system/${service}.service`,
    replaced: `/etc/systemd/system/${service}.service.replaced`,
    dropIns: `/etc/systemd/system/${service}.service.d`,
    adopted: `${state}/adopted.conf`,
    nextDropIn: `${state}/next.conf`,
    previous: `${state}/previous`,
    unadopted: `${state}/unadopted`,
    formerFiles: `${state}/former-certificates`,
    restarted: `${state}/restarted-`,
    installed: `${state}/installed`,
    log: `${dataDir}/member/wal`,
    kept: `${dataDir}/pulumi-etcd.json`,
    notes: `${state}/ledger.json`,
    inUse: `${state}/snapshot-in-use`,
    staging: `${dataDir}/member.restore`,
  };
}

export type Tool = "etcdctl" | "etcdutl";

/** Path of a tool that ships with etcd. Like a copied etcd binary, a copied tool has etcd's digest in its name. */
export function toolPath({ binary }: HostsSpec, tool: Tool): string {
  const [, digest = ""] = /\/pulumi-etcd\/etcd(-[0-9a-f]+)$/.exec(binary) ?? [];
  return binary.replace(/[^/]+$/, tool + digest);
}

export interface HostFolder {
  path: string;
  /** In the format of `chmod`. */
  mode: string;
  /** Owner and group in the format of `chown`. */
  owner: string;
}

export interface HostFile extends HostFolder {
  content: string;
}

/** A file of root that every user can read. */
export function rootFile(path: string, content: string): HostFile {
  return { path, mode: "0644", owner: "root:root", content };
}

/** The directories of a member, parents first. etcd refuses a data directory that other users can read. */
export function foldersOf(hosts: HostsSpec): HostFolder[] {
  const { tls, trust, state } = layoutOf(hosts);
  const root = "root:root";
  return [
    { path: hosts.configDir, mode: "0755", owner: root },
    { path: tls, mode: "0755", owner: root },
    { path: trust, mode: "0755", owner: root },
    { path: state, mode: "0755", owner: root },
    { path: hosts.dataDir, mode: "0700", owner: `${hosts.user}:${hosts.user}` },
  ];
}

/** A certificate's directory. etcd can read the server and peer directories; only root can read the client's. */
export function leafFolder(hosts: HostsSpec, name: string): HostFolder {
  const path = `${layoutOf(hosts).tls}/${name}`;
  return name === "client"
    ? { path, mode: "0700", owner: "root:root" }
    : { path, mode: "0750", owner: `root:${hosts.user}` };
}

/** Between the writes of the two files a handshake fails; etcd reads both files again at the next handshake. */
export function leafFiles(hosts: HostsSpec, name: string, leaf: { certificate: string; key: string }): HostFile[] {
  const { path, owner } = leafFolder(hosts, name);
  const keyMode = name === "client" ? "0600" : "0640";
  return [
    { path: `${path}/tls.crt`, mode: "0644", owner, content: leaf.certificate },
    { path: `${path}/tls.key`, mode: keyMode, owner, content: leaf.key },
  ];
}

/** The trust bundle, with a file for each key of the ConfigMap. */
export function trustFiles(hosts: HostsSpec, data: Record<string, string>): HostFile[] {
  const { trust } = layoutOf(hosts);
  return Object.entries(data).map(([key, content]) => rootFile(`${trust}/${key}`, content));
}

/** The bootstrap variables. systemd reads the file at every start of the service. */
export function bootstrapFile(hosts: HostsSpec, data: Bootstrap): HostFile {
  return rootFile(layoutOf(hosts).bootstrap, bootstrapText(data));
}

export function bootstrapText(data: Bootstrap): string {
  return BOOTSTRAP_KEYS.map((key) => `${key}="${data[key].replace(/["\\$`]/g, "\\$&")}"\n`).join("");
}

/** The bootstrap variables in the file's content; undefined if one is missing. */
export function bootstrapIn(content: string): Bootstrap | undefined {
  const values = BOOTSTRAP_KEYS.map((key) => new RegExp(`^\\s*${key}=["']?(.*?)["']?\\s*$`, "m").exec(content)?.[1]);
  if (values.includes(undefined)) return undefined;
  return Object.fromEntries(
    BOOTSTRAP_KEYS.map((key, i) => [key, values[i]!.replace(/\\(["\\$`])/g, "$1")]),
  ) as Bootstrap;
}

/** A member on a host. It also listens on 127.0.0.1 for clients on the same host, and serves its metrics only there. */
export function hostPlace(spec: MemberSpec, ordinal: number, trustRevision: string | undefined): MemberPlace {
  const hosts = spec.hosts!;
  const host = hosts.members[ordinal]!;
  const { tls, trust, revocations } = layoutOf(hosts);
  const forClients = clientListeners(host);
  const folderOf = (alias: "server" | "peer") => `${tls}/${certificateOf(spec.tls, alias)?.secretName ?? alias}`;
  return {
    name: host.name,
    host: memberAddress(spec, ordinal),
    clientHost: clientAddress(spec, ordinal),
    listen: {
      client: [...forClients.map(inUrl), ...(forClients.some(coversLoopback) ? [] : ["127.0.0.1"])],
      peer: inUrl(host.listenAddress),
      metrics: metricsAddress(host),
      ...(hosts.plaintextOnLoopback && { plaintext: "127.0.0.1" }),
    },
    dataDir: hosts.dataDir,
    server: folderOf("server"),
    peer: folderOf("peer"),
    trustFile: `${trust}/${trustRevision === undefined ? TRUST_BUNDLE_KEY : memberBundleKey(trustRevision)}`,
    crlFile: `${revocations}/${CRL_FILE}`,
  };
}

function coversLoopback(address: string): boolean {
  return isAny(address) || address.startsWith("127.");
}

function isAny(address: string): boolean {
  return address === "0.0.0.0" || canonicalIp(address) === "::";
}

/** The metrics port has no TLS, so only the host itself can reach it. */
export function metricsAddress(host: HostSpec): string {
  return clientListeners(host).find((address) => address.startsWith("127.")) ?? "127.0.0.1";
}

/** The address at which the host itself reaches a port of its member. */
export function dialledAddress(host: HostSpec, port = CLIENT_PORT): string {
  if (port === METRICS_PORT) return metricsAddress(host);
  const address = port === PEER_PORT ? host.listenAddress : clientListeners(host)[0]!;
  return isAny(address) ? "127.0.0.1" : address;
}
