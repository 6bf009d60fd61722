import { type FaultRow, faultTable } from "../../../e2e/harness/reports/fault-report";

const row = (group: string, fault: string, more: Partial<FaultRow> = {}): FaultRow => ({
  group,
  during: "adding TLS",
  fault,
  restarts: 6,
  needed: [6, 6],
  written: 4000,
  lost: 0,
  failed: 0,
  longestMs: 1240,
  twoDown: false,
  reached: "by the next update",
  ...more,
});

const KILL = "| adding TLS | kill | 6 of 6 | 4000 | 0 | 0 | 1.2 s | by the next update |";

test("a row has the outcome of a fault", () => {
  expect(faultTable([row("Kills", "kill")])).toContain(KILL);
  const worse = row("Kills", "kill", { restarts: 7, lost: 2, twoDown: true, reached: "not reached" });
  expect(faultTable([worse])).toContain("| 7 of 6, two not ready | 4000 | 2 | 0 | 1.2 s | not reached |");
});

test("a row has the range of restarts if timing decides", () => {
  const loose = row("Kills", "kill", { restarts: 2, needed: [0, 4] });
  expect(faultTable([loose])).toContain("| adding TLS | kill | 2 (0 to 4) | 4000 |");
});
