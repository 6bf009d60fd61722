import { type MemberTls, memberBundleKey, renderTrustBundle, TRUST_BUNDLE_KEY, TRUST_REVISION } from "../../manifests";
import type { CertificateStore, LivePod, LiveWorkload, Named, Ports, SecretMaterial } from "../ports";
import { chainsTo, unionOfKnown } from "../x509";
import { platformPorts } from "./platform-ports";

/** A cluster identified only by name, which is enough to find the objects named after it. */
export interface NamedCluster<P extends Ports = Ports> {
  ports: P;
  spec: Named;
}

/** The ConfigMap's data: the trust bundle, and the previous revisions that members may still be running with. */
export async function readRevisions(cluster: NamedCluster): Promise<Record<string, string> | undefined> {
  return (await storeOf(cluster).bundle(cluster.spec)) ?? readCopy(cluster);
}

async function readCopy(cluster: NamedCluster): Promise<Record<string, string> | undefined> {
  return storeOf(cluster).bundleCopy?.(cluster.spec);
}

function storeOf({ ports }: NamedCluster): CertificateStore {
  return platformPorts(ports).certificates;
}

/** The cluster's current trust bundle, as PEM. */
export async function readBundle(cluster: NamedCluster): Promise<string | undefined> {
  return (await storeOf(cluster).bundle(cluster.spec))?.[TRUST_BUNDLE_KEY];
}

/**
 * Recovers the content of a deleted trust bundle, as PEM. Uses the backup copy, or else the CAs in the certificate
 * Secrets that members mount. Undefined if none of those Secrets contains its CA.
 */
export async function readDeletedBundle(
  cluster: NamedCluster,
  tls: MemberTls | undefined,
): Promise<string | undefined> {
  const copy = await readCopy(cluster);
  if (copy) return copy[TRUST_BUNDLE_KEY];
  const names = new Set((tls?.certificates ?? []).map(({ secretName }) => secretName));
  const found = await Promise.all([...names].map((name) => storeOf(cluster).leaf(cluster.spec, name)));
  return unionOfKnown(...found.map(signerOf));
}

/** The CA that a certificate's Secret contains, PEM, if the certificate chains to it. */
export function signerOf(leaf: SecretMaterial | undefined): string | undefined {
  return leaf?.ca && chainsTo(leaf.certificate, leaf.ca) ? leaf.ca : undefined;
}

/**
 * Writes the trust bundle. Previous revisions stay in the ConfigMap until `pruneBundle`. With `members`, those that are
 * not in use go at once, because each takes as much room as the bundle.
 */
export async function writeBundle(cluster: NamedCluster, pem: string, members: Members = { pods: [] }): Promise<void> {
  const earlier = revisionsInUse(await readRevisions(cluster), members);
  await storeOf(cluster).writeBundle(cluster.spec, renderTrustBundle(cluster.spec, pem, earlier));
}

interface Members {
  workload?: LiveWorkload | undefined;
  pods: LivePod[];
}

/** The revisions that a member mounts, or would mount if it was recreated. Without a workload, any may be in use. */
export function revisionsInUse(data: Record<string, string> = {}, { workload, pods }: Members): Record<string, string> {
  const started = [workload?.templateAnnotations, ...pods.map((pod) => pod.annotations)];
  const keys = started.map((annotations) => memberBundleKey(annotations?.[TRUST_REVISION] ?? ""));
  return Object.fromEntries(
    Object.entries(data).filter(([key]) => (workload ? keys.includes(key) : key !== TRUST_BUNDLE_KEY)),
  );
}

/** Restores a deleted trust bundle from its backup copy. */
export async function restoreFromCopy(cluster: NamedCluster): Promise<void> {
  if ((await readBundle(cluster)) !== undefined) return;
  const pem = (await readCopy(cluster))?.[TRUST_BUNDLE_KEY];
  if (pem !== undefined) await writeBundle(cluster, pem);
}

/** Removes previous revisions. Call it only when every member is running with the newest revision. */
export async function pruneBundle(cluster: NamedCluster): Promise<void> {
  const data = await readRevisions(cluster);
  const pem = data?.[TRUST_BUNDLE_KEY];
  if (!pem || Object.keys(data).length <= 2) return;
  await storeOf(cluster).writeBundle(cluster.spec, renderTrustBundle(cluster.spec, pem));
}

/**
 * The trust bundle with which a pod was started. `data`: the result of `readRevisions`. `undefined` if the bundle is
 * not known.
 */
export function startedBundle(
  data: Record<string, string> | undefined,
  annotations: Record<string, string>,
): string | undefined {
  return data?.[memberBundleKey(annotations[TRUST_REVISION] ?? "")];
}

/**
 * The distinct trust bundles with which the members were started, and with which a recreated member would start. A
 * bundle that is not known is "".
 */
export async function startedBundles(cluster: NamedCluster, { workload, pods }: Members): Promise<string[]> {
  const data = await readRevisions(cluster);
  const started = [workload?.templateAnnotations, ...pods.map((pod) => pod.annotations)];
  const bundles = started.flatMap((annotations) =>
    annotations?.[TRUST_REVISION] === undefined ? [] : [startedBundle(data, annotations) ?? ""],
  );
  return [...new Set(bundles)];
}
