import "../../../simulation/world/quick";
import { DialLog } from "../../../../engine/members";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

const RESTARTED = plainSpec(3, { rollout: { restart: "a" } });

/** db-0 leads, so db-1 restarts right before the handover to db-2. Returns the time from its start to that handover. */
async function untilHandover(from, to, prepare = () => {}) {
  const scenario = await Scenario.settled(from);
  const { world, invariants } = scenario;
  world.raft.moveLeader(world.raft.members[0]);
  prepare(world);
  let ms = null;
  const { onStep } = world;
  world.onStep = () => {
    onStep();
    if (invariants.moves.length === 0) return;
    ms ??= world.now() - world.raft.members[1].process.startedAt;
    world.peerMetrics.stuck.clear();
  };
  await scenario.once(to);
  expect(invariants.broken).toEqual([]);
  return ms;
}

test("a new member's connection to the next leader must last for three seconds", async () => {
  expect(await untilHandover(plainSpec(), RESTARTED)).toBeGreaterThanOrEqual(3000);
});

describe("a leader whose gauge calls its successor inactive for good", () => {
  const stuck = (world) => world.peerMetrics.stuck.add("db-0");

  test("does not wait for a DNS cache that is not there", async () => {
    const usual = await untilHandover(plainSpec(), RESTARTED);
    expect((await untilHandover(plainSpec(), RESTARTED, stuck)) - usual).toBeLessThan(4000);
  });

  test("relies on the dials that followed the successor's registration under its new scheme", async () => {
    const registrations = async (prepare) => {
      let spy = null;
      await untilHandover(tlsSpec(), plainSpec(), (world) => {
        spy = jest.spyOn(world.peerMetrics, "registered");
        prepare(world);
      });
      return spy.mock.calls.length;
    };
    expect(await registrations(stuck)).toBe(await registrations(() => {}));
  });
});

describe("the readings from before a step", () => {
  /** Each reading is its time, and whether the member reports its peer. */
  async function since(readings, now) {
    let [time, isReported] = [0, false];
    const log = new DialLog({
      ports: { clock: { monotonic: () => time } },
      peers: async () => (isReported ? ["a"] : []),
    });
    for ([time, isReported] of readings) {
      log.watch([{ uid: "b" }]);
      await new Promise(setImmediate);
    }
    time = now;
    return log.since((reports) => reports.get("b").peers.includes("a"));
  }
  const at = (...times) => times.map((time) => [time, true]);

  test.each([
    ["count from the first", at(0, 1000, 2000), 2500, 0],
    ["count from after one without the peer", [...at(0), [1000, false], ...at(2000)], 2500, 2000],
    ["count from after a gap", at(0, 2000, 3000), 3500, 2000],
    ["do not count if the last is old", at(0, 1000), 3000, undefined],
  ])("%s", async (_, readings, now, expected) => {
    expect(await since(readings, now)).toBe(expected);
  });
});
