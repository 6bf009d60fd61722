import { heldSecretName } from "../../config";
import { FOREIGN_TEMPLATE, type MemberTls, TEMPLATE_HASH, TRUST_REVISION } from "../../manifests";
import { hasMaterial } from "../action";
import { canUsePlaceholders, movedSecrets } from "../certificates";
import { hasKubernetes, type Observation, startedBundles } from "../cluster";
import type { LivePod } from "../ports";
import { mountsUnfit } from "../repair";
import { refusedCas, revisionOf, type Trust } from "../x509";

interface Mounts {
  /** TLS settings for the rolling restart: the running ones, but with the spec's Secrets if those can be mounted now. */
  tls?: MemberTls | undefined;
  /** Whether members mount different Secrets afterwards. */
  change: boolean;
  /** Whether members mount the spec's Secrets afterwards. */
  asWanted: boolean;
}

/** The second argument is the trust bundle that members will start with, as far as it is known. */
export async function mountsFor(observation: Observation, { pem = "" }: Trust): Promise<Mounts> {
  const { liveTls } = observation;
  const { spec } = observation.cluster;
  const moved = new Map(movedSecrets(observation).map(({ alias, secretName }) => [alias, secretName]));
  const change =
    moved.size > 0 &&
    hasKubernetes(observation) &&
    (await canUsePlaceholders(observation, pem)) &&
    !(await mountsUnfit(observation, moved));
  const certificates = liveTls?.certificates.map(({ alias, secretName }) => ({
    alias,
    secretName: (change && moved.get(alias)) || secretName,
  }));
  const tls = liveTls && certificates ? { ...liveTls, certificates } : spec.tls;
  return { tls, change, asWanted: change || moved.size === 0 };
}

/** Whether every member mounts the spec's Secrets. A pod's template determines which Secrets it mounts. */
export function mountsSpecSecrets(observation: Observation): boolean {
  return movedSecrets(observation).length === 0 && runsTemplate(observation);
}

/** Whether some member still mounts a Secret that has left the template, other than the copy of the server certificate. */
export async function mountsOtherSecrets(observation: Observation): Promise<boolean> {
  if (runsTemplate(observation)) return false;
  const { cluster, pods, liveTls } = observation;
  const known = [heldSecretName(cluster.spec), ...(liveTls?.certificates ?? []).map(({ secretName }) => secretName)];
  const names = pods.map(({ name }) => name);
  const mounted = (await cluster.platform.certificates.mounted?.(cluster.spec, names)) ?? [];
  return mounted.some(([secretName]) => !known.includes(secretName));
}

export function runsTemplate({ workload, pods }: Observation): boolean {
  const hash = workload?.templateAnnotations[TEMPLATE_HASH];
  return pods.every((pod) => pod.annotations[TEMPLATE_HASH] === hash);
}

/**
 * Whether every member with TLS material accepts certificates from all CAs in the bundle, and still would if it were
 * recreated. Members without TLS material read the bundle in the rolling restart that adds TLS.
 */
export async function trustsAlready(observation: Observation, bundle: Trust, finalCas: Trust): Promise<boolean> {
  const { cluster, workload, pods } = observation;
  // Adopted members read their certificates from other files, and must switch to ours before those are replaced.
  if (pods.some(isForeign)) return false;
  const started = [workload?.templateAnnotations ?? {}, ...pods.map((pod) => pod.annotations)].filter(hasMaterial);
  const revisions = [bundle, finalCas].map(revisionOf);
  if (started.every((annotations) => revisions.includes(annotations[TRUST_REVISION] ?? ""))) return true;
  // A CA renewed with the same key has a new certificate, but members that trust the old one accept what it signs.
  if (bundle.coming) return bundle.coming.keepsKey;
  const now = cluster.ports.clock.now();
  const trusted = await startedBundles(cluster, observation);
  return trusted.every((each) => refusedCas(bundle.pem ?? "", each, now).length === 0);
}

/** Whether somebody else set up this member on its host. */
function isForeign({ annotations }: LivePod): boolean {
  return annotations[TEMPLATE_HASH] === FOREIGN_TEMPLATE;
}
