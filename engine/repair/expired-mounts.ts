import { type Alias, certificateName, heldSecretName } from "../../config";
import { CERT_MANAGER, holdsServer, type MemberTls } from "../../manifests";
import { ISSUED_FOR } from "../certificates";
import { assertSecretPermissions } from "../checks";
import {
  type Cluster,
  type Journal,
  type KubeCluster,
  type KubeObservation,
  type Observation,
  readBundle,
  refreshMounts,
  startedBundles,
} from "../cluster";
import type { PlanStep } from "../plan";
import type { SecretMaterial } from "../ports";
import { certificatesOf, isAccepted } from "../x509";

/**
 * A Secret that members mount, whose certificate has expired and is not being renewed. This happens if an update was
 * killed months ago while moving the members to other Secrets. Their peers reject these members, so the health check
 * never passes, and they could never move to the spec's Secrets. The fix is to write a valid certificate into the
 * Secret that they mount.
 *
 * A Secret that somebody deleted during such a move is restored if a valid certificate exists, because no member can
 * start without the Secret.
 */
export interface ExpiredMount {
  alias: Alias;
  secretName: string;
  /** The Secret to copy a valid certificate from; absent if the update issues a new one into the mounted Secret itself. */
  from?: string;
  /** An existing certificate that every member and client accepts, if there is one. Otherwise this update issues one. */
  ready?: SecretMaterial;
}

/**
 * TrustBundle renews the Secrets for which a valid certificate already exists, before certificates are issued. Rollout
 * renews the others afterwards.
 */
export type RenewalPhase = "before certificates" | "after certificates";

/** Finds every `ExpiredMount`. `known` is the result of `mountedSecrets`, if the caller has it. */
export async function expiredMounts(observation: KubeObservation, known?: Map<string, Alias>): Promise<ExpiredMount[]> {
  const { cluster, lastTls, liveTls } = observation;
  if (!cluster.spec.tls) return [];
  const mounted = known ?? (await mountedSecrets(observation));
  const inspect = async ([secretName, alias]: [string, Alias]): Promise<ExpiredMount[]> => {
    const sameAlias = [...mounted].filter(([, other]) => other === alias).map(([name]) => name);
    const all = [...secretsFor(cluster.spec.tls, alias), ...sameAlias, ...secretsFor(lastTls, alias)];
    const others = all.filter((each) => each !== secretName);
    if (others.length === 0) return [];
    const exists = (await cluster.secret(secretName)) !== undefined;
    // Leave this to `restoreOldServerCert`, which tries the old CA first.
    if (!exists && secretName === heldSecretName(cluster.spec) && holdsServer(cluster.spec, liveTls)) return [];
    if (exists && !(await hasExpired(cluster, secretName))) return [];
    // An issuer that let a certificate expire may be the reason why the config moved away from it.
    const isNoLongerUsed = exists && !secretsFor(cluster.spec.tls, alias).includes(secretName);
    if (!isNoLongerUsed && (await isRenewed(cluster, secretName, alias))) return [];
    const source = await sourceOf(observation, others);
    return exists || source.from !== undefined ? [{ alias, secretName, ...source }] : [];
  };
  return (await Promise.all([...mounted].map(inspect))).flat();
}

function secretsFor(tls: MemberTls | undefined, alias: Alias): string[] {
  return (tls?.certificates ?? []).flatMap((each) => (each.alias === alias ? [each.secretName] : []));
}

/**
 * Where to get a valid certificate: the first Secret whose certificate every member and client accepts, or else the
 * spec's Secret, which gets a new certificate later.
 */
async function sourceOf(observation: Observation, others: string[]) {
  const { cluster } = observation;
  const now = cluster.ports.clock.now();
  const bundle = await readBundle(cluster);
  const trusted = [...(await startedBundles(cluster, observation)), ...(bundle === undefined ? [] : [bundle])];
  for (const from of others) {
    const material = await cluster.secret(from);
    if (material && isAccepted(material.certificate, trusted, now)) return { from, ready: material };
  }
  const later = others.find((from) => cluster.spec.tls?.certificates.some(({ secretName }) => secretName === from));
  return later === undefined ? {} : { from: later };
}

/**
 * The renewal steps for this phase, and whether any Secret needs renewing. Throws `Refusal` if the user may not write
 * Secrets.
 */
export async function previewMounts(observation: KubeObservation, when: RenewalPhase) {
  const found = await expiredMounts(observation);
  if (found.length > 0) await assertSecretPermissions(observation.cluster);
  const due = found.filter(({ from, ready }) => from && (when === "before certificates") === (ready !== undefined));
  return { found: found.length > 0, steps: due.map(renewStep) };
}

/**
 * Renews the Secrets that can be renewed in this phase. Once certificates have been issued, they are copied from the
 * spec's Secrets.
 */
export async function renewMounts(
  observation: KubeObservation,
  { journal, when }: { journal: Journal; when: RenewalPhase },
): Promise<void> {
  const { cluster } = observation;
  const found = await expiredMounts(observation);
  for (const mount of found) {
    const { alias, secretName, from, ready } = mount;
    const later = when === "after certificates" && from !== undefined;
    const material = ready ?? (later ? await cluster.secret(from) : undefined);
    if (!material) continue;
    const live = await cluster.get("v1", "Secret", secretName);
    // A new Secret may be one that cert-manager will fill later.
    const isSeed = !live || live.metadata.labels?.["app.kubernetes.io/component"] === "seed";
    const component = isSeed ? "seed" : "certificate";
    await cluster.platform.certificates.writeLeaf(
      cluster.spec,
      { secretName, madeFor: certificateName(cluster.spec, alias), material },
      component,
    );
    journal.note(renewStep(mount), "CertificateSynced");
  }
  if (found.length > 0) await refreshMounts(cluster, observation.pods);
  cluster.forgetCredentials();
}

function renewStep({ secretName, from }: ExpiredMount): PlanStep {
  return { kind: "renew-secret", secret: secretName, from: from! };
}

/**
 * The Secrets that members mount, with the aliases of their certificates. A pod from an older template may mount
 * different Secrets. On hosts, these are the certificate directories.
 */
export async function mountedSecrets({ cluster, liveTls, pods }: Observation): Promise<Map<string, Alias>> {
  const mounted = new Map<string, Alias>();
  for (const { alias, secretName } of liveTls?.certificates ?? []) mounted.set(secretName, alias);
  const names = pods.map(({ name }) => name);
  for (const [secretName, alias] of (await cluster.platform.certificates.mounted?.(cluster.spec, names)) ?? [])
    mounted.set(secretName, alias);
  return mounted;
}

/** Whether the certificate in a Secret has expired. */
export async function hasExpired(cluster: Cluster, secretName: string): Promise<boolean> {
  const [leaf] = certificatesOf((await cluster.secret(secretName))?.certificate ?? "");
  return leaf !== undefined && leaf.validToDate.getTime() < cluster.ports.clock.now();
}

/** Whether cert-manager has a Certificate for the Secret. If so it renews the Secret, and would overwrite our write. */
export async function isRenewed(cluster: KubeCluster, secretName: string, alias: Alias): Promise<boolean> {
  const secret = await cluster.get("v1", "Secret", secretName);
  const name = secret ? secret.metadata.annotations?.[ISSUED_FOR] : certificateName(cluster.spec, alias);
  const certificate = name === undefined ? undefined : await cluster.get(CERT_MANAGER, "Certificate", name);
  return (certificate?.spec as { secretName?: string } | undefined)?.secretName === secretName;
}
