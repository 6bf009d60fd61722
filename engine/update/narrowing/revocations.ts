import { keyName, type LeafAlias, leafPath } from "../../../config";
import type { Planning } from "../../action";
import { revokedClients } from "../../tls";
import type { Cause } from "./cause";

/** Lockouts from revoked certificates. Removing a client says that it may lose access, so only pods are named there. */
export async function revocationCauses(planning: Planning): Promise<Cause[]> {
  const { retired, removed } = await revokedClients(planning);
  const { applications = [], secrets } = planning.request.spec.tls!;
  const keepsUp = (alias: LeafAlias): boolean =>
    applications.some((each) => each.alias === alias && (each.restart || each.reloads));
  return [...new Set([...removed, ...retired])].map((alias): Cause => {
    // Supplied certificates leave no room for the entry.
    const keep = secrets
      ? `set \`${keyName("tls.pauseCAChange")}: true\` and move them to another certificate`
      : `keep \`${keyName(leafPath(alias))}\` as long as they use it`;
    const isRemoved = removed.includes(alias);
    return {
      kind: `revocation/${alias}`,
      change: `the old ${alias} certificates are revoked`,
      victims: `clients that still use an old ${alias} certificate`,
      fix: isRemoved ? keep : "give them the new certificate right after the update",
      hits: (client) => client.leaves.some((leaf) => leaf.alias === alias) && (isRemoved || !client.keepsUp),
      ...((isRemoved || keepsUp(alias)) && { isOnlyForPods: true }),
    };
  });
}
