import { execSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hasPassed, isCurrent, lastResults, record, recordFailureOfRun } from "../../../tools/testing/results";

const cwd = mkdtempSync(join(tmpdir(), "etcd-results-"));
afterAll(() => rmSync(cwd, { recursive: true }));
const FILES = ["index.ts", "README.md", "docs/a.txt", "tests/harness.ts", "tools/testing/jest.ts"];
const [A, B, SIMULATED] = ["tests/a.test.ts", "tests/b.test.ts", "tests/simulation/c.test.ts"];

function commit(...changed: string[]): string {
  execSync("git checkout -q . 2>&1 || true", { cwd });
  for (const file of changed) appendFileSync(join(cwd, file), "more\n");
  const git = "git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false";
  return execSync(`git add ${changed.join(" ")}; ${git} commit -qm next; git rev-parse HEAD`, {
    cwd,
    encoding: "utf8",
  }).trim();
}

beforeAll(() => {
  execSync("git init -q; mkdir -p docs tests/simulation tools/testing tests/unit", { cwd });
  appendFileSync(join(cwd, A), 'import "./direct";\n');
  appendFileSync(join(cwd, "tests/direct.ts"), 'import "./indirect";\n');
  appendFileSync(join(cwd, SIMULATED), 'import "../world";\n');
  const others = ["direct.ts", "indirect.ts", "world.ts", "fixture.yaml", "unit/state.json"];
  commit(...FILES, A, B, SIMULATED, ...others.map((file) => `tests/${file}`));
});

test.each([
  ["README.md", true, true],
  ["docs/a.txt", true, true],
  [B, true, true],
  [A, false, true],
  [SIMULATED, true, false],
  ["tests/direct.ts", false, true],
  ["tests/indirect.ts", false, true],
  ["tests/world.ts", true, false],
  // Nothing imports it, so any test may start it.
  ["tests/harness.ts", false, false],
  ["tests/fixture.yaml", false, false],
  ["tests/unit/state.json", true, true],
  ["tools/testing/jest.ts", false, false],
  ["index.ts", false, false],
])("after a change of %s, the result of a file holds: %s, and that of the simulation: %s", (changed, file, suite) => {
  execSync(`git checkout -q .; echo more >>${changed}`, { cwd });
  expect(isCurrent(cwd, { suite: "main", commit: "HEAD", file: A })).toBe(file);
  expect(isCurrent(cwd, { suite: "simulation", commit: "HEAD" })).toBe(suite);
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

test.each([
  ["no file has failed", 0, ["Jest has ended with 1", "Jest has ended with 1"]],
  ["a file has failed", 1, [undefined, undefined]],
])("the files that share the failure of a run if %s", (name, failed, errors) => {
  const journal = join(cwd, name);
  record({ suite: "main", file: "a", passed: 1, failed: 0 }, journal);
  record({ suite: "main", file: "b", passed: 1, failed }, journal);
  const last = () => lastResults(cwd, "main", ["a", "b"], journal);
  recordFailureOfRun(last(), "Jest has ended with 1", journal);
  expect(last().map(({ error }) => error)).toEqual(errors);
  expect(last().map(hasPassed)).toEqual([failed === 1, false]);
});
