import { createHash, type X509Certificate } from "node:crypto";
import type { KubeObject } from "../../manifests";
import { anchorsOf, certificatesBeyond, endOf } from "../x509";

/** Records when an update added CAs to `ca.crt`, the length of the text before them, and a hash of the whole file. */
const ADDED = "pulumi-etcd/added-cas";

/** The `ca.crt` key of a client's Secret. */
export interface CaFile {
  pem: string;
  /** The part that the certificate source wrote. */
  own: string;
  /** When an update appended the rest, in milliseconds since the epoch; absent if nothing was appended. */
  addedAt?: number | undefined;
}

/** The annotation survives a write by cert-manager, so it counts only if its hash matches the file. */
export function caFileOf(secret: KubeObject | undefined): CaFile {
  const pem = Buffer.from((secret?.data as Record<string, string> | undefined)?.["ca.crt"] ?? "", "base64").toString();
  const [time = "", length, hash] = secret?.metadata.annotations?.[ADDED]?.split(" ") ?? [];
  if (hash !== hashOf(pem)) return { pem, own: pem };
  return { pem, own: pem.slice(0, Number(length)), addedAt: Date.parse(time) };
}

/** The trust bundle's CAs that `ca.crt` needs in order to verify these server certificates as long as the bundle can. */
export function lackingCas(caFile: string, servers: string[], bundle: string): X509Certificate[] {
  const lacking = servers.flatMap((server) => {
    const until = Math.max(...anchorsOf(server, caFile).map(endOf));
    return anchorsOf(server, bundle).filter((ca) => endOf(ca) > until);
  });
  return certificatesBeyond([...new Set(lacking.map(String))].join(""), caFile);
}

/** What to write to a Secret. The source's CAs stay first, because some programs read only one. */
export function withCas(
  own: string,
  added: X509Certificate[],
  now: number,
): { pem: string; annotations: Record<string, string> } {
  if (added.length === 0) return { pem: own, annotations: {} };
  const pem = `${own}${own === "" || own.endsWith("\n") ? "" : "\n"}${added.join("")}`;
  return { pem, annotations: { [ADDED]: `${new Date(now).toISOString()} ${own.length} ${hashOf(pem)}` } };
}

function hashOf(pem: string): string {
  return createHash("sha256").update(pem).digest("hex").slice(0, 12);
}
