import {
  type Alias,
  applicationOf,
  certificateOf,
  durationSeconds,
  type EtcdSpec,
  LEAF_DURATION,
  type LeafAlias,
  type LeafSpec,
  revocableLeaves,
} from "../../../config";
import { CERT_MANAGER, fingerprint, type KubeObject } from "../../../manifests";
import type { HandedClients, Update } from "../../action";
import { type CertificateObject, ISSUED_FOR, readCertificate } from "../../certificates";
import {
  type ClientRecord,
  isOnKubernetes,
  type KnownCertificate,
  type KubeCluster,
  type Revocations,
} from "../../cluster";
import { expected, tolerate } from "../../ports";
import { givenFiles } from "../../sources";
import { certificatesOf, keyIdOf, serialOf } from "../../x509";
import type { Sighting } from "./record";

/** The first certificate in the PEM. A damaged one gives nobody access. */
function known(pem = ""): KnownCertificate[] {
  try {
    return certificatesOf(pem)
      .slice(0, 1)
      .map((leaf) => ({ serial: serialOf(leaf), key: keyIdOf(leaf), expires: leaf.validToDate.toISOString() }));
  } catch (error) {
    expected(error, "invalid");
    return [];
  }
}

/** The clients of the config, with their generations. */
function wantedClients({ request }: Update): HandedClients {
  return { ...generationsOf(request.spec), ...request.clients?.now };
}

function previousClients({ request, previous }: Update): HandedClients {
  return { ...generationsOf(previous), ...request.clients?.before };
}

function generationsOf(spec: EtcdSpec | undefined): HandedClients {
  return Object.fromEntries(revocableLeaves(spec?.tls).map(({ alias, generation }) => [alias, { generation }]));
}

/**
 * The applications that have left the config. Supplied certificates leave no room for their entries, so a paused move
 * to those removes nobody yet.
 */
export function removedClients(update: Update, { clients }: Revocations): LeafAlias[] {
  const { tls } = update.request.spec;
  const isSupplied = tls?.secrets !== undefined || update.request.clients?.areSupplied;
  if (!tls || (isSupplied && tls.pauseCAChange)) return [];
  const wanted = wantedClients(update);
  const earlier = Object.keys({ ...clients, ...previousClients(update) }) as LeafAlias[];
  return earlier.filter((alias) => applicationOf(alias) !== undefined && !wanted[alias]);
}

/** Whether some client's generation is not the one that the record or the last config has. */
export function mayStartGeneration(update: Update, { clients }: Revocations): boolean {
  const previous = previousClients(update);
  return (Object.entries(wantedClients(update)) as [LeafAlias, { generation?: number }][]).some(
    ([alias, { generation = 1 }]) => generation !== (clients[alias]?.generation ?? previous[alias]?.generation ?? 1),
  );
}

/** Reads the certificates of every client of the config, and of those that have left it. */
export function readSightings(update: Update, stored: Revocations): Promise<Sighting[]> {
  const [wanted, previous] = [wantedClients(update), previousClients(update)];
  const { cluster } = update;
  const requests = isOnKubernetes(cluster) ? requestsOnce(cluster) : undefined;
  const read = async (alias: LeafAlias): Promise<Sighting> => {
    const old = stored.clients[alias];
    const found = requests
      ? await onKubernetes(update, cluster as KubeCluster, { alias, old, requests })
      : await onHosts(update, alias);
    const generation = wanted[alias] && (wanted[alias].generation ?? 1);
    // Without a previous config, nothing shows that the generation is new.
    const fallback = update.previous && found.certificates.length > 0 ? 1 : undefined;
    const had = previous[alias] ? (previous[alias].generation ?? 1) : fallback;
    const sighting = { alias, wanted: generation, had, ...found };
    const isUnrecorded = !old && (update.request.isRebuilt || (!found.seen && previous[alias] !== undefined));
    return isUnrecorded ? { ...sighting, unseenUntil: latestExpiry(update, alias, found.certificates) } : sighting;
  };
  return Promise.all([...(Object.keys(wanted) as LeafAlias[]), ...removedClients(update, stored)].map(read));
}

type Found = Omit<Sighting, "alias" | "wanted" | "had">;

/** A certificate that was issued before these expires before them, unless its lifetime was longer. */
function latestExpiry({ cluster, previous }: Update, alias: LeafAlias, certificates: KnownCertificate[]): string {
  const { duration = previous?.hosts ? "8760h" : LEAF_DURATION } = certificateOf(previous?.tls, alias) ?? {};
  const ofLifetime = new Date(cluster.ports.clock.now() + durationSeconds(duration)! * 1000).toISOString();
  return newestOf(certificates) ?? ofLifetime;
}

