import { type CertificateSpec, type EtcdSpec, isServed, keyName, servableKeys } from "../../config";
import { certificatesOf } from "./certificate";

const ALGORITHMS: Record<string, string> = { rsa: "RSA", "rsa-pss": "RSA", ec: "ECDSA", ed25519: "Ed25519" };

/**
 * Why a member could not serve TLS with a supplied certificate: only TLS 1.2 is allowed, and none of the configured
 * cipher suites fits the key. For certificates that this program creates, config validation checks this.
 */
export function unservableKey(
  spec: Pick<EtcdSpec, "tls" | "extraArgs">,
  { secretName }: Pick<CertificateSpec, "secretName">,
  chainPem: string,
): string | undefined {
  const keys: string[] | undefined = servableKeys(spec);
  const served = spec.tls?.certificates.some((each) => each.secretName === secretName && isServed(each));
  const [leaf] = certificatesOf(chainPem);
  if (!keys || !served || !leaf) return undefined;
  const type = leaf.publicKey.asymmetricKeyType ?? "";
  const algorithm = ALGORITHMS[type] ?? type;
  if (keys.includes(algorithm)) return undefined;
  return `has a key of ${algorithm}, but ${keyName("tls.cipherSuites")} fit only ${keys.join(" or ")} keys if extraArgs.tls-max-version is TLS1.2`;
}
