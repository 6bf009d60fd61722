import { canonicalIp, keyName } from "../../../../config";
import type { AdoptionProblem, ArgumentEdit } from "../../../ports";
import { type Candidate, mismatch, nameOf } from "./candidate";
import { caFiles, clientAuthOf, leafOfRunning } from "./tls";
import { clientUrls, hostOf, isLoopback, schemeOf, urlsOf } from "./urls";

/** The member must keep accepting the same clients, and no others. */
export function* tlsProblems(member: Candidate): Iterable<AdoptionProblem> {
  const { spec, etcd } = member;
  const name = nameOf(member);
  const clients = clientUrls(etcd).map(schemeOf);
  if (![...clients, ...urlsOf(etcd, "listen-peer-urls").map(schemeOf)].includes("https")) return;
  if (caFiles(etcd).length === 0) {
    const rule = `${name} uses TLS without --trusted-ca-file and --peer-trusted-ca-file, so its CA is not known`;
    const fix = `Start etcd with the CA of ${leafOfRunning(etcd, "server")?.certificate} in --peer-trusted-ca-file first`;
    return yield mismatch("adopt", true, rule, fix);
  }
  if (member.refusesUpdates) {
    const rule = `${name} accepts neither its server nor its peer certificate as a client certificate, so the update cannot connect to it`;
    const fix =
      "Add the CA of a certificate that is valid for clients, usually the peer's, to the --trusted-ca-file bundle, and restart the members one at a time";
    yield mismatch("adopt", true, rule, fix);
  }
  if (!spec.tls) {
    const rule = `is required, because ${name} uses TLS`;
    yield mismatch("tls", undefined, rule, "Set tls. A later update can remove it", [["tls"], {}, "unless set"]);
  }
  if (clients.includes("https")) yield* authProblems(member);
  if (clients.includes("http")) yield* plaintextProblems(member);
  if (member.hasTwoCas && !spec.tls?.peer) {
    const rule = `must be true: ${name} has different CAs for peers and clients, but will trust both on each port`;
    const fix = "Set it, so that the peer port keeps rejecting client certificates";
    yield mismatch("tls.peer.membersOnly", undefined, rule, fix, [["tls", "peer", "membersOnly"], true]);
  }
}

const AUTH_NOW = {
  required: "uses the common name of a client certificate as the user name",
  verify:
    "requires a certificate without --client-cert-auth. With that flag, its HTTP gateway would refuse clients that have a password and a common name, such as Patroni",
  none: "admits clients without a certificate",
};

function* authProblems(member: Candidate): Iterable<AdoptionProblem> {
  const [found, wanted = "required"] = [clientAuthOf(member.etcd), member.spec.tls?.client.auth];
  if (found === wanted) return;
  const fix = `Set it to ${found}, and change it in a later update`;
  const edit: ArgumentEdit = [["tls", "client", "auth"], found];
  yield mismatch("tls.client.auth", wanted, `${nameOf(member)} ${AUTH_NOW[found]}`, fix, edit);
}

function* plaintextProblems(member: Candidate): Iterable<AdoptionProblem> {
  const { spec, etcd } = member;
  const plain = clientUrls(etcd).filter((url) => schemeOf(url) === "http");
  const hasOthers = clientUrls(etcd).some((url) => !isLoopback(hostOf(url)));
  const isLocal = hasOthers && plain.every((url) => isLoopback(hostOf(url)));
  if (isLocal ? spec.hosts!.plaintextOnLoopback : spec.tls?.client.alsoPlaintext) return;
  const key = isLocal ? "plaintextOnLoopback" : "alsoPlaintext";
  const rule = `must be true, because ${nameOf(member)} serves ${isLocal ? "local" : "some"} clients without TLS`;
  const fix = "Set it, and remove it in a later update when all clients use TLS";
  yield mismatch(`tls.client.${key}`, false, rule, fix, [["tls", "client", key], true]);
}

export function tlsWarnings({ hasTwoCas }: Candidate): string[] {
  if (!hasTwoCas) return [];
  return [
    `will admit the certificates of its peers' CA on the client port, because members have one trust bundle. To limit the clients, set ${keyName("tls.client.allowedNames")}`,
  ];
}

/**
 * The names that the member's allowed-CN and allowed-hostname flags require in the certificates that the program
 * issues.
 */
export function requiredNames({ etcd: { flags } }: Candidate): ArgumentEdit[] {
  const first = (flag: string): string[] => flags[flag]?.split(",").slice(0, 1) ?? [];
  const named = (alias: string, name: string): ArgumentEdit => [
    ["tls", "certificates", { alias }, canonicalIp(name) ? "ipAddresses" : "dnsNames"],
    [name],
  ];
  return [
    ...first("peer-cert-allowed-cn").map(
      (name): ArgumentEdit => [["tls", "certificates", { alias: "peer" }, "commonName"], name],
    ),
    ...first("peer-cert-allowed-hostname").map((name) => named("peer", name)),
    ...first("client-cert-allowed-hostname").flatMap((name) => [named("client", name), named("server", name)]),
  ];
}
