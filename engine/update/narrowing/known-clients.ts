import type { X509Certificate } from "node:crypto";
import { applicationOf, type EtcdSpec, keyName, type LeafAlias, leafPath } from "../../../config";
import type { Planning } from "../../action";
import type { VisibleClient } from "../../applications";
import { expected } from "../../ports";
import { certificatesOf, chainsTo } from "../../x509";

const MAX_PATHS = 4;

/** The applications that have had a certificate before this update. Those of hosts are not in the spec. */
export function earlierEntries({ previous, request: { spec, clients } }: Planning): LeafAlias[] {
  const aliases = clients ? (Object.keys(clients.before) as LeafAlias[]) : aliasesOf(previous ?? spec);
  return aliases.filter((alias) => applicationOf(alias) !== undefined);
}

/** The entries that stay, and that have neither `restart` nor `reloads`. */
export function undeclaredEntries(planning: Planning): LeafAlias[] {
  const { spec, clients } = planning.request;
  const staying = clients ? Object.keys(clients.now) : aliasesOf(spec);
  return earlierEntries(planning).filter((alias) => staying.includes(alias) && !isDeclared(spec, alias));
}

export function isDeclared({ tls }: EtcdSpec, alias: LeafAlias): boolean {
  return (tls?.applications ?? []).some((each) => each.alias === alias && (each.restart?.length || each.reloads));
}

function aliasesOf({ tls }: EtcdSpec): LeafAlias[] {
  return (tls?.clients ?? []).map(({ alias }) => alias);
}

/** The edits that make an update restart these pods, and that say how the other entries get new files. */
export function declarations(pods: VisibleClient[], entries: LeafAlias[]): string {
  const byEntry = Map.groupBy(pods, ({ leaves }) => leaves.find(({ alias }) => applicationOf(alias))?.alias);
  const restarts = [...byEntry].map(([alias, all]) => {
    const list = [...new Set(all.map(({ ref }) => JSON.stringify(ref)))].sort().join(", ");
    return `add \`restart: [${list}]\` to ${alias ? keyName(leafPath(alias)) : `an entry of ${keyName("tls.clients")}`}`;
  });
  const paths =
    entries.length > MAX_PATHS
      ? `these entries of ${keyName("tls.clients")}`
      : entries.map((alias) => keyName(leafPath(alias))).join(", ");
  return [...restarts, ...(paths ? [`give ${paths} \`restart\` or \`reloads: true\``] : [])].join(" and ");
}

/** The certificates in the pod's own Secrets. With `cas`, only those that these CAs have signed. */
export async function certificatesOfPod(
  client: VisibleClient,
  cas?: string,
): Promise<{ pem: string; leaf: X509Certificate }[]> {
  return (await client.otherCertificates()).flatMap((pem) => {
    try {
      const [leaf] = certificatesOf(pem);
      return leaf && (cas === undefined || chainsTo(pem, cas)) ? { pem, leaf } : [];
    } catch (error) {
      expected(error, "invalid");
      return [];
    }
  });
}
