import type { EtcdSpec } from "../../../../config";
import { Refusal } from "../../../../engine/cluster";
import type { Ports } from "../../../../engine/ports";
import { runRollout } from "../../../../engine/update";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { up } from "../../../simulation/world/program";

/** Runs one update, and returns the Events of the workload, as `kubectl describe` shows them. */
async function eventsOf(scenario: Scenario, spec: EtcdSpec): Promise<string[]> {
  const { events } = scenario.world;
  events.length = 0;
  await scenario.once(spec).catch(() => {});
  return events.map(({ type, reason, message }) => `${type} ${reason} ${message}`);
}

test("Events tell of restarts and of leadership, and that the update has ended", async () => {
  const scenario = await Scenario.settled(tlsSpec());
  const events = await eventsOf(scenario, tlsSpec(3, { rollout: { restart: "1" } }));
  const reasons = events.map((event) => event.split(" ")[1]);
  const moves = reasons.filter((reason) => reason === "LeaderMoved");
  expect(moves.length).toBeGreaterThan(0);
  expect(events[0]).toMatch(/^Normal RollingRestartStarted pass 1\/1: restart (db-\d, ){2}db-\d, one at a time$/);
  expect(reasons.filter((reason) => reason === "MemberRestarted")).toHaveLength(3);
  expect(events).toContainEqual(
    expect.stringMatching(/^Normal MemberRestarted pass 1\/1: restart db-0: serving again after \d+\.\d s$/),
  );
  expect(events).toContainEqual(expect.stringMatching(/^Normal LeaderMoved db-\d leads instead of db-\d$/));
  expect(events.at(-1)).toBe("Normal UpdateCompleted every member matches the config");
  expect(events).toHaveLength(5 + moves.length);
});

test("an update that restarts the members twice has one end", async () => {
  const scenario = await Scenario.settled(tlsSpec());
  const events = await eventsOf(scenario, tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } }));
  const passes = events.flatMap((event) => /RollingRestartStarted (\w+):/.exec(event)?.[1] ?? []);
  expect(passes).toEqual(["widen", "settle"]);
  expect(events.filter((event) => event.includes("UpdateCompleted"))).toEqual([events.at(-1)]);
});

test("there is no Event if nothing was done", async () => {
  const scenario = await Scenario.settled(plainSpec());
  expect(await eventsOf(scenario, plainSpec())).toEqual([]);
  expect(await eventsOf(scenario, plainSpec(3, { service: { annotations: { team: "db" } } }))).toEqual([]);
});

test("a failed update says why", async () => {
  const scenario = await Scenario.settled(plainSpec());
  scenario.world.evictionsBlockedUntil = Number.POSITIVE_INFINITY;
  const events = await eventsOf(scenario, plainSpec(3, { rollout: { restart: "1" } }));
  expect(events.at(-1)).toMatch(
    /^Warning UpdateFailed waited \d+ s for the eviction of db-\d: a PodDisruptionBudget allows no disruption now$/,
  );
  expect(events.filter((event) => event.startsWith("Warning"))).toHaveLength(1);
});

test("a refused update writes no Event: the cluster belongs to another stack", async () => {
  const scenario = await Scenario.settled(plainSpec());
  const { events } = scenario.world;
  events.length = 0;
  const request = { spec: plainSpec(), owner: "organization/etcd/other 1" };
  await expect(scenario.faults.run((ports) => runRollout(ports, request))).rejects.toThrow(Refusal);
  expect(events).toEqual([]);
});

test("an update does not wait for its Events", async () => {
  const scenario = await Scenario.settled(plainSpec());
  const spec = plainSpec(3, { rollout: { restart: "1" } });
  const silent = (ports: Ports): Ports => ({ ...ports, events: { write: () => new Promise(() => {}) } });
  const { recorded } = await scenario.faults.run((ports) => up(silent(ports), spec, scenario.state));
  expect(recorded.filter((step) => step.includes("restart db-"))).toHaveLength(3);
});
