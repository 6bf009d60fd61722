import "./world/quick";
import * as fc from "fast-check";
import { givenSpec, killEverywhere, ownCaSpec, plainSpec, resize, Scenario, sizeSchedule, tlsSpec } from "./world";
import { QUICK_STRIDE } from "./world/killed";
import { durations } from "./world/schedule";
import { searchParameters } from "./world/search";

const numRuns = 5;

describe("the number of members is changed, and nothing interferes", () => {
  test.each([
    ["without TLS", plainSpec, [1, 3, 5, 3, 1]],
    ["with TLS", tlsSpec, [1, 3, 5, 3, 1]],
    ["with a CA of its own", ownCaSpec, [1, 3, 5, 3, 1]],
    // Whoever maintains the Secrets must put the names of new members into them first.
    ["with given Secrets", givenSpec, [5, 3, 1]],
  ])("%s: %p, as the preview said", async (_, specOf, [first, ...sizes]) => {
    const walkThrough = async (shares: number[]) => {
      const scenario = new Scenario(specOf(first), { durations: shares });
      await scenario.until(specOf(first));
      for (const replicas of sizes) {
        const { evictions } = scenario.invariants;
        const before = evictions.length;
        const { planned, recorded } = await scenario.once(specOf(replicas));
        scenario.checkReached(specOf(replicas));
        scenario.verify();
        expect(planned.length).toBeGreaterThan(0);
        expect(recorded).toEqual(planned);
        // Members that stay are not restarted.
        expect(evictions.slice(before).filter((name) => Number(name.at(-1)) < replicas)).toEqual([]);
      }
      const again = await scenario.once(specOf(1));
      expect([...again.planned, ...again.recorded]).toEqual([]);
    };
    await fc.assert(fc.property(durations, walkThrough), { numRuns });
  });
});

describe("killed at every step", () => {
  test.each([
    [1, 3],
    [3, 5],
    [5, 3],
    [3, 1],
  ])(
    "from %i to %i members",
    async (from, to) => {
      for (const revert of [false, true]) {
        const steps = await killEverywhere(async (kill) => {
          const schedule = { from, to, specs: "tls" as const, revert, budget: true, durations: [20] };
          const scenario = await resize({ ...schedule, faults: [kill] });
          scenario.verify();
          return scenario;
        }, QUICK_STRIDE);
        expect(steps).toBeGreaterThan(8);
      }
    },
    600_000,
  );
});

test("whatever goes wrong, the cluster gets the members that were asked for, and loses no write", async () => {
  const property = fc.property(sizeSchedule, async (drawn) => (await resize(drawn)).verify());
  await fc.assert(property, searchParameters(100));
}, 3_600_000);

test("a member that loses its volume while another one joins is replaced, and the new one is promoted", async () => {
  const faults = [{ kind: "volume-lost" as const, after: "addLearner", choice: 0 }];
  (await resize({ from: 3, to: 5, specs: "plain", faults })).verify();
});

test("a learner was removed, and the update ended: the next one does not start a new member on its data", async () => {
  const faults = [
    { kind: "kill-after" as const, at: "apply StatefulSet db" },
    { kind: "kill-after" as const, at: "removeMember b11" },
  ];
  const schedule = { from: 1, to: 5, specs: "tls" as const, revert: true, wavering: true, elsewhere: 1 };
  (await resize({ ...schedule, budget: false, durations: [], faults })).verify();
});
