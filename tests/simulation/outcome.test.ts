import * as fc from "fast-check";
import { outcomeOf, report } from "./world/search";

test("a search that breaks a promise returns its smallest schedule, and the line that replays it", async () => {
  const property = fc.property(fc.nat(), async (drawn) => {
    if (drawn >= 10) throw new Error("a write is lost");
  });
  const details = await outcomeOf(property, 100);
  expect(details).toMatchObject({ failed: true, counterexample: [10] });
  expect(report("faults", details, [])).toMatch(/^a write is lost\n.*\nROLLOUT_SEED=-?\d+ ROLLOUT_PATH=\d[\d:]* npm/);
});
