import { recordFault } from "../../../e2e/harness/reports/fault-report";
import { reportRow } from "../../../e2e/harness/reports/report";
import { MEASURING } from "../../../e2e/harness/reports/verdicts";

// Run by verdicts.test.ts. Two of these tests fail on purpose.

describe.each([
  ["killed", 6],
  ["killed twice", 7],
])("%s", (fault, restarts) => {
  test(MEASURING.fault, () => {
    const writes = { written: 200, lost: 0, failed: 0, longestMs: 1 };
    recordFault({ group: "G", during: "d", fault, restarts, needed: [3, 6], twoDown: false, reached: "r", ...writes });
  });
  test("restarts few members", () => expect(restarts).toBeLessThanOrEqual(6));
});

describe("steps", () => {
  test.each([
    ["grow", 0],
    ["shrink", 1],
  ])("%s without a restart", (operation, restarts) => {
    reportRow({ case: "size", operation, restarts, passes: 0, writers: [] });
    expect(restarts).toBe(0);
  });
});
