import {
  certificateName,
  certificateOf,
  certificateSource,
  type EtcdSpec,
  heldSecretName,
  type LeafAlias,
  leafSecretName,
  ownCertificates,
} from "../../config";
import { CERT_MANAGER, COMPONENT, clusterLabels, type KubeObject } from "../../manifests";
import { instanceOf, type KubeCluster, type Observation, startedBundles } from "../cluster";
import { tolerate } from "../ports";
import { isAccepted } from "../x509";
import { type CertificateSecret, isOfLeaf, madeFor } from "./release";
import { ISSUED_FOR } from "./status";

/** The spec's Secrets that the members do not mount yet, each with the Secret that they mount instead. */
export function movedSecrets({ cluster, liveTls }: Pick<Observation, "cluster" | "liveTls">) {
  return (cluster.spec.tls?.certificates ?? []).flatMap(({ alias, secretName }) => {
    const from = certificateOf(liveTls, alias)?.secretName;
    return from === undefined || [secretName, heldSecretName(cluster.spec)].includes(from)
      ? []
      : [{ alias, from, secretName }];
  });
}

/**
 * Whether members can mount the spec's Secrets before those have their new certificates. They cannot if one of the
 * Secrets already has a certificate that some member does not trust, or will not trust with `bundle`, as after a change
 * that was reverted late. Overwriting it is no use, because cert-manager would restore it. The members then keep their
 * Secrets until all of them trust the new certificates.
 */
export async function canUsePlaceholders(observation: Observation, bundle: string) {
  const { cluster } = observation;
  const moved = movedSecrets(observation);
  const bundles = [bundle, ...(await startedBundles(cluster, observation))];
  const leaves = await Promise.all(moved.map(({ secretName }) => cluster.secret(secretName)));
  const now = cluster.ports.clock.now();
  return leaves.every((leaf) => !leaf || isAccepted(leaf.certificate, bundles, now));
}

/**
 * Copies each certificate that members currently serve into the Secret that the spec names, as a placeholder. The
 * rolling restart that adds the new CA can then also mount the new Secrets, so the new certificates need no further
 * restart. Existing Secrets are left unchanged.
 */
export async function writePlaceholders(observation: Observation): Promise<void> {
  const { cluster } = observation;
  for (const { alias, from, secretName } of movedSecrets(observation)) {
    if (await cluster.secret(secretName)) continue;
    const material = await cluster.secret(from);
    if (!material) continue;
    await cluster.platform.certificates.writeLeaf(
      cluster.spec,
      { secretName, madeFor: certificateName(cluster.spec, alias), material },
      "seed",
    );
  }
}

/**
 * Secrets that an update created for another certificate source before it was killed and the config was reverted or
 * changed: placeholders, and certificates that are not in Pulumi's state. Pulumi itself deletes the previous spec's
 * Secrets and cert-manager's own. The result also includes the copy of the old server certificate, even while members
 * serve it, and the previous Secrets that a paused CA rotation has kept.
 */
export async function unusedSecrets(
  cluster: KubeCluster,
  previous: EtcdSpec | undefined,
): Promise<CertificateSecret[]> {
  const { ports, spec } = cluster;
  const { namespace } = spec;
  // A user without these permissions, which a cluster without TLS does not need, cannot have created such a Secret.
  const permissions = ["list", "delete"].map((verb) => ({ group: "", resource: "secrets", verb, namespace }));
  if ((await ports.kube.missingPermissions(permissions)).length > 0) return [];
  const used = [spec, previous].flatMap((each) => ownCertificates(each?.tls)).map(({ secretName }) => secretName);
  const components = previous ? (["seed", "certificate"] as const) : (["seed"] as const);
  const all = await clusterSecrets(cluster);
  const found = components.flatMap((component) =>
    all.filter(({ metadata }) => metadata.labels?.[COMPONENT] === component),
  );
  const isHeld = found.some(({ metadata }) => metadata.name === heldSecretName(spec));
  const isLeftByPause = async (name: string, secretName: string): Promise<boolean> => {
    if (!isHeld) return false;
    const certificate = await ports.kube.get(CERT_MANAGER, "Certificate", namespace, name);
    return (certificate?.spec as { secretName?: string } | undefined)?.secretName !== secretName;
  };
  // List the held copy last, so that if the update is killed, it is still there as evidence of the pause.
  const unused = found.reverse().map(async (secret) => {
    const { name, annotations = {} } = secret.metadata;
    const certificateName = madeFor(secret);
    if (used.includes(name) || certificateName === undefined) return [];
    if (annotations[ISSUED_FOR] && !(await isLeftByPause(certificateName, name))) return [];
    return [{ namespace, secretName: name, certificateName, ...instanceOf(annotations) }];
  });
  return (await Promise.all(unused)).flat();
}

/** A certificate's Secret from an earlier config. */
export interface EarlierSecret {
  alias: LeafAlias;
  secretName: string;
  /** Whether it belongs to another source of certificates. */
  moves: boolean;
}

/** Those that still exist. The state does not show them after an update that was interrupted after its last restart. */
export async function earlierSecrets(cluster: KubeCluster): Promise<EarlierSecret[]> {
  const { spec } = cluster;
  const used = [
    ...ownCertificates(spec.tls).map(({ secretName }) => secretName),
    ...Object.values(spec.tls!.secrets ?? {}),
  ];
  const secrets = (await clusterSecrets(cluster).catch(tolerate("forbidden"))) ?? [];
  return secrets.filter(isOfLeaf).flatMap((secret) => {
    const { name: secretName, annotations = {} } = secret.metadata;
    const alias = madeFor(secret)?.slice(`${spec.name}-`.length, -"-cert".length) as LeafAlias;
    if (used.includes(secretName) || madeFor(secret) !== certificateName(spec, alias)) return [];
    const isCopy = secretName === leafSecretName(spec, alias, "secrets");
    const source = annotations[ISSUED_FOR] ? "issuer" : isCopy ? "secrets" : "ca";
    return { alias, secretName, moves: source !== certificateSource(spec.tls!) };
  });
}

/** The Secrets with the cluster's labels. */
export function clusterSecrets({ ports, spec }: KubeCluster): Promise<KubeObject[]> {
  const labels = Object.entries(clusterLabels(spec)).map(([label, value]) => `${label}=${value}`);
  return ports.kube.list("v1", "Secret", spec.namespace, labels.join(","));
}
