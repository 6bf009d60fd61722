import { changedCaProblems, type IssuerSpec } from "../../config";
import { foreignIssuerProblems, ownIssuerProblems, Refusal, releaseIssuedSecret } from "../../rollout";
import { ifKnown } from "./base";
import { type HeldSecret, secretMethods } from "./held-secret";

interface IssuerInputs extends HeldSecret {
  issuer: IssuerSpec;
  /** Where the config has the issuer's keys. */
  path: string;
  /** Absent for the issuer of a cluster, whose owner is checked before. */
  stack?: string;
  /** Whether the program may create cert-manager, or the issuer that signs the CA. */
  awaits?: boolean;
}

/**
 * Stands for the Secret with the key of an issuer's CA. All objects of the issuer depend on it, so its check comes before any of
 * them changes, and the key is deleted last.
 */
export const issuerSecret = secretMethods<IssuerInputs>({
  async check(ports, olds, { path, stack, awaits, dryRun, ...news }) {
    const issuer = ifKnown(news.issuer);
    if (!issuer) return {};
    const isNew = olds.secretName !== news.secretName || olds.namespace !== news.namespace;
    const [found, foreign] = await Promise.all([
      ownIssuerProblems(ports, issuer, path),
      isNew && stack !== undefined ? foreignIssuerProblems(ports, issuer, stack) : [],
    ]);
    const problems = [
      ...(olds.issuer ? changedCaProblems(olds.issuer, issuer, path) : []),
      ...found.filter(({ missing }) => !(missing && awaits && dryRun)),
      ...foreign,
    ];
    if (problems.length > 0) throw new Refusal(problems);
    return {};
  },

  delete: releaseIssuedSecret,
});
