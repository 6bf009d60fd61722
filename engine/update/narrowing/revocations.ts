import { keyName, type LeafAlias, leafPath } from "../../../config";
import type { Planning } from "../../action";
import { revokedClients } from "../../tls";
import type { Cause } from "./cause";

/** Lockouts from revoked certificates. Removing a client says that it may lose access, so only pods are named there. */
export async function revocationCauses(planning: Planning): Promise<Cause[]> {
  const { retired, removed } = await revokedClients(planning);
  const { applications = [] } = planning.request.spec.tls!;
  const keepsUp = (alias: LeafAlias): boolean =>
    applications.some((each) => each.alias === alias && (each.restart || each.reloads));
  return [...new Set([...removed, ...retired])].map((alias): Cause => {
    const entry = keyName(leafPath(alias));
    const isRemoved = removed.includes(alias);
    return {
      kind: `revocation/${alias}`,
      change: `the old ${alias} certificates are revoked`,
      victims: `clients that still use an old ${alias} certificate`,
      fix: isRemoved
        ? `keep \`${entry}\` as long as they use it`
        : "give them the new certificate right after the update",
      hits: (client) => client.leaves.some((leaf) => leaf.alias === alias) && (isRemoved || !client.keepsUp),
      ...((isRemoved || keepsUp(alias)) && { isOnlyForPods: true }),
    };
  });
}
