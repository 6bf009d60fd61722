import type { X509Certificate } from "node:crypto";
import {
  type Alias,
  type CodedProblem,
  certificateName,
  certificateOf,
  clientServiceName,
  type EtcdSpec,
  keyName,
  memberHost,
  peerServiceHosts,
} from "../../config";
import { clusterLabels, type KubeObject } from "../../manifests";
import { checkMaterial, purposesIn, withServedCa } from "../certificates";
import { FatalError, type KubeCluster, readBundle, readTrustedCas, refuse } from "../cluster";
import type { LeafSecret, SecretMaterial } from "../ports";
import { certificatesOf, chainFault, type Purpose, purposesOf, unadmitted, unservableKey } from "../x509";
import { type GivenFiles, givenFiles, isIncomplete } from "./given-files";

/** Extended key usages (RFC 5280, 4.2.1.12). */
const SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
const CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

const LAYOUT = "tls.crt, tls.key and ca.crt, the layout of cert-manager's Secrets";

/** The Secrets in `tls.secrets`, which somebody else maintains, each with the alias of its certificate. */
function given(spec: EtcdSpec): { alias: Alias; secretName: string }[] {
  const entries = Object.entries(spec.tls?.secrets ?? {}) as [Alias, string][];
  return entries.map(([alias, secretName]) => ({ alias, secretName }));
}

/** All problems of the Secrets in `tls.secrets`. */
export async function checkGivenSecrets(cluster: KubeCluster): Promise<CodedProblem[]> {
  const { spec } = cluster;
  const trusted = (await readTrustedCas(cluster)).join("\n");
  const found = await Promise.all(
    given(spec).map(async ({ alias, secretName }) => {
      const secret = await cluster.get("v1", "Secret", secretName);
      const wrong = isOurs(secret, spec) ? OURS : wrongWith(secret, alias, spec, trusted, cluster.ports.clock.now());
      if (!wrong) return [];
      const label = `Secret ${spec.namespace}/${secretName}`;
      const problem: CodedProblem = {
        code: "ETCD_CERTIFICATE_UNUSABLE",
        path: `etcd:tls.secrets.${alias}`,
        value: secretName,
        rule: `${label} ${wrong[0]}`,
        fix: wrong[1],
      };
      return [isIncomplete(secret) ? { ...problem, missing: true as const } : problem];
    }),
  );
  return found.flat();
}

/** Like `checkGivenSecrets`, but throws `Refusal`. */
export async function assertGivenSecrets(cluster: KubeCluster): Promise<void> {
  refuse(await checkGivenSecrets(cluster));
}

type Wrong = [rule: string, fix: string];

const OURS: Wrong = [
  "was created by this stack itself, and is deleted with its source of certificates",
  "Name a Secret that somebody else maintains, for example a copy under another name",
];

function isOurs(secret: KubeObject | undefined, cluster: EtcdSpec): boolean {
  return Object.entries(clusterLabels(cluster)).every(([label, value]) => secret?.metadata.labels?.[label] === value);
}

function wrongWith(
  secret: KubeObject | undefined,
  alias: Alias,
  spec: EtcdSpec,
  trusted: string,
  now: number,
): Wrong | undefined {
  const files = givenFiles(secret);
  if (!files) return ["does not exist, or has no tls.crt and tls.key", `Create it with ${LAYOUT}`];
  if ("rule" in files) return [files.rule, files.fix];
  const { material } = files;
  const leaf = certificatesOf(material.certificate)[0]!;
  if (Date.parse(leaf.validTo) < now)
    return [`contains a certificate that expired on ${leaf.validTo}`, "Renew it first"];
  if (Date.parse(leaf.validFrom) > now)
    return [`contains a certificate that is not valid before ${leaf.validFrom}`, "Wait until then, or issue another"];
  const lacks = lackingNames(leaf, alias, spec);
  if (lacks.length > 0)
    return [`contains a certificate that does not name ${lacks.join(", ")}`, "Issue it with these DNS names"];
  const copy = certificateOf(spec.tls, alias);
  const unservable = copy && unservableKey(spec, copy, material.certificate);
  if (unservable)
    return [`contains a certificate that ${unservable}`, "Issue it with such a key, or choose other suites"];
  const refused = copy && unadmitted(spec, copy, material.certificate);
  if (refused) return [`contains a certificate that ${refused.rule}`, refused.fix];
  const purposes = copy ? purposesIn(spec, copy) : purposesOf(alias);
  return lackingUsage(leaf, alias) ?? untrusted(files, trusted, now, purposes);
}

/**
 * DNS names that clients or peers verify and the certificate lacks. For clients, a wildcard covers the members. Peers
 * need each exact name, because a member checks the address of an incoming connection against the peer's certificate.
 * It resolves exact names for this, but matches a wildcard only against the address's reverse DNS name, which may be
 * missing for half a minute after a restart.
 */
