import { type CaSpec, describeProblem, isSameCa, keyName, problem } from "../../config";
import { runError } from "../arguments/run-error";

/**
 * The CAs in `former` that a paused rotation must keep declaring alongside `present`.
 *
 * @throws RunError if Pulumi would replace one of them in place.
 */
export function casToKeep(previous: CaSpec[], current: CaSpec | undefined): CaSpec[] {
  const replaced = previous.find(({ generation }) => generation === current?.generation);
  if (current && replaced && !isSameCa(replaced, current)) {
    const rule = "cannot keep the old CA if its subject or key changes within one generation";
    const fix = `Set ${keyName("tls.ca.generation")} to ${Math.max(...previous.map(({ generation }) => generation)) + 1} as well`;
    throw runError(describeProblem(problem("tls.pauseCAChange", true, rule, fix)));
  }
  return previous.filter((each) => each !== replaced);
}
