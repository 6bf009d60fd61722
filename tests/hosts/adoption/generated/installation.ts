import type { Layout } from "../layouts";

/** What may differ between the hosts of one installation. */
export interface Host {
  user: { name: string; group: string };
  /** The folder of etcd's programs. */
  programs: string;
  dataDir: string;
  /** Flags whose values are not etcd's defaults. */
  tuning: Record<string, string | number>;
  /** Whether its bundle has a second CA for clients. */
  trustsPartner: boolean;
}

export interface Tls {
  cas: "one CA" | "an intermediate CA" | "separate CAs for peers and clients";
  clientCertificates: "required" | "verified" | "not asked for";
  coversPeers: boolean;
  operatorHas: "no key" | "the key" | "the key, and passes the root too";
}

/** An etcd that somebody else has set up. */
export interface Installation {
  seed: number;
  release: Layout["release"];
  hosts: Host[];
  /** N stands for the member's number, and IP for its address. */
  names: "nodeN" | "etcd_N" | "Etcd-N" | "etcd-IP" | "etcd N" | "default";
  peers: "the host's address" | "a private network" | "loopback";
  clients: "the host's address" | "all addresses" | "two addresses";
  usesDns: boolean;
  /** The listener for clients on 127.0.0.1. */
  loopback: "none" | "the same scheme" | "plaintext";
  metrics?: "127.0.0.1" | "0.0.0.0";
  logFile?: string;
  links: ("data" | "binary" | "certificates")[];
  style: "flags" | "environment file" | "config file" | "wrapper script" | "drop-in" | "packaged unit";
  extras: ("sandbox" | "Restart=always" | "ExecStartPre")[];
  /** A setting that no block can keep, so the preview must refuse it by name. */
  strange?: { in: "the unit" | "a drop-in" | "the config file"; name: string; value: string };
  /** Whether its config file has a retention without a mode, which etcd 3.5 ignores. */
  ignoresRetention?: boolean;
  openFiles?: string;
  secret?: { name: string; value: string };
  tls?: Tls;
}

/** A data directory that has files of another program, too. */
export const SHARED_DIRECTORY = "/srv/data";

export function tuningFlags(tuning: Host["tuning"]): string[] {
  return Object.entries(tuning).map((flag) => `--${flag.join("=")}`);
}

export function titleOf(installation: Installation): string {
  const { seed, release, hosts, names, peers, clients, usesDns, loopback, metrics } = installation;
  const { logFile, links, style, extras, secret, tls, strange, ignoresRetention, openFiles } = installation;
  const each = (text: (host: Host) => string) => [...new Set(hosts.map(text))].filter(Boolean).join(" or ");
  const parts = [
    `${hosts.length} of etcd ${release} named "${names}"`,
    `peers on ${peers}`,
    `clients on ${clients}`,
    usesDns && "DNS names",
    loopback !== "none" && `${loopback} on loopback`,
    metrics && `metrics on ${metrics}`,
    `user ${each(({ user }) => `${user.name}:${user.group}`)}`,
    `binary in ${each(({ programs }) => programs)}`,
    `data in ${each(({ dataDir }) => (dataDir === SHARED_DIRECTORY ? "a shared directory" : dataDir))}`,
    logFile && `log in ${logFile}`,
    links.length > 0 && `links for ${links.join(" and ")}`,
    style,
    each(({ tuning }) => tuningFlags(tuning).join(" ")),
    ...extras,
    strange && `${strange.name} in ${strange.in}`,
    ignoresRetention && "a retention without a mode",
    openFiles && `LimitNOFILE=${openFiles}`,
    secret && `secret ${secret.name}${secret.value.includes("\n") ? " with several lines" : ""}`,
    tls ? `${tls.cas}${tls.coversPeers ? "" : " for clients only"}` : "no TLS",
    hosts.some((host) => host.trustsPartner) && each((host) => (host.trustsPartner ? "a second CA" : "no second CA")),
    tls && `client certificates ${tls.clientCertificates}, the operator has ${tls.operatorHas}`,
  ];
  return `seed ${seed}: ${parts.filter(Boolean).join(", ")}`;
}
