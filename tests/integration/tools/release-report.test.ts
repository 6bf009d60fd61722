import { execSync } from "node:child_process";
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reportOf } from "../../../tools/testing/report-page";
import { allRuns, currentRelease, hasPassed, PUBLISHED, record } from "../../../tools/testing/results";

const [A, B] = ["tests/a.test.ts", "tests/b.test.ts"];

let cwd: string;
let journal: string;
let published: string;
let head: string;

beforeEach(() => {
  jest.useFakeTimers({ now: new Date("2030-01-01") });
  cwd = mkdtempSync(join(tmpdir(), "etcd-report-"));
  [journal, published] = [join(cwd, "journal"), join(cwd, PUBLISHED)];
  mkdirSync(join(cwd, "docs/reports"), { recursive: true });
  mkdirSync(join(cwd, "tests"));
  for (const file of [A, B]) writeFileSync(join(cwd, file), "");
  execSync("git init -q", { cwd });
  commit("1.0.0");
});

afterEach(() => {
  jest.useRealTimers();
  rmSync(cwd, { recursive: true });
});

/** Changes the product. */
function commit(version: string): void {
  writeFileSync(join(cwd, "package.json"), JSON.stringify({ version }));
  appendFileSync(join(cwd, "index.ts"), "more\n");
  const git = "git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false";
  const script = `git add package.json index.ts tests; ${git} commit -qm next; git rev-parse HEAD`;
  head = execSync(script, { cwd, encoding: "utf8" }).trim();
}

function run(file: string, error?: string): void {
  jest.advanceTimersByTime(1000);
  const subject = { suite: "main", file, commit: head, release: currentRelease(cwd) };
  record({ ...subject, seconds: 1, passed: 1, failed: error ? 1 : 0, error }, journal);
}

/** Does what `make release-report` does, and returns the page. */
function publish(files = [A, B]): string {
  const { page, data } = reportOf(cwd, { main: { files } }, allRuns(cwd, journal));
  writeFileSync(published, data);
  return page;
}

function editPublished(from: string, to: string): void {
  const data = readFileSync(published, "utf8");
  expect(data).toContain(from);
  writeFileSync(published, data.replace(from, to));
}

/** The error and the diagnosis of each failed run. */
const failuresIn = (page: string): string[][] =>
  [...page.matchAll(/^\| tests\/.* \| (.*) \| (.*) \|$/gm)].map(([, error, diagnosis]) => [error!, diagnosis!]);

test("a failure outlasts changes of the product, fresh checkouts, and its file", () => {
  run(A, "first");
  run(B, "second");
  publish();
  rmSync(journal);
  commit("1.0.0");
  run(A);
  publish([A]);
  rmSync(journal);
  const page = publish([A]);
  expect(failuresIn(page).map(([error]) => error)).toEqual(["first", "second"]);
  expect(page).toContain("| main | **passed after 1 failed run** |");
});

test("the failures of the previous release go once the file has run for the new one", () => {
  run(A, "of the previous release");
  run(B, "has not run again");
  publish();
  commit("1.1.0");
  run(A);
  const page = publish();
  expect(failuresIn(page).map(([error]) => error)).toEqual(["has not run again"]);
  expect(page).toContain("| main | 1 of 2 files passed, 1 of 2 files **failed** |");
});

test("a diagnosis stands beside the error, with and without the journal", () => {
  run(A, "lost a lease");
  expect(failuresIn(publish())).toEqual([["lost a lease", "none yet"]]);
  editPublished('"diagnosis":""', '"diagnosis":"the CPU was busy"');
  expect(failuresIn(publish())).toEqual([["lost a lease", "the CPU was busy"]]);
  rmSync(journal);
  expect(failuresIn(publish())).toEqual([["lost a lease", "the CPU was busy"]]);
});

test("the journal restores an error that was overwritten", () => {
  run(A, "lost a lease");
  publish();
  editPublished("lost a lease", "the CPU was busy");
  expect(failuresIn(publish())).toEqual([["lost a lease", "none yet"]]);
});

test("a typo in the published data drops no run", () => {
  run(A, "lost a lease");
  publish();
  editPublished('"diagnosis":""', '"diagnosis":"a "busy" CPU"');
  expect(publish).toThrow("has a line that is not JSON");
});

test("an old line has its error in `reason`, and belongs to the release of its commit", () => {
  const line = { suite: "main", file: A, commit: head, seconds: 1, passed: 0, failed: 1, reason: "old" };
  writeFileSync(published, JSON.stringify({ ...line, endedAt: "2029-01-01T00:00:00.000Z" }));
  commit("1.0.0");
  run(A);
  expect(failuresIn(publish())).toEqual([["old", "none yet"]]);
});

test("a long error keeps its start, its end and the place where it was thrown", () => {
  run(A, `the test: ${"output\n".repeat(500)}the cause\n    at here (a.ts:1)\n    at caller (b.ts:2)`);
  const [{ error }] = allRuns(cwd, journal);
  expect(error).toMatch(/^the test: output output .* \.\.\. .* the cause at here \(a.ts:1\)$/);
  expect(error!.length).toBeLessThan(1000);
});

test("every failed run in this repository's report has its error", () => {
  const runs = allRuns(join(__dirname, "../../.."), journal);
  expect(runs.length).toBeGreaterThan(0);
  expect(runs.filter((each) => !hasPassed(each) && each.failed > 0 && !each.error)).toEqual([]);
});
