import { certificateName, certificateOf, type EtcdSpec, heldSecretName, ownCertificates } from "../../config";
import { CERT_MANAGER, COMPONENT, clusterLabels } from "../../manifests";
import { instanceOf, type KubeCluster, MADE_FOR, type Observation, startedBundles } from "../cluster";
import { isAccepted } from "../x509";
import { type CertificateSecret, isForClient } from "./release";
import { ISSUED_FOR } from "./status";

/** The Secrets of the spec that the members do not mount yet, each with the Secret that they mount instead. */
export function movedSecrets({ cluster, liveTls }: Pick<Observation, "cluster" | "liveTls">) {
  return (cluster.spec.tls?.certificates ?? []).flatMap(({ alias, secretName }) => {
    const from = certificateOf(liveTls, alias)?.secretName;
    return from === undefined || [secretName, heldSecretName(cluster.spec)].includes(from)
      ? []
      : [{ alias, from, secretName }];
  });
}

/**
 * Whether members can mount the Secrets of the spec before these have their new leaves. They cannot if one of the
 * Secrets already has a leaf that some member does not trust, or will not trust with `bundle`, as after a change that
 * was reverted late. Such a leaf is not overwritten: cert-manager would restore it. The members then keep their Secrets
 * until all of them trust the new leaves.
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
 * Copies each leaf that members serve now into the Secret that the spec names, as a placeholder. The pass that widens
 * the trust bundle then also makes the members mount the new Secrets, so the new leaves need no further restart.
 * Existing Secrets stay as they are.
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
 * Secrets that an update made for another source of certificates, before it was killed and the config was reverted or
 * changed: placeholders, and leaves that Pulumi's state does not have. Pulumi itself deletes the Secrets of the last
 * spec, and cert-manager's own. The copy of the old server certificate is among them, even while members serve it,
 * and so are the former Secrets of clients that a pause has kept.
 */
export async function unusedSecrets(
  { ports, spec }: KubeCluster,
  previous: EtcdSpec | undefined,
): Promise<CertificateSecret[]> {
  const { namespace } = spec;
  // A user without these rights has never made such a Secret: a cluster without TLS does not need them.
  const rights = ["list", "delete"].map((verb) => ({ group: "", resource: "secrets", verb, namespace }));
  if ((await ports.kube.missingRights(rights)).length > 0) return [];
  const used = [spec, previous].flatMap((each) => ownCertificates(each?.tls)).map(({ secretName }) => secretName);
  const components = previous ? (["seed", "certificate"] as const) : (["seed"] as const);
  const all = await ports.kube.list("v1", "Secret", namespace, selectorOf(clusterLabels(spec)));
  const found = components.flatMap((component) =>
    all.filter(({ metadata }) => metadata.labels?.[COMPONENT] === component),
  );
  const isHeld = found.some(({ metadata }) => metadata.name === heldSecretName(spec));
  const isLeftByPause = async (name: string, secretName: string): Promise<boolean> => {
    if (!isHeld || !isForClient(spec, name)) return false;
    const certificate = await ports.kube.get(CERT_MANAGER, "Certificate", namespace, name);
    return (certificate?.spec as { secretName?: string } | undefined)?.secretName !== secretName;
  };
  // The copy comes last: after a kill, it still tells of the pause.
  const unused = found.reverse().map(async ({ metadata: { name, annotations = {} } }) => {
    const certificateName = annotations[ISSUED_FOR] || annotations[MADE_FOR];
    if (used.includes(name) || certificateName === undefined) return [];
    if (annotations[ISSUED_FOR] && !(await isLeftByPause(certificateName, name))) return [];
    return [{ namespace, secretName: name, certificateName, ...instanceOf(annotations) }];
  });
  return (await Promise.all(unused)).flat();
}

function selectorOf(wanted: Record<string, string>): string {
  return Object.entries(wanted)
    .map(([label, value]) => `${label}=${value}`)
    .join(",");
}
