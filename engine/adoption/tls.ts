import type { X509Certificate } from "node:crypto";
import { isLoopback, keyName } from "../../config";
import type { InstalledEtcd } from "../ports";
import { anchorsOf, certificatesOf, chainsTo, endOf, inOneLine, issued } from "../x509";
import { argumentAt, type Candidate, type Difference, type Keep, ONE_AT_A_TIME, RESTART, setting } from "./difference";
import { caFiles, clientAuthOf, hasTls, leafOfRunning } from "./running-tls";
import { clientUrls, hostOf, schemeOf, urlsOf } from "./urls";

/* Compares whom a member admits. */

export function* tls({ spec, etcd }: Candidate): Iterable<Difference> {
  if (!hasTls(etcd)) return;
  const refusal = { name: "tls", path: "adopt", mustStay: true };
  if (caFiles(etcd).length === 0) {
    const ca = `the CA of ${leafOfRunning(etcd, "server")?.certificate}`;
    const what = "uses TLS without --trusted-ca-file and --peer-trusted-ca-file, so its CA is not known";
    yield { ...refusal, what, byHand: `${ONE_AT_A_TIME}, set --peer-trusted-ca-file to a file with ${ca}, ${RESTART}` };
  }
  if (etcd.refusesUpdates) {
    const what =
      "accepts neither its server nor its peer certificate as a client certificate, so the update cannot connect to it";
    const ca = "the CA of a certificate that is valid for clients, usually the peer's";
    yield { ...refusal, what, byHand: `${ONE_AT_A_TIME}, add ${ca}, to the --trusted-ca-file bundle, ${RESTART}` };
  }
  if (spec.tls) return;
  const keep: Keep = { fix: "Set tls. A later update can remove it", edits: [[["tls"], {}, "unless set"]] };
  yield { ...refusal, path: "tls", what: "uses TLS", keep };
}

const AUTH_NOW = {
  required: "uses the common name of a client certificate as the user name",
  verify:
    "requires a certificate without --client-cert-auth. With that flag, its HTTP gateway would refuse clients that have a password and a common name, such as Patroni",
  none: "admits clients without a certificate",
};

function servesTls(etcd: InstalledEtcd): boolean {
  return clientUrls(etcd).some((url) => schemeOf(url) === "https");
}

export function* clientAuth({ spec, etcd }: Candidate): Iterable<Difference> {
  const [found, wanted] = [clientAuthOf(etcd), spec.tls?.client.auth];
  if (!servesTls(etcd) || wanted === undefined || found === wanted) return;
  const fix = `Set it to ${found}, and change it in a later update`;
  yield {
    name: "client-cert-auth",
    path: "tls.client.auth",
    value: wanted,
    what: AUTH_NOW[found],
    keep: { ...setting(["tls", "client", "auth"], found, clientAuthOf), fix },
    byHand: `${ONE_AT_A_TIME}, give the members the same --client-cert-auth and --trusted-ca-file, ${RESTART}`,
    mustStay: true,
  };
}

function plaintextOf(etcd: InstalledEtcd): "none" | "local" | "all" {
  const plain = clientUrls(etcd).filter((url) => schemeOf(url) === "http");
  if (plain.length === 0) return "none";
  const hasOthers = clientUrls(etcd).some((url) => !isLoopback(hostOf(url)));
  return hasOthers && plain.every((url) => isLoopback(hostOf(url))) ? "local" : "all";
}

export function* plaintext({ spec, etcd }: Candidate): Iterable<Difference> {
  const found = plaintextOf(etcd);
  const isKept = found === "local" ? spec.hosts!.plaintextOnLoopback : spec.tls?.client.alsoPlaintext;
  if (!spec.tls || found === "none" || isKept) return;
  const key = found === "local" ? "plaintextOnLoopback" : "alsoPlaintext";
  const fix = "Set it, and remove it in a later update when all clients use TLS";
  yield {
    name: "listen-client-urls",
    path: `tls.client.${key}`,
    what: `serves ${found === "local" ? "local " : hasTls(etcd) ? "some " : ""}clients without TLS, and would refuse them`,
    keep: { ...setting(["tls", "client", key], true, plaintextOf), fix },
  };
}

function casIn(etcd: InstalledEtcd, ...paths: (string | undefined)[]): X509Certificate[] {
  const all = paths.flatMap((path) => certificatesOf(etcd.certificates[path ?? ""] ?? ""));
  return all.filter((ca) => endOf(ca) > etcd.now);
}

/** A renewed CA admits the same certificates. */
function isAmong(ca: X509Certificate, others: X509Certificate[]): boolean {
  return others.some((other) => other.subject === ca.subject && other.publicKey.equals(ca.publicKey));
}

function nameOf({ fingerprint256 }: X509Certificate): string {
  return `ca-${fingerprint256.replaceAll(":", "").slice(0, 8).toLowerCase()}`;
}

function clientCas(etcd: InstalledEtcd): X509Certificate[] {
  return servesTls(etcd) ? casIn(etcd, etcd.flags["trusted-ca-file"]) : [];
}

function trustedByPeers(etcd: InstalledEtcd): X509Certificate[] {
  const servesPeers = urlsOf(etcd, "listen-peer-urls").some((url) => schemeOf(url) === "https");
  return servesPeers ? casIn(etcd, etcd.flags["peer-trusted-ca-file"]) : [];
}

