import type { X509Certificate } from "node:crypto";
import {
  canonicalIp,
  certificateOf,
  droppedHosts,
  type EtcdSpec,
  endpointsOf,
  headlessServiceName,
  type KeySpec,
  keyName,
  type LeafSpec,
  lostServerNames,
  MAX_REPLICAS,
  memberDnsNames,
  namespaceDomain,
} from "../../../config";
import type { Observation } from "../../cluster";
import { expected } from "../../ports";
import { givenFiles } from "../../sources";
import { certificatesOf, coversName, type NamesAndKey, namesAndKeyOf, requestedNamesAndKey } from "../../x509";
import { type Cause, cannotTell } from "./cause";

/** The new certificates on hosts, where the spec does not describe them. */
export interface Handed {
  /** Keyed by directory. Absent if the preview does not know them yet. */
  leaves?: Record<string, { certificate: string }> | undefined;
  /** The server certificate that is requested from `tls.ca`. */
  ownServer?: LeafSpec | undefined;
}

/** The server certificate now and after the update. */
export interface ServerChange {
  served: NamesAndKey;
  /** Absent if the preview cannot know it. */
  coming: NamesAndKey | undefined;
}

type Side = "server" | "client";

/** Undefined if members have no server certificate. */
export async function readServerChange(
  observation: Observation,
  previous: EtcdSpec | undefined,
  spec: EtcdSpec,
  handed: Handed,
): Promise<ServerChange | undefined> {
  const [current, given] = await readLeaves(observation, spec, handed, "server");
  if (!current) return undefined;
  const served = namesAndKeyOf(current);
  const asked = spec.hosts ? handed.ownServer : askedServer(spec);
  if (given || !asked) return { served, coming: given && namesAndKeyOf(given) };
  const coming = requestedNamesAndKey(asked);
  const before = previous && askedServer(previous);
  if (!before) return { served, coming };
  // An issuer may add names to the requested ones, and the same issuer will add them again.
  const keepsIssuer = JSON.stringify(before.issuerRef) === JSON.stringify(asked.issuerRef);
  const dropped = lostServerNames(previous, spec);
  const added = keepsIssuer ? served.names.filter((name) => !dropped.includes(name)) : [];
  return { served: { ...served, key: before.privateKey }, coming: { ...coming, names: [...coming.names, ...added] } };
}

function askedServer({ tls, hosts }: EtcdSpec): LeafSpec | undefined {
  return tls?.secrets || hosts ? undefined : certificateOf(tls, "server");
}

/** Returns the certificate in use, and its replacement if that was issued externally. */
async function readLeaves(
  { cluster, liveTls }: Observation,
  { tls }: EtcdSpec,
  { leaves }: Handed,
  side: Side,
): Promise<(X509Certificate | undefined)[]> {
  const [inUse, original] = [certificateOf(liveTls, side)?.secretName, tls!.secrets?.[side]];
  const [current, secret] = await Promise.all([
    inUse === undefined ? undefined : cluster.secret(inUse),
    original ? cluster.get("v1", "Secret", original) : undefined,
  ]);
  const files = givenFiles(secret);
  const coming = files && "material" in files ? files.material : leaves?.[certificateOf(tls, side)!.secretName];
  return [current, coming].map((leaf) => firstOf(leaf?.certificate));
}

/** Ignores a corrupt certificate: no client can depend on it, and the update may be about to replace it. */
function firstOf(pem = ""): X509Certificate | undefined {
  try {
    return certificatesOf(pem)[0];
  } catch (error) {
    return void expected(error, "invalid");
  }
}

export function serverCauses(
  { served, coming }: ServerChange,
  previous: EtcdSpec | undefined,
  spec: EtcdSpec,
): Cause[] {
  if (!coming) return [UNKNOWN_SERVER];
  const unused = namesOfNobody(previous, spec);
  const lost = served.names.filter((name) => !coversName(coming.names, name) && !unused.includes(name));
  return [...nameCauses(lost, coming, previous, spec), ...keyCauses(served.key, coming.key, spec)];
}

const UNKNOWN_SERVER: Cause = {
  kind: "certificate/names",
  change: "the server certificate is not known yet",
  victims: "clients that depend on its names or its key type",
  fix: "keep both",
  hits: cannotTell,
  onlyIf: "the new server certificate lacks a name of the current one, or has a different key type",
};

