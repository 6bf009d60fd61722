import { type Alias, type ClientTlsSpec, certificateOf, type EtcdSpec, goBoolean, isLoopback } from "../../config";
import type { MemberTls, Stage } from "../../manifests";
import type { RunningEtcd } from "../ports";
import { clientPlace, clientUrls, hostOf, schemeOf, urlsOf } from "./urls";

/** Paths of a certificate and its key. */
export interface LeafPaths {
  certificate: string;
  key: string;
}

type MemberAlias = Exclude<Alias, "metrics-exporter">;

/** The stage that matches the schemes that the member currently serves. */
export function stageOfRunning(etcd: RunningEtcd, preferred: string): Stage {
  const stage = { http: "plain", https: "tls" } as const;
  const { address, scheme } = clientPlace(etcd, preferred);
  const urls = clientUrls(etcd);
  const isPlainThere = urls.some((url) => schemeOf(url) === "http" && hostOf(url) === address && !isLoopback(address));
  const hasBoth = (scheme === "http" || isPlainThere) && urls.some((url) => schemeOf(url) === "https");
  return {
    peer: stage[schemeOf(urlsOf(etcd, "listen-peer-urls")[0])],
    client: hasBoth ? "bridge" : stage[scheme],
  };
}

export function hasTls(etcd: RunningEtcd): boolean {
  return [...clientUrls(etcd), ...urlsOf(etcd, "listen-peer-urls")].some((url) => schemeOf(url) === "https");
}

export function clientAuthOf({ flags }: RunningEtcd): ClientTlsSpec["auth"] {
  if (goBoolean(flags["client-cert-auth"] ?? "")) return "required";
  return flags["trusted-ca-file"] ? "verify" : "none";
}

function leafIn({ flags }: RunningEtcd, plane: "" | "peer-"): LeafPaths | undefined {
  const [certificate, key] = [flags[`${plane}cert-file`], flags[`${plane}key-file`]];
  return certificate && key ? { certificate, key } : undefined;
}

/** The files with the CA certificates that the member accepts. */
export function caFiles({ flags }: RunningEtcd): string[] {
  return [...new Set([flags["trusted-ca-file"], flags["peer-trusted-ca-file"]])].filter((file) => file !== undefined);
}

/** The certificate that the member presents on a port. A port without TLS will get the other port's certificate. */
export function leafOfRunning(etcd: RunningEtcd, alias: "server" | "peer"): LeafPaths | undefined {
  const [server, peer] = [leafIn(etcd, ""), leafIn(etcd, "peer-")];
  return alias === "server" ? (server ?? peer) : (peer ?? server);
}

/**
 * The TLS settings of a member with TLS, as if this program had started it. Its certificates are in the directories
 * that the spec names, so that they can be replaced there. The peer certificate gets a separate directory if it differs
 * from the server certificate.
 */
export function tlsOfRunning(etcd: RunningEtcd, { tls }: Pick<EtcdSpec, "tls">): MemberTls {
  const folder = (alias: MemberAlias) => certificateOf(tls, alias)?.secretName ?? "server";
  const isOther = leafOfRunning(etcd, "peer")?.certificate !== leafOfRunning(etcd, "server")?.certificate;
  return {
    certificates: [
      { alias: "server", secretName: folder("server") },
      { alias: "peer", secretName: isOther ? "peer" : folder("peer") },
      { alias: "client", secretName: folder("client") },
    ],
    client: { auth: clientAuthOf(etcd), alsoPlaintext: false },
    minVersion: tls?.minVersion,
    cipherSuites: tls?.cipherSuites,
  };
}
