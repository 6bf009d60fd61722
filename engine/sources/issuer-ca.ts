import {
  CLUSTER_RESOURCE_NAMESPACE,
  type CodedProblem,
  codedProblem,
  containsCertificate,
  type EtcdSpec,
  type IssuerRef,
  isBlank,
  keyName,
  type LeafSpec,
  leafPath,
  orFault,
  readCas,
} from "../../config";
import { CERT_MANAGER } from "../../manifests";
import { namesAdvice } from "../certificates";
import { early, FatalError, type KubeCluster, refuse } from "../cluster";
import { expected, type KubePorts, type SecretMaterial } from "../ports";
import {
  type ChainTerms,
  certificatesOf,
  chainFault,
  chainsTo,
  inOneLine,
  purposesOf,
  readProfile,
  refusedName,
} from "../x509";
import { certificatesFrom } from "./issuers";
import { proveRequests } from "./prove-requests";

/**
 * Has an issuer sign test certificates, and returns the issuer's CA (PEM). If the issuer cannot issue, this fails
 * before anything that members use has changed.
 *
 * `further` holds CAs that are trusted anyway. An issuer that returns no CA is accepted if one of them signed the
 * certificate.
 */
export async function learnCa(
  cluster: KubeCluster,
  ref: IssuerRef,
  further: string,
  onIssued?: (request: LeafSpec, material: SecretMaterial) => void,
): Promise<string> {
  const { ports, spec } = cluster;
  const peeked = early(peekIssuer(ports, spec.namespace, ref));
  const certificates = certificatesFrom(spec, ref);
  if (!certificates[0])
    throw new FatalError("ETCD_UNEXPECTED", `${spec.name}: no certificate has the issuer ${ref.kind} ${ref.name}`);
  const [first, ...others] = await proveRequests(
    cluster,
    certificates.map((each) => ({ ...each, issuerRef: ref })),
  );
  // The first is usually the server certificate, which has the usages of all the others.
  const { material } = first!;
  refuse(forbiddenNames(spec, ref, certificates, { ...material, ca: `${orEmpty(material.ca)}\n${further}` }));
  for (const proof of [first!, ...others]) onIssued?.(proof.request, proof.material);
  const terms = { now: ports.clock.now(), purposes: purposesOf(...certificates.map(({ alias }) => alias)) };
  const ca = checkedCa(material.certificate, material.ca ?? "", ref, further, terms);
  for (const { request, material: other } of others)
    checkedCa(other.certificate, ca, ref, further, { ...terms, purposes: purposesOf(request.alias) });
  return withRoot(ca, await peeked);
}

function checkedCa(certificate: string, caFile: string, ref: IssuerRef, further: string, terms: ChainTerms): string {
  const label = `${ref.kind} ${ref.name}`;
  const ca = returnedCa(caFile, label, chainsTo(certificate, further));
  const [leaf] = certificatesOf(certificate);
  if (certificatesOf(ca).some((anchor) => anchor.fingerprint256 === leaf?.fingerprint256)) {
    throw new FatalError(
      "ETCD_CERTIFICATE_UNUSABLE",
      `${label} is self-signed: each certificate would be its own CA. Use a CA issuer with a CA certificate`,
    );
  }
  const fault = chainFault(certificate, `${ca}\n${further}`, terms);
  if (!fault) return ca;
  if (!fault.unknown)
    throw new FatalError(
      "ETCD_CERTIFICATE_UNUSABLE",
      `etcd would refuse certificates of ${label}: ${fault.why}. Renew or replace that certificate, or correct the issuer's role or policy`,
    );
  throw new FatalError(
    "ETCD_CERTIFICATE_UNUSABLE",
    ca.includes("BEGIN CERTIFICATE")
      ? `certificates of ${label} chain neither to the CA that it returns nor to ${keyName("tls.trustedCAs")}`
      : `${label} returns no CA certificate (ca.crt is empty), so nobody could verify its certificates. Add its CA to ${keyName("tls.trustedCAs")}, or use a CA or Vault issuer`,
  );
}

/** `isTrusted` says that the issuer's certificates are accepted anyway, so its ca.crt need not contain a certificate. */
function returnedCa(file: string, issuer: string, isTrusted: boolean): string {
  const pem = orFault(() => readCas(file));
  if (typeof pem === "string") return pem;
  if (isBlank(file) || (isTrusted && !containsCertificate(file))) return "";
  throw new FatalError("ETCD_CERTIFICATE_UNUSABLE", `${issuer} returns a ca.crt that ${pem.message}`);
}

/**
 * Adds the root to an intermediate CA. An issuer with an intermediate returns only that as its CA, but many TLS
 * libraries accept only a self-signed CA. The root is known if the issuer's Secret has it in `ca.crt`.
 */
