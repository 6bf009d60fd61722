import { ConfigError, describeProblem, withCode } from "../../config";
import { codeOf, Refusal } from "../cluster";

/** The message of an error with its code and its section of the runbook. Each problem of a refusal has its own. */
export function failureText(error: unknown): string {
  if (error instanceof ConfigError) return error.message;
  if (!(error instanceof Refusal))
    return withCode(codeOf(error), (error as Error | undefined)?.message ?? String(error));
  const texts = error.problems.map(describeProblem);
  const addedLater = error.message.slice(texts.join("\n").length);
  return error.problems.map(({ code }, i) => (code ? withCode(code, texts[i]!) : texts[i])).join("\n") + addedLater;
}
