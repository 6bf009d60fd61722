import { type CodedProblem, certificateOf, type EtcdSpec, type LeafSpec } from "../../config";
import { type MemberTls, trustRevision } from "../../manifests";
import {
  awaitServing,
  checkMaterial,
  connectionProblems,
  purposesIn,
  rootWarnings,
  type TrustChange,
} from "../certificates";
import { type Cluster, type Journal, observe, readBundle, refuse, writeBundle } from "../cluster";
import type { PlanStep } from "../plan";
import type { HostsPort, HostsPorts, LostFolder, Ports } from "../ports";
import { unadmitted, union, unservableKey } from "../x509";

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
   * Certificates by their folder on the hosts: `server`, and also `peer` and `client` if these have their own
   * certificates.
   */
  leaves: Record<string, HandedLeaf>;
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

/** Writes changed certificates to the hosts. Members read them at every handshake, so they serve them immediately. */
export async function installLeaves(
  cluster: Cluster<HostsPorts>,
  request: HandedTls,
  journal: Journal,
): Promise<string[]> {
  const changed = await leavesToInstall(cluster, request);
  if (changed.length === 0) return changed;
  for (const folder of changed) {
    await writeLeaf(cluster, folder, request.leaves[folder]!);
    journal.note(leafStep(folder), "CertificateSynced");
  }
  await awaitServing((await observe(cluster)).cluster);
  return changed;
}

/**
 * Folders whose certificate on some host differs from the one that the program passes. `isCopied`: whether hosts that
 * lack a folder get it before.
 */
export async function leavesToInstall(
  cluster: Cluster<HostsPorts>,
  { leaves }: HandedTls,
  isCopied: (folder: string) => boolean = () => false,
  equipped: string[] = [],
): Promise<string[]> {
  const changed: string[] = [];
  for (const folder of foldersOf(cluster.spec)) {
    const live = await (isCopied(folder)
      ? cluster.secret(folder)
      : cluster.ports.certificates.leafOnAll(folder, equipped));
    const { certificate, key } = leaves[folder]!;
    if (live?.certificate !== withLineBreak(certificate) || live.key !== withLineBreak(key)) changed.push(folder);
  }
  return changed;
}

function writeLeaf({ platform, spec }: Cluster, folder: string, { certificate, key }: HandedLeaf): Promise<void> {
  const material = { certificate: withLineBreak(certificate), key: withLineBreak(key) };
  return platform.certificates.writeLeaf(spec, { secretName: folder, madeFor: folder, material });
}

/** A file's content always ends with a line break. */
function withLineBreak(text: string): string {
  return text.endsWith("\n") ? text : `${text}\n`;
}

/** Deletes certificates and trust bundle that no member uses after the walk. */
export async function removeUnused({ ports, spec }: Cluster<HostsPorts>): Promise<void> {
  const used = foldersOf(spec);
  for (const folder of FOLDERS) {
    if (!used.includes(folder)) await ports.certificates.removeLeaf(folder);
  }
  if (!spec.tls) await ports.certificates.removeBundle();
}

/** Problems of the certificates that the program passes. The messages never quote them. */
export async function handedProblems({ clock }: Ports, { spec, ca, leaves }: HandedTls): Promise<CodedProblem[]> {
  if (!spec.tls) return [];
  if (!ca?.includes("BEGIN CERTIFICATE")) {
    return [
      {
        code: null,
        path: "ca",
        rule: "is required with etcd:tls, in PEM",
        fix: "Pass the CA that signed the certificates",
      },
    ];
  }
  return spec.tls.certificates
    .filter(({ alias, secretName }) => alias === secretName)
    .flatMap((asked): CodedProblem[] => {
      const path = `certificates.${asked.alias}`;
      const leaf = leaves[asked.alias];
      if (!leaf)
        return [{ code: null, path, rule: "is required with etcd:tls", fix: "Pass a certificate and its key, in PEM" }];
      const found = leafProblem(spec, asked, leaf, ca, clock.now());
      return found ? [{ code: "ETCD_CERTIFICATE_UNUSABLE", path, ...found }] : [];
    });
}

/** Why members that trust `ca` cannot use this certificate. */
export function leafProblem(
  spec: EtcdSpec,
  asked: LeafSpec,
  leaf: HandedLeaf,
  ca: string,
  now: number,
): Pick<CodedProblem, "rule" | "fix"> | undefined {
  const rule = wrongWith(leaf, asked, ca, now, purposesIn(spec, asked)) ?? unservableKey(spec, asked, leaf.certificate);
  const fix =
    "Reissue it for the names of every host (hostSans), signed by the CA in `ca`. If that may not sign localhost and the loopback addresses, set etcd:tls.qualifiedNamesOnly";
  return rule === undefined ? unadmitted(spec, asked, leaf.certificate) : { rule, fix };
}

/**
 * Throws `Refusal` if the engine could not connect to the members on the way to these certificates. Returns warnings about
 * other clients.
 */
export async function checkGivenCertificates(
  cluster: Cluster<HostsPorts>,
  { spec, ca, leaves }: HandedTls,
  runs: boolean,
): Promise<string[]> {
  if (!spec.tls || ca === undefined) return [];
  const bundle = runs ? await readBundle(cluster) : undefined;
  const live = bundle ? { bundle, server: () => cluster.secret("server") } : undefined;
  const change: TrustChange = { casPath: "ca", settled: ca, leaves: {}, live };
  for (const side of ["server", "client"] as const) {
    const folder = certificateOf(spec.tls, side)!.secretName;
    change.leaves[side] = { path: `certificates.${folder}`, material: leaves[folder]! };
  }
  refuse(await connectionProblems(cluster.ports.tls, change));
  return rootWarnings({ ...change, casPath: "`ca`" });
}

type JudgedBy = Parameters<typeof checkMaterial> extends [unknown, ...infer Rest] ? Rest : never;

function wrongWith(leaf: HandedLeaf, ...terms: JudgedBy) {
  try {
    return checkMaterial(leaf, ...terms);
  } catch {
    // The error could quote the certificate or key.
    return "must have a readable certificate and private key, in PEM";
  }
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
