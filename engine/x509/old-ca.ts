import { inOneLine } from "./cas";
import { anchorsOf } from "./certificate";
import { isAccepted } from "./chain";

/**
 * The note for a CA rotation after which old certificates still work. Empty if members will reject all of these certificates from the
 * old CA. `finalCas`: the CAs that remain trusted, as PEM.
 */
export function oldCaWarnings(leaves: string[], finalCas: string, now: number): string[] {
  const leaf = leaves.find((each) => isAccepted(each, [finalCas], now));
  if (leaf === undefined) return [];
  const [anchor] = anchorsOf(leaf, finalCas);
  const trusted = anchor ? inOneLine(anchor.subject) : "its key";
  return [
    `certificates of the old CA still work after this change, because members keep trusting ${trusted}. To revoke them, see docs/security.md, A stolen key`,
  ];
}
