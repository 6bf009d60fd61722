import { markdown, type ReportRow, rowsOfOthers } from "../../../e2e/harness/reports/report";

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

const LINE = "| three members | add TLS | 2 | 6 | go 1200, node 1180 | go 0, node 1 | abc1234 |";

test("a row has the restarts of an operation, and what clients noticed", () => {
  expect(markdown([row], [], "abc1234").split("\n")[2]).toBe(LINE);
});

describe("a run of some of the cases", () => {
  const earlier = markdown(
    [row, { ...row, case: "five", passes: 9 }, { ...row, case: "five", operation: "remove" }],
    [],
    "abc1234",
  );

  test("replaces the rows of these cases, and keeps the others", () => {
    const rows = [{ ...row, case: "five", passes: 1 }];
    const lines = markdown(rows, rowsOfOthers(`# Title\n\n${earlier}`, rows), "def5678").split("\n");
    expect(lines.slice(2)).toEqual([
      LINE.replace("| three members | add TLS | 2 |", "| five members | add TLS | 1 |").replace("abc1234", "def5678"),
      LINE,
      "",
    ]);
  });

  test("drops a table with other columns", () => {
    expect(rowsOfOthers(earlier.replace("| rolling restarts ", "| turns "), [])).toEqual([]);
  });
});
