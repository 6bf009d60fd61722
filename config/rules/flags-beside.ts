import { type ConfigProblem, joinPath, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";

/** Rejects these flags in `extraArgs`, because the config key `key` controls the same thing. */
export function* flagsBeside(
  { extraArgs }: EtcdSpec,
  flags: string[],
  key: string,
  fix: string,
): Iterable<ConfigProblem> {
  for (const flag of flags.filter((each) => extraArgs[each] !== undefined))
    yield problem(joinPath("extraArgs", flag), extraArgs[flag], `cannot be combined with ${keyName(key)}`, fix);
}