function lackingNames(leaf: X509Certificate, alias: Alias, spec: EtcdSpec): string[] {
  const members = Array.from({ length: spec.replicas }, (_, ordinal) => memberHost(spec, ordinal));
  const service = `${clientServiceName(spec)}.${spec.namespace}.svc.${spec.clusterDomain}`;
  const exact = new Set(leaf.subjectAltName?.split(", "));
  const isUncovered = (name: string): boolean => leaf.checkHost(name, { subject: "never" }) === undefined;
  const peers = spec.service?.stablePeers ? peerServiceHosts(spec, spec.replicas) : [];
  if (alias === "peer") return [...members.filter((name) => !exact.has(`DNS:${name}`)), ...peers.filter(isUncovered)];
  return alias === "server" ? [...members, service].filter(isUncovered) : [];
}

/**
 * The problem if the certificate lacks an extended key usage. Members connect to each other and, for the gateway, to
 * themselves, so they need both usages. A certificate without the extension is valid for all usages.
 */
function lackingUsage(leaf: X509Certificate, alias: Alias): Wrong | undefined {
  const usages = leaf.keyUsage as string[] | undefined;
  const needed = alias === "server" || alias === "peer" ? [SERVER_AUTH, CLIENT_AUTH] : [CLIENT_AUTH];
  const names: Record<string, string> = { [SERVER_AUTH]: "server auth", [CLIENT_AUTH]: "client auth" };
  const lacking = needed.filter((usage) => usages !== undefined && !usages.includes(usage));
  if (lacking.length === 0) return undefined;
  const words = lacking.map((usage) => names[usage]).join(" and ");
  return [
    `contains a certificate without the extended key usage ${words}`,
    "Issue it with both server auth and client auth",
  ];
}

function untrusted(
  { material, caFault }: GivenFiles,
  trusted: string,
  now: number,
  purposes: Purpose[],
): Wrong | undefined {
  const fault = chainFault(material.certificate, `${material.ca}\n${trusted}`, { now, purposes });
  if (!fault) return undefined;
  if (fault.unknown && caFault) return [caFault.rule, caFault.fix];
  if (fault.unknown) {
    return [
      `contains a certificate that chains neither to its own ca.crt nor to ${keyName("tls.trustedCAs")}: ${fault.why}`,
      `Write the CA that signed it into ca.crt, or add that CA to ${keyName("tls.trustedCAs")}`,
    ];
  }
  return [
    `contains a certificate whose chain etcd refuses: ${fault.why}`,
    "Reissue that certificate as RFC 5280 requires, and write it into tls.crt (intermediates) or ca.crt (the CA)",
  ];
}

/** The CAs in the Secrets, PEM. Throws `FatalError` if a Secret is missing. */
export function givenCas(cluster: KubeCluster): Promise<string[]> {
  const { certificates } = cluster.spec.tls!;
  return Promise.all(certificates.map(async ({ alias }) => (await readGiven(cluster, alias)).ca ?? ""));
}

/** Reads a Secret of `tls.secrets`. Throws `FatalError` if it does not exist or cannot be used. */
export async function readGiven(cluster: KubeCluster, alias: Alias): Promise<SecretMaterial> {
  const { spec } = cluster;
  const secretName = spec.tls?.secrets?.[alias];
  const files = givenFiles(secretName ? await cluster.get("v1", "Secret", secretName) : undefined);
  if (files && "material" in files) return files.material;
  const wrong = files ? `${files.rule}. ${files.fix}` : "does not exist";
  throw new FatalError(
    "ETCD_CERTIFICATE_UNUSABLE",
    `${keyName("tls.secrets")}.${alias}: Secret ${spec.namespace}/${secretName} ${wrong}`,
  );
}

/** The copy that members and clients mount, with the current content of the original. */
export async function wantedCopy(cluster: KubeCluster, alias: Alias): Promise<LeafSecret> {
  const { spec } = cluster;
  const copy = certificateOf(spec.tls, alias);
  if (!copy) throw new FatalError("ETCD_UNEXPECTED", `${spec.name}: there is no ${alias} certificate to copy`);
  const material = await readGiven(cluster, alias);
  return {
    secretName: copy.secretName,
    madeFor: certificateName(spec, alias),
    material,
  };
}

/**
 * Updates the copy of a supplied Secret. Throws `FatalError` if the members would not accept the certificate. In that
 * case the Secret changed after the trust bundle was extended, and the next update starts by adding its CA.
 */
export async function copyGiven(cluster: KubeCluster, alias: Alias): Promise<LeafSecret> {
  const { spec } = cluster;
  const bundle = (await readBundle(cluster)) ?? "";
  const leaf = await wantedCopy(cluster, alias);
  const asked = certificateOf(spec.tls, alias)!;
  const wrong = checkMaterial(leaf.material, asked, bundle, cluster.ports.clock.now(), purposesIn(spec, asked));
  if (wrong) {
    throw new FatalError(
      "ETCD_PARTIAL_UPDATE",
      `Secret ${spec.namespace}/${spec.tls?.secrets?.[alias]} was not copied: ${wrong}. If somebody changed it a moment ago, run the update again`,
    );
  }
  await cluster.platform.certificates.writeLeaf(cluster.spec, await withServedCa(cluster, leaf, bundle));
  return leaf;
}
