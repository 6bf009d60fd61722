import { FOREIGN_TEMPLATE, type MemberTls, TEMPLATE_HASH, TRUST_REVISION } from "../../manifests";
import { hasMaterial } from "../action";
import { canUsePlaceholders, movedSecrets } from "../certificates";
import { hasKubernetes, type Observation, startedBundles } from "../cluster";
import type { LivePod } from "../ports";
import { refusedCas, revisionOf, type Trust } from "../x509";

interface Mounts {
  /** TLS settings for the walk: as members run, but with the Secrets of the spec if they can be mounted now. */
  tls?: MemberTls | undefined;
  /** Whether members mount other Secrets afterwards. */
  change: boolean;
  /** Whether these are the Secrets of the spec. */
  asWanted: boolean;
}

/** `bundle`: what members will be started with, as far as it is known. */
export async function mountsFor(observation: Observation, { pem = "" }: Trust): Promise<Mounts> {
  const { liveTls } = observation;
  const { spec } = observation.cluster;
  const moved = new Map(movedSecrets(observation).map(({ alias, secretName }) => [alias, secretName]));
  const change = moved.size > 0 && hasKubernetes(observation) && (await canUsePlaceholders(observation, pem));
  const certificates = liveTls?.certificates.map(({ alias, secretName }) => ({
    alias,
    secretName: (change && moved.get(alias)) || secretName,
  }));
  const tls = liveTls && certificates ? { ...liveTls, certificates } : spec.tls;
  return { tls, change, asWanted: change || moved.size === 0 };
}

/** Whether every member mounts the Secrets of the spec. Which Secrets a pod mounts follows from its template. */
export function mountsSpecSecrets(observation: Observation): boolean {
  return movedSecrets(observation).length === 0 && runsTemplate(observation);
}

export function runsTemplate({ workload, pods }: Observation): boolean {
  const hash = workload?.templateAnnotations[TEMPLATE_HASH];
  return pods.every((pod) => pod.annotations[TEMPLATE_HASH] === hash);
}

/**
 * Whether every member with TLS material accepts the certificates of all CAs of the bundle, and would if it was
 * recreated. Members without TLS material read the bundle when the walk that adds TLS restarts them.
 */
export async function trustsAlready(observation: Observation, bundle: Trust, settled: Trust): Promise<boolean> {
  const { cluster, workload, pods } = observation;
  // These members read their certificates from other files. They must read the new ones before these are replaced.
  if (pods.some(isForeign)) return false;
  const started = [workload?.templateAnnotations ?? {}, ...pods.map((pod) => pod.annotations)].filter(hasMaterial);
  const revisions = [bundle, settled].map(revisionOf);
  if (started.every((annotations) => revisions.includes(annotations[TRUST_REVISION] ?? ""))) return true;
  // A CA that was renewed with the same key has another certificate, but members that trust the old one accept its
  // leaves.
  if (bundle.coming) return bundle.coming.keepsKey;
  const now = cluster.ports.clock.now();
  const trusted = await startedBundles(cluster, observation);
  return trusted.every((each) => refusedCas(bundle.pem ?? "", each, now).length === 0);
}

/** Whether somebody else has set the member up, on a host. */
function isForeign({ annotations }: LivePod): boolean {
  return annotations[TEMPLATE_HASH] === FOREIGN_TEMPLATE;
}
