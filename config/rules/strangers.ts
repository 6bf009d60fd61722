import { qualifiedClientName } from "../names";
import { type ConfigProblem, problem } from "../problems";
import { same } from "../same";
import { certificateOf, ownCertificates } from "../source";
import { keyName } from "../terms";
import type { EtcdSpec, IssuerRef, TlsSpec } from "../types";
import { isAtLeast } from "../versions";
import { ALLOWED_NAMES, MEMBERS_ONLY, WITH_LISTS } from "./admission";

/* etcd admits every certificate of a CA that it trusts. If that CA signs for others, only names keep them out. */

/** What the members of an existing cluster admit. */
export interface Admitted {
  /** `tls.client.allowedNames`. Undefined: any name, or they have no TLS. */
  names: string[] | undefined;
  /** The shared CA that they trust until this update ends. */
  sharedCa?: string | undefined;
}

/** How messages name the CAs that the user supplies. */
export const SUPPLIED_CA = "the supplied CA";

/** Names a CA that signs for others, as far as the config shows. Only the live object shows the type of an Issuer. */
export function sharedCaOf(tls: TlsSpec | undefined): string | undefined {
  if (tls?.secrets) return SUPPLIED_CA;
  const parent = tls?.issuer?.issuerRef;
  if (parent) return `the root of ${parent.kind} ${parent.name}`;
  const isShared = (ref: IssuerRef | undefined): boolean =>
    ref !== undefined && (ref.kind !== "Issuer" || ref.apiGroup !== "cert-manager.io");
  const shared = ownCertificates(tls).find(({ issuerRef }) => isShared(issuerRef))?.issuerRef;
  return shared && `${shared.kind} ${shared.name}`;
}

/** Whether a new cluster gets `tls.client.allowedNames: []` unasked. Takes the spec without that default. */
export function admitsOnlyOwnByDefault(spec: EtcdSpec): boolean {
  const { tls, migrate } = spec;
  if (!tls || tls.secrets || !sharedCaOf(tls) || !leavesClientsOpen(spec)) return false;
  const issuerOf = (alias: "server" | "client"): IssuerRef | undefined => certificateOf(tls, alias)?.issuerRef;
  // An issuer that signs the members' names also signs the client's, which is in the same domain. Another one may not.
  const signsNames = same(issuerOf("server"), issuerOf("client"));
  const hasOtherClients = migrate !== undefined || tls.trustedCAs.length > 0;
  return signsNames && !hasOtherClients && !leavesPeersOpen(spec) && costsOfNames(spec).length === 0;
}

/**
 * Asks for a choice wherever a default would admit strangers, or lock out the clients of an existing cluster.
 *
 * @param sharedCa names the spec's CA that signs for others, if it has one
 * @param before absent for a new cluster
 */
export function strangerProblems(spec: EtcdSpec, sharedCa: string | undefined, before?: Admitted): ConfigProblem[] {
  const { tls, defaulted } = spec;
  if (!tls) return [];
  const names = tls.client.allowedNames;
  if (leavesClientsOpen(spec)) {
    // A list ends before the old CA does.
    const ca = sharedCa ?? (before?.names && before.sharedCa);
    const keepsDefault = names && (!before || listedNames(spec, before.names)?.length === 0);
    if (ca && !keepsDefault) return [clientProblem(spec, ca, before)];
  }
  const meansAny = !names && !defaulted?.includes("allowedNames");
  return sharedCa && !meansAny && leavesPeersOpen(spec) ? [peerProblem(sharedCa)] : [];
}

/** Whether the config does not say whom the client port admits. */
function leavesClientsOpen({ tls, defaulted, extraArgs }: EtcdSpec): boolean {
  const isChosen = tls?.client.auth === "none" || "client-cert-allowed-hostname" in extraArgs;
  return !isChosen && defaulted?.includes("allowedNames") === true;
}

/** The peer port has to admit the old members of a migration, and gets its default afterwards. */
function leavesPeersOpen({ tls, defaulted, extraArgs, migrate }: EtcdSpec): boolean {
  const hasFlag = Object.keys(extraArgs).some((flag) => flag.startsWith("peer-cert-allowed-"));
  return !tls?.peer && !hasFlag && !migrate && defaulted?.includes("membersOnly") === true;
}

/** The names that a user has listed. */
function listedNames(spec: EtcdSpec, names: string[] | undefined): string[] | undefined {
  return names?.filter((name) => name !== qualifiedClientName(spec));
}

/** What in this config does not work with a list of names. */
function costsOfNames({ tls, settings, extraArgs, monitoring, version }: EtcdSpec): string[] {
  const usesGateway =
    settings?.httpPort !== undefined ||
    extraArgs["enable-grpc-gateway"] === "true" ||
    tls?.client.auth === "verify" ||
    tls?.clients?.some(({ commonName }) => commonName === "");
  return [
    ...(usesGateway ? ["this config has HTTP clients"] : []),
    ...(monitoring?.tls ? [`it does not work with ${keyName("monitoring.tls")}`] : []),
    ...(isAtLeast(version, WITH_LISTS) ? [] : [`it needs etcd ${WITH_LISTS}`]),
  ];
}

/** The lines are valid in YAML and in TypeScript. */
function clientProblem(spec: EtcdSpec, ca: string, before: Admitted | undefined): ConfigProblem {
  const listed = JSON.stringify(listedNames(spec, before?.names) ?? []);
  const peer = leavesPeersOpen(spec) ? " and `peer: { membersOnly: true }`" : "";
  const isSupplied = spec.tls!.secrets !== undefined || spec.hosts !== undefined;
  const others = isSupplied ? "each supplied client certificate" : "each other client's certificate";
  const costs = ["A list turns etcd's HTTP gateway off", ...costsOfNames(spec)].join(", and ");
  return problem(
    ALLOWED_NAMES,
    undefined,
    `must be set, because etcd would otherwise admit every certificate of ${ca}, whoever it was issued to`,
    [
      `To admit only the cluster's own certificates, add \`client: { allowedNames: ${listed} }\`${peer} to ${keyName("tls")}, and list a DNS name or IP address of ${others}`,
      costs,
      `To admit every certificate of the CA${before && !before.names ? ", which locks no client out" : ""}, add \`client: { allowedNames: "any" }\``,
      "See docs/security.md#restrict-access-by-name",
    ].join(". "),
  );
}

function peerProblem(ca: string): ConfigProblem {
  return problem(
    MEMBERS_ONLY,
    undefined,
    `must be set, because every certificate of ${ca} could otherwise read and change the data through port 2380`,
    `To admit only members, add \`peer: { membersOnly: true }\` to ${keyName("tls")}. Their certificates must have the first member's name. To admit every certificate of the CA, add \`peer: { membersOnly: false }\`. See docs/security.md#restrict-access-by-name`,
  );
}
