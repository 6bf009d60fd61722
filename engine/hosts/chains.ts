import { WARN_MS } from "../checks";
import type { HostsCluster } from "../cluster";
import { endOf, exchangedFrom, firstEnding, haveSameSigner, inOneLine, oldCaWarnings } from "../x509";
import { foldersOf, type HandedTls } from "./tls";

/** Warns of the first certificate to expire in the chains that the program passes, because nothing on a host renews it. */
export function endingChains({ spec, ca = "", leaves }: HandedTls, now: number): string[] {
  const ending = foldersOf(spec)
    .map((folder) => ({ folder, first: firstEnding(leaves[folder]!.certificate, ca, now) }))
    // Skip short-lived leaf and root certificates, which are renewed on their own schedule.
    .filter(
      ({ first }) =>
        endOf(first) - now < WARN_MS && (now >= exchangedFrom(first) || (first.ca && !first.checkIssued(first))),
    )
    .sort((a, b) => endOf(a.first) - endOf(b.first));
  return ending
    .slice(0, 1)
    .map(
      ({ folder, first }) =>
        `${inOneLine(first.subject)} in the chain of the ${folder} certificate expires on ${first.validTo}, and connections fail from then on. Renew it, and run an update before that`,
    );
}

/** Warns if the hosts' certificates are replaced with ones from another CA, while members still accept the old ones. */
export async function keptOldCa(cluster: HostsCluster, { spec, ca = "", leaves }: HandedTls): Promise<string[]> {
  const replaced = foldersOf(spec).map(async (folder) => {
    const [live, next] = [(await cluster.secret(folder))?.certificate, leaves[folder]!.certificate];
    return live && live.trim() !== next.trim() && !haveSameSigner(live, next, ca) ? [live] : [];
  });
  return oldCaWarnings((await Promise.all(replaced)).flat(), ca, cluster.ports.clock.now());
}
