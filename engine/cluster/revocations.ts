import { assertReadable, CodedError, codedProblem, FORMAT, type LeafAlias } from "../../config";
import { DATA_SIZE, type ListFiles, revocationsOf } from "../../manifests";
import type { LiveWorkload } from "../ports";
import { revocationList } from "../x509";
import { platformPorts } from "./platform-ports";
import { Refusal } from "./refusal";
import type { NamedCluster } from "./trust-bundle";

/** A certificate that a client has, or once had. */
export interface KnownCertificate {
  /** In hexadecimal. */
  serial: string;
  /** Identifies its key. */
  key: string;
  /** RFC 3339. */
  expires: string;
}

export interface RevocationList {
  /** Counts the revocations. The members' template has it, so that each one restarts them and ends open connections. */
  number: number;
  revoked: (KnownCertificate & { client: LeafAlias })[];
}

/** What updates have seen of one client. */
export interface ClientRecord {
  generation: number;
  certificates: KnownCertificate[];
  /** The certificates of earlier generations, until they are revoked. */
  retired: KnownCertificate[];
  /** Until when a certificate that no update has seen may be valid. RFC 3339. */
  unseenUntil?: string | undefined;
  /** The last revision of its cert-manager Certificate that was seen, and the uid of that object. */
  seen?: { uid: string; revision: number } | undefined;
}

export type ClientRecords = Partial<Record<LeafAlias, ClientRecord>>;

/** What the cluster stores about the certificates of its clients. */
export interface RevocationRecord {
  clients: ClientRecords;
  /** Absent if nothing was ever revoked. */
  list?: RevocationList | undefined;
}

export interface Revocations extends RevocationRecord {
  /** What the cluster's own record has. */
  recorded?: RevocationRecord | undefined;
  /** Whether a member would find no list, a damaged one, or an outdated one. */
  isDamaged?: boolean | undefined;
}

/** The members' clocks may be behind. */
const GRACE_MS = 24 * 3_600_000;

export function unexpired<T extends KnownCertificate>(certificates: T[], now: number): T[] {
  return certificates.filter(({ expires }) => Date.parse(expires) + GRACE_MS > now);
}

/**
 * Reads the record, and the union of all copies of the list, so that losing one of them admits nobody again. `kept` is
 * the copy in the driver's state.
 */
export async function readRevocations(
  cluster: NamedCluster,
  live: Promise<LiveWorkload | undefined> | LiveWorkload | undefined,
  kept?: RevocationRecord,
): Promise<Revocations> {
  const [recorded, workload] = await Promise.all([readRecord(cluster), live]);
  const { clients = {} } = recorded ?? kept ?? {};
  const started = revocationsOf(workload?.templateAnnotations);
  // Without a workload, the members' files may be all that is left of an earlier cluster.
  if (!recorded?.list && !kept?.list && !started && workload) return { clients, recorded };
  const files = await platformPorts(cluster.ports).revocations.lists(cluster.spec);
  const mounted = files.map(listIn);
  const copies = [recorded?.list, kept?.list, ...mounted, started ? { number: started, revoked: [] } : undefined];
  const list = unionOf(copies.filter((each) => each !== undefined));
  if (!list) return { clients, recorded };
  const revoked = unexpired(list.revoked, cluster.ports.clock.now());
  const isComplete = (copy: RevocationList | undefined, index: number): boolean =>
    copy?.number === list.number &&
    files[index]!.crl === filesOf(copy).crl &&
    revoked.every(({ serial }) => copy.revoked.some((each) => each.serial === serial));
  return { clients, list, recorded, isDamaged: !mounted.every(isComplete) };
}

function unionOf(lists: RevocationList[]): RevocationList | undefined {
  if (lists.length === 0) return undefined;
  const entries = new Map(lists.flatMap(({ revoked }) => revoked).map((each) => [each.serial, each]));
  return { number: Math.max(...lists.map(({ number }) => number)), revoked: [...entries.values()] };
}

function listIn(files: ListFiles | undefined): RevocationList | undefined {
  try {
    const { number, revoked } = JSON.parse(files?.json ?? "") as RevocationList;
    return { number, revoked: [...revoked] };
  } catch {
    // The next update writes it again from the other copies.
    return undefined;
  }
}

export function filesOf(list: RevocationList): ListFiles {
  return { json: JSON.stringify(list), crl: revocationList(list.revoked.map(({ serial }) => serial)) };
}

export async function readRecord({ ports, spec }: NamedCluster): Promise<RevocationRecord | undefined> {
  const { text, place } = await platformPorts(ports).revocations.read(spec);
  if (text === undefined) return undefined;
  try {
    const { format, ...record } = JSON.parse(text) as { format?: unknown };
    assertReadable(format, place);
    return { clients: {}, ...record };
  } catch (error) {
    if (error instanceof CodedError) throw error;
    const rule = `the record of client certificates in ${place} cannot be read (${(error as Error).message})`;
    const fix = "Undo the edit. If you delete it instead, updates cannot revoke the certificates that only it lists";
    throw new Refusal([codedProblem("ETCD_STATE_UNREADABLE", "name", spec.name, rule, fix)]);
  }
}

export function writeRecord({ ports, spec }: NamedCluster, record: RevocationRecord): Promise<void> {
  return platformPorts(ports).revocations.write(spec, recordText(record));
}

/**
 * Frequent renewals must not fill the record. So if it does not fit a ConfigMap, the client with the most certificates
 * loses the older half of them, which then count as unseen.
 */
export function recordText({ clients, list }: RevocationRecord): string {
  const text = JSON.stringify({ format: FORMAT, clients, list });
  if (text.length < DATA_SIZE - 1024) return text;
  const [most] = Object.entries(clients).sort(([, a], [, b]) => b!.certificates.length - a!.certificates.length);
  const [alias, client] = most ?? [];
  if (!client || client.certificates.length < 2) return text;
  const half = client.certificates.length >> 1;
  const ends = [client.unseenUntil ?? "", ...client.certificates.slice(0, half).map(({ expires }) => expires)];
  const shorter = { ...client, certificates: client.certificates.slice(half), unseenUntil: ends.sort().at(-1) };
  return recordText({ clients: { ...clients, [alias!]: shorter }, list });
}

/** Members that have the list read it at every handshake, so this takes effect for new connections. */
export function writeList({ ports, spec }: NamedCluster, list: RevocationList): Promise<void> {
  return platformPorts(ports).revocations.writeList(spec, filesOf(list));
}
