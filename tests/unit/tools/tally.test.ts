import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { summary, tallyOfJest } from "../../../tools/tally";

const folder = mkdtempSync(join(tmpdir(), "etcd-tally-"));
const result = join(folder, "result.json");
afterAll(() => rmSync(folder, { recursive: true }));

test("the end of the output names each failed test, and each file that could not run", () => {
  const tests = `test("holds", () => {}); test.skip("waits", () => {}); test("adds", () => expect(1 + 1).toBe(3));`;
  writeFileSync(join(folder, "a.test.js"), tests);
  writeFileSync(join(folder, "b.test.js"), `throw new Error("no such tool");`);
  const config = JSON.stringify({ rootDir: folder, transform: {}, cacheDirectory: join(folder, "cache") });
  const args = [require.resolve("jest/bin/jest"), "-i", "--config", config, "--json", "--outputFile", result];
  const { status } = spawnSync(process.execPath, args);
  const text = summary(tallyOfJest("unit tests", result, status));
  expect(text).toMatch(/^FAILED .*a\.test\.js: adds\n {2}.*Expected: 3 Received: 2$/m);
  expect(text).toMatch(/^FAILED .*b\.test\.js\n {2}.*no such tool/m);
  expect(text).toMatch(/\n1 passed, 2 failed, 1 skipped\n$/);
}, 120_000);

test("a Jest that crashes, or fails for no test, is a failure", () => {
  expect(tallyOfJest("hosts", join(folder, "none"), 1).failures).toEqual(["hosts: Jest has left no result"]);
  writeFileSync(result, JSON.stringify({ numPassedTests: 4, numPendingTests: 0, numTodoTests: 0, testResults: [] }));
  expect(tallyOfJest("hosts", result, 1).failures).toEqual(["hosts: Jest has ended with 1"]);
  expect(tallyOfJest("hosts", result, 0)).toEqual({ passed: 4, skipped: 0, failures: [] });
});
