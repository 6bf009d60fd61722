import { readFileSync } from "node:fs";
import { relative } from "node:path";
import { stripVTControlCharacters } from "node:util";

/** Result of a part of the tests. */
export interface Tally {
  passed: number;
  skipped: number;
  /** One short text for each, to be repeated at the end of a long output. */
  failures: string[];
}

export const none: Tally = { passed: 0, skipped: 0, failures: [] };

export const failure = (text: string): Tally => ({ ...none, failures: [text] });

export function sum(...tallies: Tally[]): Tally {
  const total = (key: "passed" | "skipped"): number => tallies.reduce((all, tally) => all + tally[key], 0);
  return { passed: total("passed"), skipped: total("skipped"), failures: tallies.flatMap(({ failures }) => failures) };
}

export const isSuccess = ({ passed, failures }: Tally): boolean => passed > 0 && failures.length === 0;

/** Adds a failure if a test was skipped. */
export function withoutSkips(tally: Tally): Tally {
  return tally.skipped > 0 ? sum(tally, failure("in CI and for a release, no test may be skipped")) : tally;
}

/** What Jest writes with `--json`. */
interface JestResult {
  numPassedTests: number;
  numPendingTests: number;
  numTodoTests: number;
  testResults: JestFile[];
}

interface JestFile {
  name: string;
  status: string;
  message: string;
  assertionResults: { fullName: string; status: string; failureMessages: string[] }[];
}

/** A test file that could not run counts as a failure, and so does a Jest that fails for no test. */
export function tallyOfJest(title: string, resultFile: string, status: number | null): Tally {
  let result: JestResult;
  try {
    result = JSON.parse(readFileSync(resultFile, "utf8"));
  } catch {
    return failure(`${title}: Jest has left no result`);
  }
  const failures = result.testResults.flatMap(failuresOf);
  if (status !== 0 && failures.length === 0) failures.push(`${title}: Jest has ended with ${status ?? "a signal"}`);
  return { passed: result.numPassedTests, skipped: result.numPendingTests + result.numTodoTests, failures };
}

function failuresOf({ name, status, message, assertionResults }: JestFile): string[] {
  const file = relative(process.cwd(), name);
  const failed = assertionResults.filter((test) => test.status === "failed");
  if (failed.length === 0) return status === "failed" ? [`${file}\n  ${gist(message)}`] : [];
  return failed.map(({ fullName, failureMessages }) => `${file}: ${fullName}\n  ${gist(failureMessages[0] ?? "")}`);
}

const GIST_LENGTH = 400;

function gist(message: string): string {
  const withoutStack = stripVTControlCharacters(message).replace(/^\s+at .*$/gm, "");
  return withoutStack.replace(/\s+/g, " ").trim().slice(0, GIST_LENGTH);
}

/** The failures, and then the line `N passed, N failed`. */
export function summary({ passed, skipped, failures }: Tally): string {
  const counts = `${passed} passed, ${failures.length} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`;
  return [...failures.map((text) => `FAILED ${text}`), counts, ""].join("\n");
}
