import { applicationOf, certificateName, type EtcdSpec, type LeafAlias, type LeafSpec } from "../../config";
import { CERT_MANAGER } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { serialOf } from "../x509";
import { type Files, isOlder, type LeafFile, RESTARTED_FOR, readFiles } from "./loaded";
import { estimatePreviousExpiry, lifetimeOf } from "./previous-expiry";
import { workloadOf } from "./references";
import { applicationPod, declaredWorkloads, isWorkload, readPods } from "./workloads";

/** How long an application can keep connecting if it neither reloads its certificate nor is restarted by updates. */
export interface UndeclaredUntil {
  alias: LeafAlias;
  /** A workload in the namespace, or a description of an application that runs elsewhere. */
  by: string;
  ends: number;
  /** Whether the Secret has a newer certificate already. */
  isOutdated: boolean;
  /** Set if no pod is known to read the Secret. */
  isElsewhere?: true;
  /** Whether `restart` could list it. */
  isRestartable?: boolean;
  /** If it runs elsewhere: the previous certificate, until the user confirms a restart. */
  former?: FormerCertificate;
}

/** A replaced certificate that an application may still use. Nothing shows whether it does. */
interface FormerCertificate {
  /** The earliest that it can expire. */
  ends: number;
  /** The command with which the user confirms that the application has the current one, and where to run it. */
  confirm: string;
}

/** The certificates of `tls.clients` without `reloads`. */
export function readOnce({ tls }: Pick<EtcdSpec, "tls">): LeafSpec[] {
  const reloaded = (tls?.applications ?? []).flatMap(({ alias, reloads }) => (reloads ? alias : []));
  return (tls?.clients ?? []).filter(({ alias }) => !reloaded.includes(alias));
}

/** See `readLoaded` for `periodOf`. */
export async function readUndeclared(
  cluster: KubeCluster,
  bundle: string,
  periodOf: (alias: LeafAlias) => number | undefined,
): Promise<UndeclaredUntil[]> {
  const { spec } = cluster;
  const leaves = readOnce(spec);
  if (leaves.length === 0) return [];
  const files = await readFiles(cluster, { leaves }, bundle);
  const areFirst = await Promise.all(files.leaves.map((file) => isFirst(cluster, file)));
  // Listing pods can be expensive, and before the first renewal they all have the same certificate.
  const all = areFirst.every(Boolean) ? [] : await readPods(cluster);
  const declared = declaredWorkloads(spec).map(({ ref }) => ref);
  const pods = all
    .map((pod) => ({ ...applicationPod(pod), ref: workloadOf(pod) }))
    .filter(({ ref, isTerminating }) => !isTerminating && !declared.includes(ref));
  return files.leaves.flatMap((file) => {
    const { alias, secretName } = file.spec;
    const readers = pods.filter(({ secrets }) => secrets.includes(secretName));
    const isRestarted = spec.tls?.applications?.some((each) => each.alias === alias && each.restart?.length);
    if (readers.length === 0 && !isRestarted) return [unseen(spec.namespace, file, files.cas, periodOf(alias))];
    return [...new Set(readers.map(({ ref }) => ref))].sort().map((by) => {
      const older = readers.filter((pod) => pod.ref === by && isOlder(pod, file));
      const ends = Math.min(file.ends, ...older.map((pod) => estimatePreviousExpiry(pod, file, periodOf(alias))));
      return { alias, by, ends, isOutdated: older.length > 0, isRestartable: isWorkload(by) };
    });
  });
}

/** Whether the certificate was never renewed. If someone renewed it by deleting the Secret, only the Certificate knows. */
async function isFirst(cluster: KubeCluster, { spec, createdAt, writtenAt }: LeafFile): Promise<boolean> {
  if (writtenAt > createdAt) return false;
  if (!spec.issuerRef) return true;
  const certificate = await cluster.get(CERT_MANAGER, "Certificate", certificateName(cluster.spec, spec.alias));
  return (certificate?.status as { revision?: number } | undefined)?.revision === 1;
}

/** Its date is that of the current certificate, because a restart would not clear an alert about the previous one. */
function unseen(namespace: string, file: LeafFile, cas: Files["cas"], period: number | undefined): UndeclaredUntil {
  const { spec, ends, createdAt, writtenAt } = file;
  const formerEnds = estimatePreviousExpiry({ createdAt: writtenAt, starts: [] }, file, period);
  // A certificate that is older than every CA has already stopped working.
  const isTrusted = cas.some(({ validFromDate }) => validFromDate.getTime() <= formerEnds - lifetimeOf(file));
  const serial = serialOf(file.leaf);
  const confirm = `\`kubectl -n ${namespace} annotate --overwrite secret ${spec.secretName} ${RESTARTED_FOR}=${serial}\``;
  const isOpen = writtenAt > createdAt && isTrusted && file.restartedFor !== serial;
  const previous = isOpen && { former: { ends: formerEnds, confirm } };
  return {
    alias: spec.alias,
    by: `the application ${applicationOf(spec.alias)}`,
    ends,
    isOutdated: false,
    isElsewhere: true,
    ...previous,
  };
}
