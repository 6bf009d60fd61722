import "./world/quick";
import * as fc from "fast-check";
import { killEverywhere, type ReplacementSchedule, replaceMember, replacementSchedule } from "./world";
import { QUICK_STRIDE } from "./world/killed";
import { searchParameters } from "./world/search";

const BASE: ReplacementSchedule = { replicas: 3, specs: "tls", ordinal: 1, lost: true, faults: [], durations: [20] };

test.each<[string, Partial<ReplacementSchedule>]>([
  ["without TLS", { specs: "plain" }],
  ["with TLS", {}],
  ["with the highest ordinal", { ordinal: 2 }],
  ["that is healthy, and may lead", { lost: false, ordinal: 0 }],
  ["of five", { replicas: 5, ordinal: 4 }],
])("a member %s is replaced, and no other one restarts", async (_, drawn) => {
  const scenario = await replaceMember({ ...BASE, ...drawn });
  scenario.verify();
  const { name } = scenario.world.raft.members[drawn.ordinal ?? 1]!;
  expect(new Set(scenario.invariants.evictions)).toEqual(new Set([name]));
  expect(scenario.failures).toEqual([]);
});

describe("killed at every step", () => {
  test.each<[string, Partial<ReplacementSchedule>]>([
    ["a member without data", {}],
    ["a healthy member", { lost: false, specs: "plain" }],
    ["the last member, and the config is reverted", { ordinal: 2, revert: true }],
    ["a healthy member, and the config is reverted", { lost: false, revert: true }],
  ])(
    "%s",
    async (_, drawn) => {
      const changes = await killEverywhere(async (kill) => {
        const scenario = await replaceMember({ ...BASE, ...drawn, faults: [kill] });
        scenario.verify();
        return scenario;
      }, QUICK_STRIDE);
      expect(changes).toBeGreaterThan(8);
    },
    600_000,
  );
});

test("whatever goes wrong, the member is replaced, and no write is lost", async () => {
  const property = fc.property(replacementSchedule, async (drawn) => (await replaceMember(drawn)).verify());
  await fc.assert(property, searchParameters(100));
}, 3_600_000);
