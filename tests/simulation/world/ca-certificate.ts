import type { KubeObject } from "../../../manifests";
import type { CertificateObject, CertManager } from "./cert-manager";
import { renewalTime } from "./validity";

/*
 * An issuer with a `caCertificate` has a CA that cert-manager issues, and so announces its renewals. The CAs of all other
 * issuers change without notice, as in Vault or in a Secret that somebody maintains.
 */

/** The Secret that holds the key of a CA. */
export const caSecretOf = (authority: string) => `${authority}-key`;

/** The Secret or the Certificate of such a CA. */
export function caObject({ issuers }: CertManager, kind: string, name: string): KubeObject | undefined {
  const { authority, caCertificate, habits } =
    [...issuers.values()].find(({ authority }) => caSecretOf(authority.name) === name) ?? {};
  if (!authority || !caCertificate) return undefined;
  const own = (habits?.signsWith ?? authority).certificate;
  const annotations = { "cert-manager.io/certificate-name": name };
  if (kind === "Secret") return { kind, metadata: { name, annotations }, data: { "tls.crt": btoa(own) } };
  if (kind !== "Certificate") return undefined;
  const { manager = "kubectl", parent = "self-signed" } = caCertificate;
  const spec = { issuerRef: { name: parent }, privateKey: { rotationPolicy: habits?.keepsKey ? "Never" : undefined } };
  return { kind, metadata: { name, managedFields: [{ manager }] }, spec, status: statusOf(own) };
}

export function withRenewalTime({ issuers, secrets }: CertManager, certificate: CertificateObject | undefined) {
  const { issuerRef, secretName } = certificate?.spec ?? {};
  const leaf = secrets.get(secretName)?.certificate;
  if (!leaf || !issuers.get(`${issuerRef.kind}/${issuerRef.name}`)?.caCertificate) return certificate;
  return { ...certificate, status: { ...certificate.status, ...statusOf(leaf) } };
}

const statusOf = (pem: string) => ({ renewalTime: new Date(renewalTime(pem)).toISOString() });
