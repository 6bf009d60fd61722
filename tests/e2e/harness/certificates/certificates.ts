import { X509Certificate } from "node:crypto";
import { CLUSTER, type Scenario } from "../scenario";

export const ALIASES = ["server", "peer", "client"] as const;
export type Alias = (typeof ALIASES)[number];

/** Serial numbers of the leaves in the certificate Secrets; empty without TLS. */
export type Serials = Partial<Record<Alias, string>>;

export async function readSerials(scenario: Scenario): Promise<Serials> {
  const found = await Promise.all(
    ALIASES.map(async (alias) => {
      const leaf = await readLeaf(scenario, alias);
      return leaf ? ([[alias, normalSerial(leaf.serialNumber)]] as const) : [];
    }),
  );
  return Object.fromEntries(found.flat());
}

/** The leaf in a certificate Secret; undefined if there is no Secret. */
export async function readLeaf(scenario: Scenario, alias: Alias): Promise<X509Certificate | undefined> {
  const pem = (await readSecret(scenario, alias))?.["tls.crt"];
  return pem ? new X509Certificate(pem) : undefined;
}

/** Decoded data of a certificate Secret. */
export async function readSecret(scenario: Scenario, alias: Alias): Promise<Record<string, string> | undefined> {
  const { kube, namespace, source } = scenario;
  const name = await secretNameOf(scenario, alias, source);
  const data = name && ((await kube.get("v1", "Secret", name, namespace))?.data as Record<string, string> | undefined);
  return data ? decoded(data) : undefined;
}

/** Certificates of cert-manager name their Secrets. The product names all others. */
async function secretNameOf({ kube, namespace }: Scenario, alias: Alias, source: Source): Promise<string | undefined> {
  if (source !== "issuer") return leafSecret(alias, source);
  const certificate = await kube.get("cert-manager.io/v1", "Certificate", `${CLUSTER}-${alias}-cert`, namespace);
  return (certificate?.spec as { secretName: string } | undefined)?.secretName;
}

/** Source of certificates: an issuer of cert-manager, the CA of `tls.ca`, or the Secrets of `tls.secrets`. */
export type Source = "issuer" | "ca" | "secrets";

const SUFFIX: Record<Source, string> = { issuer: "cert", ca: "own-cert", secrets: "copied-cert" };

/** Default name of the Secret that members and clients mount. */
export function leafSecret(alias: Alias, source: Source): string {
  return `${CLUSTER}-${alias}-${SUFFIX[source]}`;
}

export function decoded(data: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, Buffer.from(value, "base64").toString()]));
}

/** Fingerprints of the CAs under each key of the trust bundle; empty without TLS. */
export async function readTrust({ kube, namespace }: Pick<Scenario, "kube" | "namespace">): Promise<string[][]> {
  const bundle = await kube.get("v1", "ConfigMap", `${CLUSTER}-trust-bundle`, namespace);
  return Object.values((bundle?.data ?? {}) as Record<string, string>).map(fingerprints);
}

/** Sorted fingerprints of the certificates in a PEM text. */
export function fingerprints(pem: string): string[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/g) ?? [];
  return [...new Set(blocks.map((block) => new X509Certificate(block).fingerprint256))].sort();
}

/** Makes serial numbers comparable: some programs print a leading zero, or lower case. */
export function normalSerial(serial: string): string {
  return serial.toUpperCase().replace(/^0+(?=.)/, "");
}
