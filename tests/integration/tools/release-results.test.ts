import { execSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hasPassed, isCurrent, lastResults, record } from "../../../tools/testing/results";

const cwd = mkdtempSync(join(tmpdir(), "etcd-results-"));
afterAll(() => rmSync(cwd, { recursive: true }));
beforeAll(() => {
  execSync("git init -q; mkdir docs tests; touch index.ts README.md docs/a.txt tests/a.ts tests/b.ts; git add .", {
    cwd,
  });
  execSync("git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit -qm first", { cwd });
});

test.each([
  ["README.md", true],
  ["docs/a.txt", true],
  ["tests/b.ts", true],
  ["tests/a.ts", false],
  ["index.ts", false],
])("after a change of %s, a result of tests/a.ts holds: %s", (changed, holds) => {
  execSync(`git checkout -q .; echo more >${changed}`, { cwd });
  expect(isCurrent(cwd, { commit: "HEAD", file: "tests/a.ts" })).toBe(holds);
});

test("the last result of a file counts, and a line that was cut off does not", () => {
  const journal = join(cwd, "journal");
  for (const [suite, file, failed] of [
    ["main", "a", 0],
    ["main", "b", 1],
    ["main", "a", 1],
    ["main", "b", 0],
    ["other", "c", 0],
  ])
    record({ suite, file, passed: 1, failed }, journal);
  appendFileSync(journal, '{"suite":"main","file":"c"');
  expect(lastResults(cwd, "main", ["a", "b", "c"], journal).map(hasPassed)).toEqual([false, true]);
});