function newestOf(certificates: KnownCertificate[]): string | undefined {
  return certificates
    .map(({ expires }) => expires)
    .sort()
    .at(-1);
}

/** Applications' certificates are only in the program's state. Root's is also on the hosts. */
async function onHosts({ cluster, request, previous }: Update, alias: LeafAlias): Promise<Found> {
  const { before, now, areSupplied } = request.clients ?? {};
  const isInstalled = alias === "client" && certificateOf(previous?.tls, alias)?.secretName === alias;
  const installed = isInstalled ? await cluster.secret(alias) : undefined;
  const certificates = known(installed?.certificate ?? before?.[alias]?.certificate);
  const [coming] = known(now?.[alias]?.certificate);
  return { certificates, coming, unseenUntil: areSupplied ? newestOf(certificates) : undefined };
}

interface Client {
  alias: LeafAlias;
  old: ClientRecord | undefined;
  requests: () => Promise<KubeObject[]>;
}

async function onKubernetes({ request, previous }: Update, cluster: KubeCluster, client: Client): Promise<Found> {
  const { alias, old } = client;
  const { tls } = request.spec;
  const own = [tls, previous?.tls].map((each) => revocableLeaves(each).find((leaf) => leaf.alias === alias));
  const leaves = own.filter((leaf): leaf is LeafSpec => leaf !== undefined);
  const original = tls?.secrets?.[alias as Alias];
  const isIssued = old?.seen !== undefined || leaves.some(({ issuerRef }) => issuerRef);
  const [object, supplied, ...materials] = await Promise.all([
    isIssued ? readCertificate(cluster, client) : undefined,
    original ? cluster.get("v1", "Secret", original) : undefined,
    ...[...new Set(leaves.map(({ secretName }) => secretName))].map((name) => cluster.secret(name)),
  ]);
  const certificates = materials.flatMap((material) => known(material?.certificate));
  const history = object && (await readHistory(object, certificates, client));
  const [current] = materials;
  const files = givenFiles(supplied);
  const isKept = current !== undefined && request.leaves?.[alias] === fingerprint(current.certificate);
  const [coming] = known(files && "material" in files ? files.material.certificate : isKept ? current.certificate : "");
  // Whoever supplies the certificates may have replaced one before an update saw it.
  return { certificates, coming, ...history, ...(original && { unseenUntil: newestOf(certificates) }) };
}

const REVISION = "cert-manager.io/certificate-revision";

/** The renewals since the last update, from the CertificateRequests that cert-manager keeps. */
async function readHistory(
  { metadata: { name, uid = "" }, status }: CertificateObject,
  current: KnownCertificate[],
  { old, requests }: Client,
): Promise<Found> {
  const { revision = 0 } = status ?? {};
  const isSame = old?.seen?.uid === uid;
  const last = isSame ? old.seen!.revision : 0;
  // The Secret has the newest revision.
  const unread = Array.from({ length: revision - last - Math.min(current.length, 1) }, (_, index) => last + index + 1);
  const own = unread.length > 0 ? await requests() : [];
  const issued = unread.map((each) =>
    own
      .filter(({ metadata: { annotations = {} } }) => annotations[ISSUED_FOR] === name)
      .filter(({ metadata }) => metadata.annotations![REVISION] === String(each))
      .flatMap((request) => known(atob((request.status as { certificate?: string } | undefined)?.certificate ?? ""))),
  );
  const gap = issued.findLastIndex((each) => each.length === 0);
  const [next] = [...issued.slice(gap + 1).flat(), ...current];
  // The requests of a deleted Certificate are gone.
  const isRecreated = old?.seen !== undefined && !isSame;
  const unseenUntil = isRecreated ? newestOf(current) : gap >= 0 ? next?.expires : undefined;
  return { certificates: [...issued.flat(), ...current], unseenUntil, seen: { uid, revision } };
}

/** Without the permission, the renewals count as unseen. */
function requestsOnce({ ports, spec }: KubeCluster): () => Promise<KubeObject[]> {
  let requests: Promise<KubeObject[]> | undefined;
  const list = async (): Promise<KubeObject[]> =>
    (await ports.kube.list(CERT_MANAGER, "CertificateRequest", spec.namespace).catch(tolerate("forbidden"))) ?? [];
  return () => (requests ??= list());
}