function withRoot(ca: string, issuer: SecretMaterial | undefined): string {
  const anchors = certificatesOf(ca);
  const lacksRoot = anchors.some((anchor) => !anchor.checkIssued(anchor));
  if (!lacksRoot || !issuer) return ca;
  const chain = `${issuer.certificate}\n${issuer.ca ?? ""}`;
  const roots = certificatesOf(chain).filter((candidate) => candidate.checkIssued(candidate));
  const fitting = roots.filter((root) =>
    anchors.some((anchor) => chainsTo(`${anchor.toString()}${chain}`, root.toString())),
  );
  return [ca, ...fitting.map((root) => root.toString())].join("\n");
}

/** Ignores an unreadable file, which `checkedCa` reports. */
function orEmpty(caFile = ""): string {
  const pem = orFault(() => readCas(caFile));
  return typeof pem === "string" ? pem : "";
}

/** Like `peekCa`, but throws `Refusal` if the CA is not permitted to sign the spec's names. */
export async function peekPermittedCa({ ports, spec }: KubeCluster, ref: IssuerRef): Promise<string | undefined> {
  const own = await peekIssuer(ports, spec.namespace, ref);
  // A CA's name constraints also apply to an intermediate that the update creates below it.
  const signer = own ? ref : spec.tls?.issuer?.issuerRef;
  const seen = own ?? (signer && (await peekIssuer(ports, spec.namespace, signer)));
  if (signer && seen) refuse(forbiddenNames(spec, signer, certificatesFrom(spec, ref), seen));
  return own && anchorOf(own);
}

/**
 * Reads an issuer's CA without requesting a certificate, from the Secret that a cert-manager CA issuer names. Returns
 * `undefined` for other issuers, or if the user may not read the Secret. Changes nothing, so previews can use it.
 */
export async function peekCa(ports: KubePorts, namespace: string, ref: IssuerRef): Promise<string | undefined> {
  const seen = await peekIssuer(ports, namespace, ref);
  return seen && anchorOf(seen);
}

function anchorOf(seen: SecretMaterial): string | undefined {
  // As in cert-manager: the chain is tls.crt and the first certificate of ca.crt. The CA is the root of the chain, or
  // its last certificate if there is no root.
  const chain = [...certificatesOf(seen.certificate), ...certificatesOf(seen.ca ?? "").slice(0, 1)];
  const anchor = chain.find((certificate) => certificate.checkIssued(certificate)) ?? chain.at(-1);
  return anchor && withRoot(anchor.toString(), seen);
}

/** The content of a CA issuer's Secret. */
export async function peekIssuer(
  ports: KubePorts,
  namespace: string,
  ref: IssuerRef,
): Promise<SecretMaterial | undefined> {
  try {
    const secret = await caSecretOf(ports, namespace, ref);
    const seen = secret && (await ports.kube.secretMaterial(secret.namespace, secret.name));
    // Parse now, so that an unreadable PEM block throws here and not in the middle of a preview.
    if (seen) certificatesOf(`${seen.certificate}\n${seen.ca ?? ""}`);
    return seen;
  } catch (error) {
    // Missing permissions and unreadable files are not errors: the update then requests a test certificate.
    return void expected(error, "forbidden", "invalid");
  }
}

/** The Secret that holds the CA of a cert-manager CA issuer; `undefined` for other issuers. */
export async function caSecretOf(
  ports: KubePorts,
  namespace: string,
  ref: IssuerRef,
): Promise<{ namespace: string; name: string } | undefined> {
  if (ref.apiGroup !== "cert-manager.io") return undefined;
  const clusterWide = ref.kind === "ClusterIssuer";
  const issuer = await ports.kube.get(CERT_MANAGER, ref.kind, clusterWide ? undefined : namespace, ref.name);
  const name = (issuer?.spec as { ca?: { secretName?: string } } | undefined)?.ca?.secretName;
  return name ? { namespace: clusterWide ? CLUSTER_RESOURCE_NAMESPACE : namespace, name } : undefined;
}

/**
 * Reports the first name in these certificates that the name constraints of an issuer's CAs forbid. `signed` is the
 * issuer's own certificate, or one that it has signed.
 */
function forbiddenNames(spec: EtcdSpec, ref: IssuerRef, leaves: LeafSpec[], signed: SecretMaterial): CodedProblem[] {
  const anchors = certificatesOf(signed.ca ?? "").filter((ca) => chainsTo(signed.certificate, ca.toString()));
  const cas = [...certificatesOf(signed.certificate), ...anchors.slice(0, 1)];
  for (const { alias, dnsNames: dns, ipAddresses: ips, uris, emailAddresses: emails } of leaves) {
    for (const ca of cas) {
      const why = refusedName({ dns, ips, uris, emails }, readProfile(ca));
      if (!why) continue;
      const rule = `cannot come from ${ref.kind} ${ref.name}, whose CA ${inOneLine(ca.subject)} has name constraints: ${why}`;
      const fix = `To use this CA, ${namesAdvice(spec)}`;
      return [codedProblem("ETCD_CERTIFICATE_UNUSABLE", leafPath(alias), undefined, rule, fix)];
    }
  }
  return [];
}