/** The CAs of the member's own certificates, and the CAs above them. */
function signersOf(etcd: InstalledEtcd, ...aliases: ("server" | "peer")[]): X509Certificate[] {
  const cas = casIn(etcd, ...caFiles(etcd));
  const leaves = aliases.map((alias) => etcd.certificates[leafOfRunning(etcd, alias)?.certificate ?? ""] ?? "");
  const found = new Set(cas.filter((ca) => leaves.some((leaf) => anchorsOf(leaf, String(ca)).length > 0)));
  for (const each of found) for (const ca of cas) if (issued(ca, each)) found.add(ca);
  return [...found];
}

/** The CAs that the program lists in `tls.trustedCAs`. */
function listedCas({ program }: Candidate): X509Certificate[] {
  const listed = (argumentAt(program, ["tls", "trustedCAs"]) ?? []) as { pem: string }[];
  return listed.flatMap(({ pem }) => certificatesOf(pem));
}

/** The CAs that clients rely on must stay. Only `tls.ca` asks for another CA for the members' own certificates. */
export function* lostCas(member: Candidate): Iterable<Difference> {
  const { spec, etcd, program, ca } = member;
  const hasOwnCa = argumentAt(program, ["tls", "ca"]) != null;
  if (!program || !spec.tls || !servesTls(etcd) || (ca === undefined && !hasOwnCa)) return;
  const coming = [...listedCas(member), ...certificatesOf(ca ?? "")];
  const signers = signersOf(etcd, "server", "peer");
  const used = [...clientCas(etcd), ...signersOf(etcd, "server")];
  for (const each of used.filter((one, index) => !isAmong(one, [...coming, ...used.slice(0, index)]))) {
    const isSigner = isAmong(each, signers);
    if (isSigner && (hasOwnCa || spec.tls.pauseCAChange)) continue;
    const isReplaced = isSigner && !signersOf(etcd, "server").some((one) => isAmong(one, coming));
    const presentOn = (other: InstalledEtcd): string => (isAmong(each, clientCas(other)) ? "trusted" : "not trusted");
    const trust: Keep = { fix: "Add it", edits: [[["tls", "trustedCAs"], [{ pem: String(each) }]]], presentOn };
    const pause = setting(["tls", "pauseCAChange"], true);
    const path = member.issues ? "tls.trustedCAs" : "ca";
    yield {
      name: nameOf(each),
      path: isReplaced ? "tls.pauseCAChange" : path,
      what: `trusts the CA ${inOneLine(each.subject)}, and would lock out the clients that use it`,
      keep: isReplaced ? pause : member.issues ? trust : undefined,
      byHand: `To trust it on all members, add it to ${path}`,
    };
  }
}

/** No port may admit a certificate that it refuses now. If clients need one, `peerCas` covers the peer port. */
export function* addedCas(member: Candidate): Iterable<Difference> {
  const { spec, etcd, all, program, ca = "" } = member;
  const port = clientCas(etcd).length > 0 ? "client" : "peer";
  const trusted = port === "client" ? clientCas(etcd) : trustedByPeers(etcd);
  const hasNames = port === "client" ? spec.tls?.client.allowedNames : spec.tls?.peer;
  if (!program || !spec.tls || trusted.length === 0 || hasNames) return;
  // Members have one trust bundle. It has every CA that any of them has on either port, at least until the update ends.
  const kept = all.flatMap((each) => casIn(each, ...caFiles(each)));
  const coming = [...certificatesOf(ca), ...kept].filter((each) => endOf(each) > etcd.now);
  for (const [index, each] of coming.entries()) {
    const isKnown = isAmong(each, [...trusted, ...listedCas(member), ...coming.slice(0, index)]);
    if (isKnown || chainsTo(String(each), trusted.join(""))) continue;
    const names = `To admit only certain names, set ${keyName(port === "client" ? "tls.client.allowedNames" : "tls.peer.membersOnly")}`;
    yield {
      name: nameOf(each),
      path: isAmong(each, kept) ? "adopt" : "ca",
      what: `would admit every client with a certificate below the CA ${inOneLine(each.subject)}, which its ${port} port does not trust now`,
      byHand: isAmong(each, kept)
        ? `Members have one trust bundle for all hosts and both ports, which has this CA at least until the adoption ends. ${names}`
        : "Remove that CA from `ca`, unless it signs the new certificates. Members need no root above an intermediate CA",
    };
  }
}

/** With one trust bundle, only names can keep the clients' certificates off the peer port. */
export function* peerCas({ spec, etcd }: Candidate): Iterable<Difference> {
  const trusted = trustedByPeers(etcd);
  const hasNames = spec.tls?.peer || Object.keys(etcd.flags).some((flag) => flag.startsWith("peer-cert-allowed-"));
  if (!spec.tls || hasNames || trusted.length === 0) return;
  if (clientCas(etcd).every((ca) => isAmong(ca, trusted))) return;
  const fix = "Set it, so that the peer port keeps rejecting client certificates";
  yield {
    name: "peer-trusted-ca-file",
    path: "tls.peer.membersOnly",
    what: "has different CAs for peers and clients, but would trust both on its peer port",
    keep: { ...setting(["tls", "peer", "membersOnly"], true), fix },
  };
}
