import "./world/quick";
import * as fc from "fast-check";
import { Tally } from "./world";
import { liveStory, story } from "./world/data/story";
import { outcomeOf, report } from "./world/search";

test("whatever people ask for and whatever breaks, no update destroys data, and the messages lead out", async () => {
  const tally = new Tally("data");
  const property = fc.property(story, async (drawn) => {
    const { scenario } = await liveStory(drawn);
    tally.add(scenario);
  });
  const details = await outcomeOf(property, 120);
  tally.write();
  if (details.failed) throw new Error(report("data", details, [JSON.stringify(details.counterexample?.[0])]));
}, 3_600_000);

async function expectPromisesKept(episodes) {
  const { scenario } = await liveStory({ replicas: 3, tls: false, migrates: false, durations: [], episodes });
  expect(scenario.invariants.broken).toEqual([]);
}

test("a member that was still joining when its replacement was given up is promoted, as the preview says", () =>
  expectPromisesKept([
    { edit: ["restore", 0], kill: 36 },
    { edit: ["replace", 11], kill: 0 },
    { edit: ["scheduled update", 0], kill: 5 },
    { accident: ["member stalled", 0], edit: ["replace", 0], kill: 1 },
  ]));

test("a recovery is declined in the preview too, if a restore that clients have used is completed first", () =>
  expectPromisesKept([
    { edit: ["restore with discard", 0], kill: 10 },
    { edit: ["scheduled update", 0], kill: 13 },
    { accident: ["workload deleted", 0], edit: ["restore with discard", 10], kill: 8, cron: 0 },
    { accident: ["quorum lost", 0], edit: ["recover", 0], cron: 0 },
  ]));

test("a recovery with another template stops no pod before the controller has seen that template", () =>
  liveStory({
    replicas: 3,
    tls: false,
    migrates: true,
    durations: [0, 18],
    episodes: [{ accident: ["quorum lost", 0], edit: ["recover", 0], cron: 0 }],
  }).then(({ scenario }) => expect(scenario.invariants.broken).toEqual([])));

test("a defragmentation is not forgotten when a restore follows an unfinished recovery", () =>
  expectPromisesKept([
    { accident: ["quorum lost", 10], edit: ["recover", 4], kill: 12, cron: 0 },
    { accident: ["volume lost", 0], edit: ["defragment", 0], kill: 11, cron: 0 },
    { accident: ["quorum lost", 0], edit: ["restore with discard", 0] },
  ]));

test("a cluster is repaired after the end of a migration was combined with scaling, which is refused", () =>
  liveStory({
    replicas: 3,
    tls: true,
    migrates: true,
    durations: [],
    episodes: [
      { accident: ["volume lost", 0], edit: ["scale", 0], cron: 0 },
      { edit: ["scheduled update", 0], cron: 0 },
    ],
  }).then(({ scenario }) => expect(scenario.invariants.broken).toEqual([])));

test("the preview of a cancelled restore cleans up after an interrupted replacement, too", () =>
  expectPromisesKept([
    { edit: ["replace", 0], kill: 1, cron: 0 },
    { edit: ["restore", 7], kill: 9, cron: 0 },
    { accident: ["volume lost", 0], edit: ["revert", 0] },
  ]));
