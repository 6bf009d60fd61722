import { type EtcdSpec, hostNames } from "../../config";
import { type MemberTls, trustRevision, withRevocations } from "../../manifests";
import { revocationsFor, type Update } from "../action";
import { awaitServing } from "../certificates";
import { type Cluster, type Journal, observe, writeBundle } from "../cluster";
import type { PlanStep } from "../plan";
import type { HostsPort, HostsPorts, LostFolder } from "../ports";
import { union } from "../x509";

/** A certificate with its intermediates, and its key; PEM. */
export interface HandedLeaf {
  certificate: string;
  key: string;
}

/** The certificates that the program passes. */
export interface HandedTls {
  spec: EtcdSpec;
  /** CA certificates that members accept after the update, PEM. Absent: no TLS. */
  ca?: string;
  /**
   * Certificates by their directory on the hosts: `server`, and also `peer` and `client` if those have separate
   * certificates.
   */
  leaves: Record<string, HandedLeaf>;
  /** During a paused CA rotation: the hosts that keep their own server certificate. */
  keptOn?: string[];
}

const FOLDERS = ["server", "peer", "client"] as const;

/** A member without its certificate cannot connect to the others, and no other member may restart meanwhile. */
export async function restoreFiles(hosts: HostsPort, journal: Journal): Promise<void> {
  const lost = await hosts.lostFolders();
  if (lost.length === 0) return;
  await hosts.restoreFolders(lost);
  for (const step of lost.flatMap(restoreStep)) journal.note(step, "CertificateSynced");
}

/** For members that do not run yet. Returns the revision of the trust bundle. */
export async function writeFirstTls(
  cluster: Cluster<HostsPorts>,
  { ca, leaves }: HandedTls,
): Promise<string | undefined> {
  const { spec } = cluster;
  if (!spec.tls || ca === undefined) return undefined;
  await writeBundle(cluster, union(ca));
  for (const folder of foldersOf(spec)) await writeLeaf(cluster, folder, leaves[folder]!);
  return trustRevision(union(ca));
}

/** The config's TLS settings for members that do not run yet. They refuse what an earlier cluster has revoked. */
export async function withStoredList({ cluster, request }: Update): Promise<MemberTls | undefined> {
  const { tls } = request.spec;
  return tls && withRevocations(tls, (await revocationsFor(cluster, request))?.list?.number);
}

/** Writes changed certificates to the hosts. Members read them at every handshake, so they serve them immediately. */
export async function installLeaves(
  cluster: Cluster<HostsPorts>,
  request: HandedTls,
  journal: Journal,
): Promise<string[]> {
  const changed = await leavesToInstall(cluster, request);
  if (changed.length === 0) return changed;
  for (const folder of changed) {
    await writeLeaf(cluster, folder, request.leaves[folder]!, hostsThatKeep(request, folder));
    journal.note(leafStep(folder), "CertificateSynced");
  }
  await awaitServing((await observe(cluster)).cluster);
  return changed;
}

/**
 * The directories whose certificate on some host differs from the one that the program passes. `isCopied`: whether hosts
 * that lack a directory get a copy of it first.
 */
export async function leavesToInstall(
  cluster: Cluster<HostsPorts>,
  request: HandedTls,
  isCopied: (folder: string) => boolean = () => false,
  provisioned: string[] = [],
): Promise<string[]> {
  const differs = async (folder: string): Promise<boolean> => {
    const keepers = hostsThatKeep(request, folder);
    if (keepers.length === cluster.spec.hosts!.members.length) return false;
    const live = await (isCopied(folder)
      ? cluster.secret(folder)
      : cluster.ports.certificates.leafOnAll(folder, [...provisioned, ...keepers]));
    const { certificate, key } = request.leaves[folder]!;
    return live?.certificate !== withLineBreak(certificate) || live.key !== withLineBreak(key);
  };
  const folders = foldersOf(cluster.spec);
  const changed = await Promise.all(folders.map(differs));
  return folders.filter((_, index) => changed[index]);
}

/** The hosts on which this directory must not be written. */
export function hostsThatKeep({ keptOn = [] }: Pick<HandedTls, "keptOn">, folder: string): string[] {
  return folder === "server" ? keptOn : [];
}

export function writeLeaf(
  { ports, spec }: Cluster<HostsPorts>,
  folder: string,
  { certificate, key }: HandedLeaf,
  except: string[] = [],
): Promise<void> {
  const material = { certificate: withLineBreak(certificate), key: withLineBreak(key) };
  const leaf = { secretName: folder, madeFor: folder, material };
  if (except.length === 0) return ports.certificates.writeLeaf(spec, leaf);
  const names = hostNames(spec).filter((name) => !except.includes(name));
  return ports.certificates.writeLeafOn(names, leaf);
}

/** A file's content always ends with a line break. */
function withLineBreak(text: string): string {
  return text.endsWith("\n") ? text : `${text}\n`;
}

/** Deletes the certificates and trust bundle that no member uses after the rolling restarts. */
export async function removeUnused({ ports, spec }: Cluster<HostsPorts>): Promise<void> {
  const used = foldersOf(spec);
  for (const folder of FOLDERS) {
    if (!used.includes(folder)) await ports.certificates.removeLeaf(folder);
  }
  if (!spec.tls) await ports.certificates.removeBundle();
}

/** Puts the CAs into the spec, where the engine reads them. */
export function withCas({ spec, ca }: Omit<HandedTls, "leaves">): { spec: EtcdSpec } {
  if (!spec.tls || ca === undefined) return { spec };
  return { spec: { ...spec, tls: { ...spec.tls, trustedCAs: [{ pem: union(ca) }] } } };
}

export function foldersOf({ tls }: { tls?: MemberTls | undefined }): string[] {
  return [...new Set(tls?.certificates.map(({ secretName }) => secretName))];
}

export function restoreStep({ host, path, source }: LostFolder): PlanStep[] {
  return source === undefined ? [] : [{ kind: "restore-files", host, path }];
}

export function leafStep(folder: string): PlanStep {
  return { kind: "install-certificate", folder };
}
