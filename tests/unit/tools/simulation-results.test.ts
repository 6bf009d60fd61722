import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SimulationResults } from "../../../tools/simulation-results";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "simulation-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Coverage of one `if` in that line. */
function covered(path, line, hits) {
  const loc = { start: { line, column: 0 }, end: { line, column: 9 } };
  const branchMap = { 0: { loc, type: "if", locations: [loc, loc], line } };
  return { [path]: { path, statementMap: {}, fnMap: {}, branchMap, s: {}, f: {}, b: { 0: hits } } };
}

/** Each in a process of its own. */
function run(statuses, coverage = {}) {
  const results = new SimulationResults(folder, "/repository");
  const testResults = Object.entries(statuses).map(([name, status]) => ({ name: `/repository/${name}`, status }));
  mkdirSync(results.next);
  writeFileSync(join(results.next, "result.json"), JSON.stringify({ testResults }));
  writeFileSync(join(results.next, "coverage-final.json"), JSON.stringify(coverage));
  results.add({ commit: "abc" });
  return results;
}

test("a file has failed until it passes itself", () => {
  expect(run({ a: "failed", b: "failed", c: "passed" }).failed).toEqual(["a", "b"]);
  expect(run({ a: "passed", c: "failed" }).failed).toEqual(["b", "c"]);
});

test("the pieces of a search add up", () => {
  run({ a: "passed" });
  const results = run({ b: "failed" });
  expect(["a", "b", "c"].filter((file) => results.hasRun(file))).toEqual(["a", "b"]);
});

test("earlier runs cover only the source files that are as they were", () => {
  run({}, { ...covered("/same.ts", 1, [1, 0]), ...covered("/changed.ts", 1, [1, 1]) });
  const map = run({}, { ...covered("/same.ts", 1, [0, 1]), ...covered("/changed.ts", 2, [0, 1]) }).coverage();
  const shares = ["/same.ts", "/changed.ts"].map((file) => map.fileCoverageFor(file).toSummary().branches.pct);
  expect(shares).toEqual([100, 50]);
});

test("a piece that does not load a source file keeps its coverage, although Jest then finds other statements and columns", () => {
  const loaded = covered("/a.ts", 1, [1, 1])["/a.ts"];
  loaded.branchMap[0].loc.end.column = 7;
  run({}, { "/a.ts": { ...loaded, statementMap: { 0: loaded.branchMap[0].loc }, s: { 0: 1 } } });
  const map = run({}, covered("/a.ts", 1, [0, 0])).coverage();
  expect(map.getCoverageSummary().branches.pct).toBe(100);
});
