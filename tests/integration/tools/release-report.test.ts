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

const rerunsIn = (page: string): string[] => page.match(/^- .*/gm) ?? [];
const publishedRuns = () => allRuns(cwd, join(cwd, "no-journal"));

test("only the last of the runs that passed is kept", () => {
  run(A);
  run(B);
  commit("1.0.0");
  run(A);
  const page = publish();
  expect(page).toContain("| main | 1 of 2 files passed, 1 of 2 files passed (outdated) |");
  expect(rerunsIn(page)).toEqual([]);
  expect(publishedRuns().map(({ file, commit }) => [file, commit === head])).toEqual([
    [B, false],
    [A, true],
  ]);
});

test("a rerun gets one sentence without the error, and outlasts changes of the product and fresh checkouts", () => {
  run(A, "first error");
  run(A, "second error");
  expect(publish([A])).toContain("| main | **failed** |");
  rmSync(journal);
  commit("1.0.0");
  run(A);
  publish([A]);
  rmSync(journal);
  const page = publish([A]);
  expect(rerunsIn(page)).toEqual([`- \`${A}\` failed 2 times: the cause is unknown.`]);
  expect(page).toContain("| main | **passed on a rerun** |");
  expect(page).not.toContain("error");
});

test("the failures of the previous release go once the file has run for the new one", () => {
  run(A, "of the previous release");
  run(B, "has not run again");
  publish();
  commit("1.1.0");
  run(A);
  expect(publish()).toContain("| main | 1 of 2 files passed, 1 of 2 files **failed** |");
  expect(publishedRuns().map(({ error }) => error)).toEqual(["has not run again", undefined]);
});

describe("after a rerun", () => {
  beforeEach(() => {
    run(A, "lost a lease");
    run(A);
    publish();
  });

  test("a diagnosis replaces the error", () => {
    editPublished('"diagnosis":""', '"diagnosis":"the CPU was busy."');
    expect(rerunsIn(publish())).toEqual([`- \`${A}\` failed once: the CPU was busy.`]);
    expect(readFileSync(published, "utf8")).not.toContain("lost a lease");
  });

  test.each(["It failed. Then it passed", "long ".repeat(61)])("a longer diagnosis is refused", (diagnosis) => {
    editPublished('"diagnosis":""', `"diagnosis":"${diagnosis}"`);
    expect(publish).toThrow(`the diagnosis of ${A} must be one sentence`);
  });

  test("the journal does not bring back a failure whose line was deleted", () => {
    editPublished(readFileSync(published, "utf8").split("\n")[0]!, "");
    expect(rerunsIn(publish())).toEqual([]);
  });
});

test("a failure without a later run comes back if its line is deleted", () => {
  run(A, "lost a lease");
  publish([A]);
  writeFileSync(published, "");
  expect(publish([A])).toContain("| main | **failed** |");
});

test("a typo in the published data drops no run", () => {
  run(A, "lost a lease");
  publish();
  editPublished('"diagnosis":""', '"diagnosis":"a "busy" CPU"');
  expect(publish).toThrow("has a line that is not JSON");
});

test("a long error keeps its start, its end and the place where it was thrown", () => {
  run(A, `the test: ${"output\n".repeat(500)}the cause\n    at here (a.ts:1)\n    at caller (b.ts:2)`);
  const [{ error }] = allRuns(cwd, journal);
  expect(error).toMatch(/^the test: output output .* \.\.\. .* the cause at here \(a.ts:1\)$/);
  expect(error!.length).toBeLessThan(1000);
});

test("every failed run in this repository's report has its error or its diagnosis", () => {
  const runs = allRuns(join(__dirname, "../../.."), journal);
  expect(runs.length).toBeGreaterThan(0);
  expect(runs.filter((each) => !hasPassed(each) && each.failed > 0 && !each.error && !each.diagnosis)).toEqual([]);
});
