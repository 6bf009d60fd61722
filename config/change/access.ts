import { type ConfigProblem, problem } from "../problems";
import { configuredUsers } from "../rules";
import { applicationOf, certificateOf, certificateSource, ownCertificates } from "../source";
import { keyName } from "../terms";
import type { EtcdSpec, TlsSpec } from "../types";
import { diffSpecs } from "./diff";
import { isAdmissionChange, isIssuerChange } from "./kinds";
import { source } from "./lines";

/** What a preview says about who can connect. */
export interface Access {
  notes: string[];
  warnings: string[];
}

/**
 * Empty unless the update adds or removes TLS, or changes the issuer or who is admitted, so that an unchanged stack
 * previews quietly.
 */
export function accessAfter(old: EtcdSpec | undefined, next: EtcdSpec): Access {
  const { tls } = next;
  if (!tls)
    return {
      notes: old?.tls ? ["afterwards, ports 2379 and 2380 need no certificate and encrypt nothing"] : [],
      warnings: [],
    };
  const changes = old?.tls && diffSpecs(old, next);
  const isDue = changes?.some((change) => isIssuerChange(change) || isAdmissionChange(change)) ?? true;
  // A stored spec may be older than the way in which the config is written now.
  const before = old && { ...old, defaulted: next.defaulted };
  const added = (linesOf: (spec: EtcdSpec) => string[]): string[] =>
    linesOf(next).filter((line) => !(before && linesOf(before).includes(line)));
  const admitted = [
    `afterwards, port 2379 admits ${clientsOf(next, tls)}`,
    `afterwards, port 2380 admits ${peersOf(tls)}`,
  ];
  const renamed = old?.tls ? renamedSecrets(old.tls, tls) : { notes: [], warnings: [] };
  return {
    notes: [...(isDue ? admitted : []), ...added(gatewayNotes), ...renamed.notes],
    warnings: [...renamed.warnings, ...added(metricsWarnings), ...added(withoutUser)],
  };
}

/** Each certificate source has its own default Secret names, so the user may not expect the rename. */
function renamedSecrets(old: TlsSpec, next: TlsSpec): Access {
  const isPaused = next.pauseCAChange && certificateSource(old) !== certificateSource(next);
  const lines = (old.clients ?? []).flatMap(({ alias, secretName }) => {
    const later = certificateOf(next, alias)?.secretName ?? secretName;
    if (later === secretName) return [];
    const entry = `${keyName("tls.clients")}[${applicationOf(alias)}]`;
    return isPaused
      ? `${entry}: move the pods from Secret ${secretName} to ${later} before you remove ${keyName("tls.pauseCAChange")}`
      : `${entry}: Secret ${later} replaces Secret ${secretName}`;
  });
  return isPaused ? { notes: [], warnings: lines } : { notes: lines, warnings: [] };
}

/**
 * The peer restriction is a default that depends on other keys, so changing those keys can remove it. The peer port knows
 * no users, so with `auth` that would give any certificate more access than the client port does.
 */
export function* lostPeerLimit({ tls: old }: EtcdSpec, { tls, auth, defaulted }: EtcdSpec): Iterable<ConfigProblem> {
  if (!old?.peer || !tls || tls.peer || !auth || !defaulted?.includes("membersOnly")) return;
  if (!(!old.secrets && tls.secrets) && !(old.issuer && !tls.issuer)) return;
  const rule = "would be turned off by this change, so that any certificate of the CA could read all data on port 2380";
  yield problem(
    "tls.peer.membersOnly",
    undefined,
    rule,
    "Set it to true to keep admitting only members, or else to false",
  );
}

/** Settings that break clients that use HTTP instead of gRPC. */
function gatewayNotes({ tls, auth, defaulted }: EtcdSpec): string[] {
  const gateway = "etcd's HTTP gateway (/v3/..., which APISIX and Patroni use)";
  if (tls?.client.allowedNames && defaulted?.includes("allowedNames"))
    return [
      `the issuer signs for others, so only the cluster's own certificates are admitted, and ${gateway} does not work. To change that, set ${keyName("tls.client.allowedNames")}. See docs/security.md`,
    ];
  if (tls?.client.allowedNames)
    return [`with ${keyName("tls.client.allowedNames")}, ${gateway} does not work. See docs/security.md`];
  if (!auth?.enabled || tls?.client.auth !== "required" || tls.clients?.some(({ commonName }) => !commonName))
    return [];
  return [
    `with ${keyName("auth.enabled")}, ${gateway} refuses client certificates that have a common name. Give such clients an entry in ${keyName("tls.clients")} with commonName: "", and a password`,
  ];
}

/** The client port admits clients by DNS name, and the metrics port checks that name against the caller's address. */
function metricsWarnings({ tls, monitoring }: EtcdSpec): string[] {
  if (!tls?.client.allowedNames || !monitoring?.tls) return [];
  return [
    `with ${keyName("tls.client.allowedNames")}, the port of ${keyName("monitoring.tls")} refuses the metrics exporter's certificate. Remove one of the two keys. See docs/monitoring.md`,
  ];
}

function signers(tls: TlsSpec): string {
  const { issuer, issuerRef, ca, trustedCAs } = tls;
  const others = ownCertificates(tls).flatMap((leaf) =>
    leaf.issuerRef ? [`${leaf.issuerRef.kind} ${leaf.issuerRef.name}`] : [],
  );
  const parent = issuer?.issuerRef && `the root of ${issuer.issuerRef.kind} ${issuer.issuerRef.name}`;
  const own = parent ? [parent] : issuerRef ? others : [ca ? source(tls) : "the members' CAs"];
  return [...new Set([...own, ...(trustedCAs.length > 0 ? ["tls.trustedCAs"] : [])])].join(" or ");
}

function clientsOf({ auth }: EtcdSpec, tls: TlsSpec): string {
  const { auth: certificates, alsoPlaintext, allowedNames } = tls.client;
  const user = auth?.enabled ? ", subject to etcd's authentication" : "";
  if (alsoPlaintext || certificates === "none") return `anyone${user}`;
  if (!allowedNames) return `every certificate of ${signers(tls)}${user}`;
  return `the cluster's own certificates${allowedNames.length > 0 ? ` and those for ${allowedNames.join(", ")}` : ""}${user}`;
}

function peersOf(tls: TlsSpec): string {
  return tls.peer ? "only members" : `every certificate of ${signers(tls)}`;
}

/** Applications whose certificates name a user that is not in the config. */
function withoutUser(spec: EtcdSpec): string[] {
  const { auth, tls } = spec;
  if (!auth?.enabled || !auth.users) return [];
  const users = ["", ...configuredUsers(spec)];
  return (tls?.clients ?? [])
    .filter(({ commonName }) => !users.includes(commonName))
    .map(
      ({ alias, commonName }) =>
        `${keyName("tls.clients")}[${applicationOf(alias)}]: ${keyName("auth.users")} has no user ${JSON.stringify(commonName)}, so etcd denies the requests of this certificate. Add the user, or correct commonName`,
    );
}
