import { applicationOf, keyName, leafPath } from "../../../config";
import type { Planning } from "../../action";
import { revokedClients } from "../../tls";
import type { Cause } from "./cause";
import { isDeclared } from "./known-clients";

const NEW_CERTIFICATE = "give them the new certificate right after the update";

/** Lockouts from revoked certificates. Removing a client or raising its generation asks for that. */
export async function revocationCauses(planning: Planning): Promise<Cause[]> {
  const { retired, removed } = await revokedClients(planning);
  const { spec } = planning.request;
  const { secrets } = spec.tls!;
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
      fix: isRemoved ? keep : NEW_CERTIFICATE,
      hits: (client) => client.leaves.some((leaf) => leaf.alias === alias) && (isRemoved || !client.keepsUp),
      isAsked: true,
      ...(!isRemoved && {
        afterwards: NEW_CERTIFICATE,
        entries: isDeclared(spec, alias) || !applicationOf(alias) ? [] : [alias],
      }),
      ...((isRemoved || isDeclared(spec, alias)) && { isOnlyForPods: true }),
    };
  });
}
