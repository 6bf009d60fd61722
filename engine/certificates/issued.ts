import { certificateName, type EtcdSpec, type IssuerRef, type LeafSpec, ownCertificates, terms } from "../../config";
import { CERT_MANAGER, type KubeObject } from "../../manifests";
import { FatalError, type KubeCluster, readBundle } from "../cluster";
import type { SecretMaterial } from "../ports";
import { awaitOwnClock } from "./own-clock";
import { checkMaterial, purposesIn } from "./rules";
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
export async function assertCertificates(cluster: KubeCluster, finalCas: string | undefined): Promise<void> {
  const { ports, spec } = cluster;
  const bundle = finalCas ?? (await readBundle(cluster)) ?? "";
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

/** Finding out why a certificate is not issued takes three more round trips, which would slow down an ordinary wait. */
const USUAL_ISSUE_MS = 3000;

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
  const explainAt = ports.clock.monotonic() + Math.min(USUAL_ISSUE_MS, issueDeadlineMs(spec) / 2);
  const look = async () => {
    const object = (await cluster.get(CERT_MANAGER, "Certificate", name)) as CertificateObject | undefined;
    if (!object) return "it does not exist";
    before ??= failureMark(object);
    throwIfFailed(cluster, object, before, awaited.probeOf);
    const waiting = notIssued(object);
    if (waiting) return ports.clock.monotonic() < explainAt ? waiting : await explain(ports, namespace, name, waiting);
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
