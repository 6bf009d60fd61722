import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { inTurn } from "../../e2e/harness/load/turn";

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
