import "./world/quick";
import type { EtcdSpec } from "../../config";
import { Scenario } from "./world";
import { ClientStory } from "./world/client-story";
import { givenSpec } from "./world/specs";

/** What the program fails with after this update. */
async function job(scenario: Scenario, spec: EtcdSpec): Promise<string[]> {
  const started = scenario.world.now();
  await scenario.once(spec);
  const { at = 0, lines = [] } = scenario.state.dynamic.outputs("membership")!.outages ?? {};
  return at >= started ? lines : [];
}

async function withPausedApplication(days: number): Promise<ClientStory> {
  const story = await ClientStory.begin({ change: "rotation", shapes: ["Deployment"], replicas: 1 });
  story.world.clients.applications[0]!.settings = { paused: true };
  story.world.passTime(days);
  return story;
}

test("the job fails from two weeks before the certificate of an application that it cannot restart expires", async () => {
  const story = await withPausedApplication(65);
  expect(await job(story, story.spec("from"))).toEqual([]);
  story.world.passTime(15);
  expect(await job(story, story.spec("from"))).toEqual([expect.stringMatching(/deployment\/app0.*rollout is paused/)]);
  expect((await story.once(story.spec("from"))).preview.changed).toContain("membership");
  story.world.clients.applications[0]!.settings = {};
  expect(await job(story, story.spec("from"))).toEqual([]);
  await story.checkQuiet(story.spec("from"), 1);
  story.verify();
});

test("an update that changes the config does that first, and then fails", async () => {
  const story = await withPausedApplication(80);
  const before = story.invariants.evictions.length;
  const lines = await job(story, story.spec("from", { minVersion: "TLS1.3" }));
  expect(lines).toEqual([expect.stringContaining("no update can restart it")]);
  expect(story.invariants.evictions.length).toBe(before + 1);
});

test("given Secrets that are renewed in time never fail it", async () => {
  const scenario = await Scenario.settled(givenSpec(1));
  for (let days = 0; days < 100; days += 20) {
    scenario.world.passTime(20);
    expect(await job(scenario, givenSpec(1))).toEqual([]);
  }
});
