import { ConfigError, describeProblem, withCode } from "../../config";
import { codeOf, Refusal } from "../cluster";

/** An error's message with its code and runbook section. For a `Refusal`, each problem gets its own code and section. */
export function failureText(error: unknown): string {
  if (error instanceof ConfigError) return error.message;
  if (!(error instanceof Refusal))
    return withCode(codeOf(error), (error as Error | undefined)?.message ?? String(error));
  const texts = error.problems.map(describeProblem);
  const addedLater = error.message.slice(texts.join("\n").length);
  return error.problems.map(({ code }, i) => (code ? withCode(code, texts[i]!) : texts[i])).join("\n") + addedLater;
}
