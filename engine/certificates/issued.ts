import {
  canonicalIp,
  certificateName,
  type EtcdSpec,
  type IssuerRef,
  type LeafSpec,
  ownCertificates,
  terms,
} from "../../config";
import { CERT_MANAGER, type KubeObject } from "../../manifests";
import { FatalError, type KubeCluster, readBundle } from "../cluster";
import type { SecretMaterial } from "../ports";
import { certificatesOf, chainFault, matchesKey, type Purpose, purposesOf, subjectAltNames } from "../x509";
import { awaitOwnClock } from "./own-clock";
import { type CertificateObject, explain, failureMark, notIssued, throwIfFailed } from "./status";

/**
 * Waits until cert-manager has issued every certificate in the spec. The Certificate must be Ready for its newest
 * generation and not being reissued. Its Secret must hold a certificate that matches its key, has every requested SAN,
 * comes from the requested issuer, and chains to the trust bundle that the members mount.
 *
 * Ready alone is not enough: it stays True during a renewal, and after an edit it still describes the old generation.
 */
export async function awaitCertificates(
  cluster: KubeCluster,
  check: typeof checkMaterial = checkMaterial,
  except: LeafSpec[] = [],
): Promise<void> {
  const { ports, spec } = cluster;
  if (!spec.tls) return;
  const bundle = (await readBundle(cluster)) ?? "";
  await Promise.all(
    ownCertificates(spec.tls).map(async (certificate) => {
      const { secretName, issuerRef } = certificate;
      if (!issuerRef || except.includes(certificate)) return;
      const name = certificateName(spec, certificate.alias);
      await awaitCertificate(cluster, { name, secretName, issuerRef }, (material) =>
        check(material, certificate, bundle, ports.clock.now(), purposesIn(spec, certificate)),
      );
    }),
  );
}

/**
 * Checks the certificates that do not come from cert-manager, before members restart: each must exist, and its CA must
 * stay trusted. Somebody may have changed one of the `tls.secrets` after the trust bundle was extended.
 */
export async function assertCertificates(cluster: KubeCluster, settled: string | undefined): Promise<void> {
  const { ports, spec } = cluster;
  const bundle = settled ?? (await readBundle(cluster)) ?? "";
  for (const certificate of ownCertificates(spec.tls)) {
    const material = await cluster.secret(certificate.secretName);
    const wrong = material
      ? checkMaterial(material, certificate, bundle, ports.clock.now(), purposesIn(spec, certificate))
      : "it does not exist, or has no tls.crt and tls.key";
    if (!wrong) continue;
    throw new FatalError(
      "ETCD_CERTIFICATE_UNUSABLE",
      `Secret ${spec.namespace}/${certificate.secretName}: ${wrong}. Run the update again. If somebody has changed that Secret, run ${terms().reapply}`,
    );
  }
}

/** Deadline for issuing a certificate, in milliseconds. */
export function issueDeadlineMs({ rollout }: Pick<EtcdSpec, "rollout">): number {
  return (rollout.issueTimeoutSeconds ?? rollout.stepTimeoutSeconds) * 1000;
}

interface Awaited {
  name: string;
  secretName: string;
  issuerRef: IssuerRef;
  /** The `failureMark` of an earlier failure, which does not end this wait. Defaults to what the first read finds. */
  failedBefore?: string;
  /** The certificate that this test certificate stands in for. */
  probeOf?: LeafSpec;
}

/**
 * Waits until one Certificate is issued, and returns the content of its Secret. `check` says what is still wrong with
 * the Secret. Throws `FatalError` as soon as cert-manager reports that the request was denied or has failed.
 */
