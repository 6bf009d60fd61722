import type { HostsCluster } from "../cluster";
import { haveSameSigner, oldCaWarnings } from "../x509";
import { foldersOf, type HandedTls } from "./tls";

/** Warns if the hosts' certificates are replaced with ones from another CA, while members still accept the old ones. */
export async function keptOldCa(cluster: HostsCluster, { spec, ca = "", leaves }: HandedTls): Promise<string[]> {
  const replaced = foldersOf(spec).map(async (folder) => {
    const [live, next] = [(await cluster.secret(folder))?.certificate, leaves[folder]!.certificate];
    return live && live.trim() !== next.trim() && !haveSameSigner(live, next, ca) ? [live] : [];
  });
  return oldCaWarnings((await Promise.all(replaced)).flat(), ca, cluster.ports.clock.now());
}
