import { certificateName, type EtcdSpec, issuerName, ownCertificates, ownIssuerOf } from "../../config";
import { clusterLabels, type KubeObject } from "../../manifests";
import { type CertificateSecret, madeFor } from "./release";

/** The Secrets of the certificates, and that of the CA. */
export function secretsOf(spec: EtcdSpec): CertificateSecret[] {
  const { namespace } = spec;
  const issuer = ownIssuerOf(spec);
  const ca = issuer ? [{ namespace, secretName: issuerName(issuer), certificateName: issuerName(issuer) }] : [];
  const leaves = ownCertificates(spec.tls).map(({ alias, secretName }) => ({
    namespace,
    secretName,
    certificateName: certificateName(spec, alias),
  }));
  return [...leaves, ...ca];
}

/** An update finds the Secrets that it deletes by their labels, or by the names in the previous config. */
export function isOwnSecret(secret: KubeObject, spec: EtcdSpec, previous: EtcdSpec | undefined): boolean {
  const { name, labels = {} } = secret.metadata;
  if (Object.entries(clusterLabels(spec)).every(([label, value]) => labels[label] === value)) return true;
  const earlier = previous ? secretsOf(previous) : [];
  return earlier.some(({ secretName, certificateName }) => secretName === name && certificateName === madeFor(secret));
}
