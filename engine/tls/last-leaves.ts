import { certificateName, certificateOf, certificateSource, type EtcdSpec, ownCertificates } from "../../config";
import type { Action, Update } from "../action";
import { readCertificate } from "../certificates";
import { assertSecretPermissions } from "../checks";
import { hasKubernetes, isOnKubernetes, type Journal, type KubeCluster, type Observation } from "../cluster";
import type { PlanStep } from "../plan";
import { findRepair, hasExpired, mountedSecrets } from "../repair";
import { issuerOutages } from "../sources";
import { TemporaryCa } from "../x509";

/**
 * How members get usable certificates for their last restarts with TLS, when TLS is being removed and their current
 * certificates have expired or are missing.
 */
export interface LastLeaves {
  /** The spec with the previous TLS settings. */
  spec: EtcdSpec;
  /** Issues the certificates. Absent if cert-manager does, because its Certificates exist and their issuers are Ready. */
  ca?: TemporaryCa;
}

export const findLastLeaves: Action<void, LastLeaves | undefined> = {
  keepsState: true,
  sharesReads: true,
  // Hidden Secrets would count as missing.
  readOnly: "skip",
  plan: async (planning) => ({ result: await lastLeaves(planning) }),
  run: lastLeaves,
};

/**
 * Returns `undefined` if members can use their certificates, or if nobody can issue new ones because the previous
 * settings are unknown, or somebody has deleted a Certificate or Secret.
 */
async function lastLeaves(update: Update): Promise<LastLeaves | undefined> {
  const { observation, bundle } = await update.look();
  const { cluster } = observation;
  const tls = update.previous?.tls;
  if (cluster.spec.tls || !tls || bundle?.pem === undefined) return undefined;
  if ((await findRepair(observation, bundle.pem))?.blocked === undefined) return undefined;
  const spec = { ...cluster.spec, tls };
  if (certificateSource(tls) === "issuer" && isOnKubernetes(cluster)) {
    if (!(await haveCertificates(cluster, spec))) return undefined;
    if ((await issuerOutages(cluster.withSpec(spec))).length === 0) return { spec };
  }
  // Members that still accept each other would reject certificates from a CA that is new to them.
  const peer = certificateOf(observation.liveTls, "peer");
  if (!peer || !(await hasExpired(cluster, peer.secretName))) return undefined;
  return { spec, ca: await TemporaryCa.create(`${spec.name} temporary CA`, cluster.ports.clock.now()) };
}

async function haveCertificates(cluster: KubeCluster, spec: EtcdSpec): Promise<boolean> {
  const found = await Promise.all(ownCertificates(spec.tls).map((leaf) => readCertificate(cluster, leaf)));
  return found.every((certificate) => certificate !== undefined);
}

/** The steps of `issueTemporary`. Throws `Refusal` if the user may not write Secrets. */
export async function temporarySteps(observation: Observation): Promise<PlanStep[]> {
  if (hasKubernetes(observation)) await assertSecretPermissions(observation.cluster);
  return [...(await mountedSecrets(observation)).keys()].map((secret) => ({ kind: "issue-temporary", secret }));
}

/** Writes a certificate from the temporary CA into every Secret that members mount. Pulumi deletes the Secrets later. */
export async function issueTemporary(
  observation: Observation,
  spec: EtcdSpec,
  ca: TemporaryCa,
  journal: Journal,
): Promise<void> {
  for (const [secretName, alias] of await mountedSecrets(observation)) {
    const material = { ...(await ca.issue(certificateOf(spec.tls, alias)!)), ca: ca.certificate };
    await observation.cluster.platform.certificates.writeLeaf(spec, {
      secretName,
      madeFor: certificateName(spec, alias),
      material,
    });
    journal.note({ kind: "issue-temporary", secret: secretName }, "CertificateSynced");
  }
}
