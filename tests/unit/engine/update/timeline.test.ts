import type { LastOperation } from "../../../../components/state/outputs";
import type { EtcdSpec } from "../../../../config";
import { Scenario, tlsSpec } from "../../../simulation/world";

const tls = tlsSpec();
const otherIssuer = (more: object = {}) =>
  tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" }, ...more } });

/** Runs one update, and returns its steps and its timeline, which a stack has as output. */
async function update(scenario: Scenario, spec: EtcdSpec) {
  const startedAt = scenario.world.now();
  const { recorded } = await scenario.once(spec);
  const { timeline, completedAt } = scenario.state.dynamic.outputs("rollout")!;
  const { steps, leaders } = timeline as NonNullable<LastOperation["__timeline"]>;
  return { recorded, steps, leaders, startedAt, completedAt: Date.parse(completedAt) };
}

test("the timeline has every step with its time, also those for a new CA", async () => {
  const scenario = await Scenario.settled(tls);
  const { recorded, steps, leaders, startedAt, completedAt } = await update(scenario, otherIssuer());
  expect(recorded).toContain("widen: restart db-0");
  expect(steps.map(({ step }) => step)).toEqual(recorded);
  const restarted = steps.flatMap(({ restart }) => (restart ? [`${restart.pass}: restart ${restart.member}`] : []));
  expect(restarted).toEqual(recorded.filter((step) => step.includes(": restart ")));
  let at = startedAt;
  for (const step of steps) {
    expect(Date.parse(step.startedAt)).toBeGreaterThanOrEqual(at);
    expect(step.durationMs).toBeGreaterThanOrEqual(step.restart?.durationMs ?? 0);
    at = Date.parse(step.startedAt) + step.durationMs;
  }
  expect(at).toBeLessThanOrEqual(completedAt);
  const moves = recorded.filter((step) => step.includes("move leadership"));
  expect(leaders).toHaveLength(1 + moves.length);
});

test("the timeline has the leaders, from before the first restart", async () => {
  const scenario = await Scenario.settled(tls);
  const { steps, leaders } = await update(scenario, tlsSpec(3, { rollout: { restart: "1" } }));
  const moved = steps.flatMap(({ step }) => /move leadership from (\S+) to (\S+)/.exec(step)?.slice(1) ?? []);
  expect(moved).toHaveLength(2);
  expect(leaders.map(({ member }) => member)).toEqual(moved);
  const move = steps.find(({ step }) => step.includes("move leadership"))!;
  expect(Date.parse(leaders[1]!.since)).toBeGreaterThanOrEqual(Date.parse(move.startedAt));
});

test("the timeline of the next update has nothing of the last one", async () => {
  const scenario = await Scenario.settled(tls);
  await update(scenario, otherIssuer());
  const { recorded, steps } = await update(scenario, otherIssuer({ rotate: "1" }));
  expect(steps.map(({ step }) => step)).toEqual(recorded);
});
