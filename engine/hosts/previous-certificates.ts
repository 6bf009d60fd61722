import type { X509Certificate } from "node:crypto";
import { isVersion1, keyName } from "../../config";
import { WARN_MS } from "../checks";
import { type HostsCluster, readBundle } from "../cluster";
import type { PreviousCertificate } from "../ports";
import { certificatesOf, chainsTo, endOf } from "../x509";

const MAX_PATHS = 12;

interface Coming {
  isAdoption: boolean;
  /** The CAs that members trust after the update, PEM. Undefined if the preview does not know them. */
  ca: string | undefined;
}

/**
 * Warns about certificate files from before an adoption, which other programs may still read. The warning appears at the
 * adoption, before members stop trusting the files, and before they expire.
 */
export async function previousCertificateWarnings(
  cluster: HostsCluster,
  { isAdoption, ca }: Coming,
): Promise<string[]> {
  const { ports } = cluster;
  const files = ((await ports.hosts.previousCertificates?.()) ?? []).flatMap(withLeaf);
  if (files.length === 0) return [];
  const [now, bundle = ""] = [ports.clock.now(), await readBundle(cluster)];
  const working = files.filter(({ certificate, leaf }) => chainsTo(certificate, bundle) && endOf(leaf) > now);
  const dropped = working.filter(({ certificate }) => ca !== undefined && !chainsTo(certificate, ca));
  const ending = working.filter(({ leaf }) => endOf(leaf) - now < WARN_MS);
  const fix = `Give the programs that read them certificates of ${keyName("tls.clients")}`;
  if (isAdoption) return [`nothing renews these files on the hosts from now on: ${listOf(files)}. ${fix}`];
  if (dropped.length > 0) return [`members stop accepting these files on the hosts: ${listOf(dropped)}. ${fix}`];
  return ending.length > 0
    ? [`nothing renews these files on the hosts: ${listOf(ending)}. ${fix}, and delete the files`]
    : [];
}

type Parsed = PreviousCertificate & { leaf: X509Certificate };

/** CAs and damaged files are left out. */
function withLeaf(file: PreviousCertificate): Parsed[] {
  try {
    const [leaf] = certificatesOf(file.certificate);
    const isCa = leaf && (leaf.ca || (isVersion1(leaf) && leaf.checkIssued(leaf)));
    return leaf && !isCa ? [{ ...file, leaf }] : [];
  } catch {
    return [];
  }
}

/** Lists each path once, with its earliest expiry on any host. */
function listOf(files: Parsed[]): string {
  const sorted = files.toSorted((a, b) => endOf(a.leaf) - endOf(b.leaf));
  const entries = sorted
    .filter(({ path }, index) => sorted.findIndex((each) => each.path === path) === index)
    .map(({ path, leaf }) => `${path} (valid until ${new Date(endOf(leaf)).toISOString().slice(0, 10)})`);
  const more = entries.length - MAX_PATHS;
  return entries.slice(0, MAX_PATHS).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
