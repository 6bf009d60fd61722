import { markdown, type ReportRow } from "../../../e2e/harness/reports/report";

const row: ReportRow = {
  case: "three",
  operation: "add",
  passes: 2,
  restarts: 6,
  writers: [
    { name: "go", acknowledged: 1200, failed: 0 },
    { name: "node", acknowledged: 1180, failed: 1 },
  ],
};

const LINE = "| three members | add TLS | 2 | 6 | go 1200, node 1180 | go 0, node 1 |";

test("a row has the restarts of an operation, and what clients noticed", () => {
  expect(markdown([row]).split("\n")[2]).toBe(LINE);
});
