import "../world/quick";
import fc from "fast-check";
import { Tally } from "../world";
import { liveStory, story } from "../world/data/story";
import { report, searchParameters } from "../world/search";

test("whatever people ask for and whatever breaks, no update destroys data, and the messages lead out", async () => {
  const tally = new Tally("data");
  const property = fc.asyncProperty(story, async (drawn) => {
    const { scenario } = await liveStory(drawn);
    scenario.ending = scenario.failures.length > 0 ? "run again" : "at once";
    tally.add(scenario, { change: "a story about data", replicas: drawn.replicas });
  });
  const details = await fc.check(property, searchParameters(120));
  tally.write();
  if (details.failed) throw new Error(report("data", details, [JSON.stringify(details.counterexample?.[0])]));
}, 3_600_000);
