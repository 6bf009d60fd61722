import { isDeepStrictEqual } from "node:util";
import { type ConfigProblem, joinPath, problem } from "../problems";
import { keyName } from "../terms";
import type { IssuerSpec } from "../types";

/**
 * cert-manager would change the CA in place before any member trusts it, or wait forever because it must keep the key.
 * `path`: the config path of the issuer's keys.
 */
export function changedCaProblems(old: IssuerSpec, next: IssuerSpec, path: string): ConfigProblem[] {
  if (old.generation !== next.generation || old.name !== next.name || old.namespace !== next.namespace) return [];
  const changed = (["commonName", "subject", "privateKey", "issuerRef"] as const).filter(
    (key) => !isDeepStrictEqual(old[key], next[key]),
  );
  const fix = `Set ${keyName(joinPath(path, "generation"))} to ${next.generation + 1} as well, which creates a new CA, or revert the change`;
  return changed.map((key) => problem(joinPath(path, key), next[key], "cannot be changed in an existing CA", fix));
}

/** The CA would get a new key under the same name, so no cluster could prepare for the rotation. */
export function movedCaProblem({ namespace, generation }: IssuerSpec, next: string): ConfigProblem {
  const fix = `Set it back to "${namespace}", or set ${keyName("generation")} to ${generation + 1} as well, which creates a new CA`;
  return problem("namespace", next, "cannot be changed in an existing CA, because its key would be deleted", fix);
}