export async function awaitCertificate(
  cluster: KubeCluster,
  { name, secretName, issuerRef, ...awaited }: Awaited,
  check: (material: SecretMaterial) => string | undefined,
): Promise<SecretMaterial> {
  const { ports, spec } = cluster;
  const { namespace } = spec;
  let before = awaited.failedBefore;
  const look = async () => {
    const object = (await cluster.get(CERT_MANAGER, "Certificate", name)) as CertificateObject | undefined;
    if (!object) return "it does not exist";
    before ??= failureMark(object);
    throwIfFailed(cluster, object, before, awaited.probeOf);
    const waiting = notIssued(object);
    if (waiting) return await explain(ports, namespace, name, waiting);
    const [secret, material] = await Promise.all([cluster.get("v1", "Secret", secretName), cluster.secret(secretName)]);
    if (!secret || !material) return `Secret ${secretName} does not exist yet`;
    const wrong = wrongIssuer(secret, issuerRef) ?? check(material);
    return wrong ? `Secret ${secretName}: ${wrong}` : { done: material };
  };
  const issued = await cluster.wait(
    "ETCD_CERTIFICATE_NOT_ISSUED",
    `Certificate ${namespace}/${name} to be issued`,
    look,
    {
      deadlineMs: issueDeadlineMs(spec),
      soon: true,
    },
  );
  await awaitOwnClock(cluster, issued.certificate);
  return issued;
}

function wrongIssuer(secret: KubeObject, ref: IssuerRef): string | undefined {
  const { annotations = {} } = secret.metadata;
  const { "cert-manager.io/issuer-name": name, "cert-manager.io/issuer-kind": kind = "Issuer" } = annotations;
  if (name === ref.name && kind === ref.kind) return undefined;
  if (name === undefined) return "it names no issuer, so cert-manager has not written it";
  return `still issued by ${kind} ${name}, not by ${ref.kind} ${ref.name}`;
}

/**
 * The purposes of a certificate. Several aliases can share one Secret, or one directory on a host. The certificate then
 * needs the purposes of all of them.
 */
export function purposesIn({ tls }: Pick<EtcdSpec, "tls">, { alias, secretName }: LeafSpec): Purpose[] {
  const sharing = (tls?.certificates ?? []).filter((other) => other.secretName === secretName);
  return purposesOf(alias, ...sharing.map((other) => other.alias));
}

/** Why members that trust `bundle` cannot use a certificate; `undefined` if they can. */
export function checkMaterial(
  material: SecretMaterial,
  asked: LeafSpec,
  bundle: string,
  now: number,
  purposes = purposesOf(asked.alias),
): string | undefined {
  const [leaf] = certificatesOf(material.certificate);
  if (!leaf) return "no certificate in tls.crt";
  if (!matchesKey(material.certificate, material.key)) return "the certificate does not match its key";
  const lacks = checkNames(material, asked);
  if (lacks) return lacks;
  if (Date.parse(leaf.validTo) < now) return `the certificate expired on ${leaf.validTo}`;
  if (Date.parse(leaf.validFrom) > now) return `the certificate is not valid before ${leaf.validFrom}`;
  const fault = chainFault(material.certificate, bundle, { now, purposes });
  if (!fault) return undefined;
  return fault.unknown
    ? `the certificate does not chain to the trust bundle of the members: ${fault.why}`
    : `etcd refuses the certificate's chain: ${fault.why}`;
}

/**
 * Names that the spec requests and the certificate lacks, for example because it was issued for an older spec;
 * `undefined` if there are none.
 */
export function checkNames(material: SecretMaterial, asked: LeafSpec): string | undefined {
  const names = subjectAltNames(material.certificate);
  const missing = missingNames(new Set(names), asked);
  return missing.length > 0 ? `the certificate lacks ${missing.join(", ")}` : undefined;
}

function missingNames(names: Set<string>, asked: LeafSpec): string[] {
  const has = (prefix: string, value: string) => names.has(`${prefix}:${value}`);
  const ips = new Set(
    [...names].flatMap((name) => (name.startsWith("IP Address:") ? [canonicalIp(name.slice(11))] : [])),
  );
  return [
    ...asked.dnsNames.filter((name) => !has("DNS", name)),
    ...asked.ipAddresses.filter((ip) => !ips.has(canonicalIp(ip))),
    ...asked.uris.filter((uri) => !has("URI", uri)),
    ...asked.emailAddresses.filter((email) => !has("email", email)),
  ];
}
