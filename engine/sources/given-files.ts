import { containsCertificate, isBlank, orFault, PemError, type RuleAndFix, readCas, readLeaf } from "../../config";
import type { KubeObject } from "../../manifests";
import type { SecretMaterial } from "../ports";
import { certificatesOf } from "../x509";

const KEYS = { certificate: "tls.crt", key: "tls.key", ca: "ca.crt" } as const;
const LACKS = { certificate: "certificate", key: "private key", ca: "CA" } as const;

/** The files of a Secret in `tls.secrets`, parsed and re-encoded. */
export interface GivenFiles {
  material: SecretMaterial & { ca: string };
  /** Set if `ca.crt` holds something other than certificates. That matters only if the CA is not found elsewhere. */
  caFault?: RuleAndFix;
}

/** The files of a Secret, or why they cannot be used. Undefined if it is missing, or not filled yet. */
export function givenFiles(secret: KubeObject | undefined): GivenFiles | RuleAndFix | undefined {
  const data = (secret?.data ?? {}) as Record<string, string>;
  const bytes = (name: string): Buffer => Buffer.from(data[name] ?? "", "base64");
  const [certificate, key, caFile] = [bytes(KEYS.certificate), bytes(KEYS.key), bytes(KEYS.ca)];
  if (certificate.length + key.length === 0) return undefined;
  const leaf = orFault(() => readLeaf({ certificate, key }));
  if (leaf instanceof PemError) return described(leaf);
  const ca = orFault(() => readCas(caFile));
  if (typeof ca === "string") return { material: { ...leaf, ca } };
  if (containsCertificate(caFile)) return described(ca);
  return { material: { ...leaf, ca: rootsOf(leaf.certificate) }, ...(!isBlank(caFile) && { caFault: described(ca) }) };
}

/** Whether whoever maintains the Secret may still be about to fill it. */
export function isIncomplete(secret: KubeObject | undefined): boolean {
  const data = (secret?.data ?? {}) as Record<string, string>;
  return !data[KEYS.certificate] || !data[KEYS.key];
}

function described({ file, rule, fix }: PemError): RuleAndFix {
  return { rule: `has no ${LACKS[file]} in ${KEYS[file]} that members can use: it ${rule}`, fix };
}

function rootsOf(chain: string): string {
  const issuers = certificatesOf(chain).slice(1);
  return issuers.filter((certificate) => certificate.checkIssued(certificate)).join("");
}
