import { CodedError, type CodedProblem, describeProblem, type FailureCode } from "../../config";

/** The update or its preview is refused. Nothing was changed. */
export class Refusal extends Error {
  override readonly name = "Refusal";

  constructor(readonly problems: CodedProblem[]) {
    super(problems.map(describeProblem).join("\n"));
  }
}

/** The code of any error. For a `Refusal`, the code of its first problem. */
export function codeOf(error: unknown): FailureCode {
  if (error instanceof CodedError) return error.failureCode;
  return (error instanceof Refusal && error.problems[0]?.code) || "ETCD_UNEXPECTED";
}

/** Throws `Refusal` if there are problems. */
export function refuse(problems: CodedProblem[]): void {
  if (problems.length > 0) throw new Refusal(problems);
}