/**
 * Names that are safe to lose: those of departing members, and the member wildcard, because every server certificate
 * must cover each member's own name anyway.
 */
function namesOfNobody(previous: EtcdSpec | undefined, spec: EtcdSpec): string[] {
  if (spec.hosts)
    return droppedHosts(previous, spec).flatMap(({ name, address }) => [name, canonicalIp(address) ?? address]);
  const leaving = Array.from({ length: MAX_REPLICAS }, (_, index) => memberDnsNames(spec, spec.replicas + index));
  return [...leaving.flat(), `*.${headlessServiceName(spec)}.${namespaceDomain(spec)}`];
}

function nameCauses(lost: string[], coming: NamesAndKey, previous: EtcdSpec | undefined, spec: EtcdSpec): Cause[] {
  if (lost.length === 0) return [];
  const { secrets, qualifiedNamesOnly, client } = spec.tls!;
  const keep =
    qualifiedNamesOnly && !previous?.tls?.qualifiedNamesOnly
      ? `leave \`${keyName("tls.qualifiedNamesOnly")}\` out`
      : secrets
        ? `issue the certificate in Secret ${secrets.server} with these names as well`
        : spec.hosts
          ? "keep these names in the server certificate"
          : `list these names in \`${keyName("tls.certificates")}[server]\``;
  return [
    {
      kind: "certificate/names",
      change: `the server certificate loses ${lost.join(", ")}`,
      victims: `clients that connect to ${lost.length > 1 ? "these names" : "this name"}`,
      summary: `clients can no longer connect to ${lost.join(", ")}`,
      fix: `${keep} until they have moved to ${endpointsOf(spec)[0]}`,
      hits: async ({ endpoints }) =>
        (await endpoints()).some(
          ({ host, usesTls }) =>
            (usesTls || !client.alsoPlaintext) && coversName(lost, host) && !coversName(coming.names, host),
        ),
      // A client can be told to expect another name.
      isUncertain: true,
    },
  ];
}

/** TLS libraries differ in algorithms and curves, but all with ECDSA support P-256, and all accept the usual RSA sizes. */
function keyCauses(served: KeySpec, coming: KeySpec, { tls, hosts }: EtcdSpec): Cause[] {
  const typeOf = ({ algorithm, size }: KeySpec): string => (algorithm === "ECDSA" ? `ECDSA P-${size}` : algorithm);
  const [before, after] = [typeOf(served), typeOf(coming)];
  if (before === after || (served.algorithm === "ECDSA" && after === "ECDSA P-256")) return [];
  const keep = tls!.secrets
    ? `issue the certificate in Secret ${tls!.secrets.server} with an ${before} key`
    : `keep ${before} ${hosts ? "for the server certificate" : `in \`${keyName("tls.certificates")}[server].privateKey\``}`;
  return [
    {
      kind: "certificate/key",
      change: `the server's key changes from ${before} to ${after}`,
      victims: `clients that do not support ${after}`,
      fix: `${keep} until they do`,
      hits: cannotTell,
      isUncertain: true,
    },
  ];
}

/** With authentication, the common name is the user. `userCauses` handles common names that the config sets. */
export async function givenUserCauses(observation: Observation, spec: EtcdSpec, handed: Handed): Promise<Cause[]> {
  const secret = spec.tls!.secrets?.client;
  if (!secret || !spec.auth || spec.auth.enabled === false) return [];
  const [before, after] = (await readLeaves(observation, spec, handed, "client")).map(
    (leaf) => leaf && (/^CN=(.*)$/m.exec(leaf.subject ?? "")?.[1] ?? ""),
  );
  if (!before || after === undefined || [before, "root"].includes(after)) return [];
  return [
    {
      kind: "certificate/user",
      change: `the client certificate names ${after ? `the user ${after}` : "no user"} instead of ${before}`,
      victims: `clients that need the permissions of ${before}`,
      fix: `issue the certificate in Secret ${secret} with the common name ${before}`,
      hits: ({ leaves }) => leaves.some(({ alias }) => alias === "client"),
      isUncertain: true,
    },
  ];
}
