import { type MemberTls, memberBundleKey, renderTrustBundle, TRUST_BUNDLE_KEY, TRUST_REVISION } from "../../manifests";
import type { CertificateStore, LivePod, LiveWorkload, Named, Ports, SecretMaterial } from "../ports";
import { chainsTo, unionOfKnown } from "../x509";
import { platformPorts } from "./platform-ports";

/** A cluster of which only the name is needed, to find objects that are named after it. */
export interface NamedCluster<P extends Ports = Ports> {
  ports: P;
  spec: Named;
}

/** The data of the ConfigMap: the trust bundle, and the earlier revisions that members may still run with. */
export async function readRevisions(cluster: NamedCluster): Promise<Record<string, string> | undefined> {
  return (await storeOf(cluster).bundle(cluster.spec)) ?? readCopy(cluster);
}

async function readCopy(cluster: NamedCluster): Promise<Record<string, string> | undefined> {
  return storeOf(cluster).bundleCopy?.(cluster.spec);
}

function storeOf({ ports }: NamedCluster): CertificateStore {
  return platformPorts(ports).certificates;
}

/** The present trust bundle of the cluster, PEM. */
export async function readBundle(cluster: NamedCluster): Promise<string | undefined> {
  return (await storeOf(cluster).bundle(cluster.spec))?.[TRUST_BUNDLE_KEY];
}

/**
 * What a trust bundle contained that somebody has deleted, PEM: its copy, or else the CAs of the certificates that members
 * mount, as their Secrets name them. Undefined if no Secret has its CA.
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
 * Writes the trust bundle. Earlier revisions, with which members may still run, stay in the ConfigMap until
 * `pruneBundle`.
 */
export async function writeBundle(cluster: NamedCluster, pem: string): Promise<void> {
  const earlier = Object.entries((await readRevisions(cluster)) ?? {}).filter(([key]) => key !== TRUST_BUNDLE_KEY);
  await storeOf(cluster).writeBundle(cluster.spec, renderTrustBundle(cluster.spec, pem, Object.fromEntries(earlier)));
}

/** Writes a trust bundle that somebody has deleted again, from its copy. */
export async function restoreFromCopy(cluster: NamedCluster): Promise<void> {
  if ((await readBundle(cluster)) !== undefined) return;
  const pem = (await readCopy(cluster))?.[TRUST_BUNDLE_KEY];
  if (pem !== undefined) await writeBundle(cluster, pem);
}

/** Removes earlier revisions. Call it only when every member runs with the newest revision. */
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
export async function startedBundles(
  cluster: NamedCluster,
  { workload, pods }: { workload?: LiveWorkload | undefined; pods: LivePod[] },
): Promise<string[]> {
  const data = await readRevisions(cluster);
  const started = [workload?.templateAnnotations, ...pods.map((pod) => pod.annotations)];
  const bundles = started.flatMap((annotations) =>
    annotations?.[TRUST_REVISION] === undefined ? [] : [startedBundle(data, annotations) ?? ""],
  );
  return [...new Set(bundles)];
}
