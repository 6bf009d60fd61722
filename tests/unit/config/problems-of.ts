import { ConfigError, type ConfigProblem, parseSpec } from "../../../config";

/** The problems of a config; none if it is accepted. */
export function problemsOf(raw: Record<string, unknown>): ConfigProblem[] {
  try {
    parseSpec(raw);
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
  return [];
}

/** Expects a problem with this path, and with this text in its rule and fix. */
export function expectProblem(problems: ConfigProblem[], path: string, text: RegExp): void {
  const problem = problems.find((each) => each.path === path);
  expect(problem && `${problem.rule}. ${problem.fix}`).toMatch(text);
}
