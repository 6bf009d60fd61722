import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { givenTurns } from "../../../../tools/testing/turns";
import { inTurn } from "../../../e2e/harness/load/turn";

const folder = mkdtempSync(join(tmpdir(), "turn-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("loads take turns, also after one has failed", async () => {
  const events = [];
  const work = async () => {
    events.push("start");
    await sleep(200);
    events.push("end");
    throw new Error("failed");
  };
  const results = await Promise.allSettled([inTurn(work, folder, 1), inTurn(work, folder, 1)]);
  expect(events).toEqual(["start", "end", "start", "end"]);
  expect(results.map(({ reason }) => reason.message)).toEqual(["failed", "failed"]);
}, 30_000);

test("the number of turns is a whole number of at least 1, or left out", () => {
  const turns = (value) => givenTurns({ PULUMI_ETCD_E2E_TURNS: value });
  expect([undefined, "", "1", "12"].map(turns)).toEqual([undefined, undefined, 1, 12]);
  for (const value of ["0", "-1", "1.5", "two"]) expect(() => turns(value)).toThrow(`is "${value}", but must be`);
});
