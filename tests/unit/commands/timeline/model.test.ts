import { type Model, modelOf } from "../../../../commands/timeline/model";
import type { LastOperation } from "../../../../components/state/outputs";
import { recordedStates } from "../../components/recorded-state";
import { type Outputs, recorded } from "./fixtures";

const model = ({ lastOperation, members }: Outputs): Model =>
  modelOf({ path: "", operation: lastOperation, members: members.map(({ name }) => name) });

const restartsOf = ({ members }: Model) => members.flatMap(({ restarts }) => restarts);

/** The periods in order, each with the next one. */
function pairs<T extends { from: number }>(spans: T[]): [T, T][] {
  const sorted = [...spans].sort((a, b) => a.from - b.from);
  return sorted.slice(1).map((next, index) => [sorted[index]!, next]);
}

describe("a recorded operation", () => {
  const outputs = recorded();
  const shown = model(outputs);
  const { restarts } = outputs.lastOperation;

  test("has a row for each member, with its restarts", () => {
    expect(shown.members.map(({ name, restarts }) => [name, restarts.length])).toEqual([
      ["etcd-0", 2],
      ["etcd-1", 2],
      ["etcd-2", 2],
    ]);
    const durations = restartsOf(shown)
      .sort((a, b) => a.from - b.from)
      .map(({ from, to }) => to - from);
    expect(durations).toEqual(restarts.map(({ durationMs }) => durationMs));
    for (const [one, next] of pairs(restartsOf(shown))) expect(next.from).toBeGreaterThanOrEqual(one.to);
  });

  test("has one leader at a time, who does not restart", () => {
    const leads = shown.members.flatMap(({ leads }) => leads);
    expect(leads).toHaveLength(shown.moves.length + 1);
    for (const [one, next] of pairs(leads)) expect(next.from).toBe(one.to);
    for (const { leads, restarts } of shown.members)
      for (const restart of restarts)
        expect(leads.filter(({ from, to }) => from < restart.to && to > restart.from)).toEqual([]);
  });

  test("has both passes, and nothing is outside of its time", () => {
    expect(shown.passes.map(({ label }) => label)).toEqual([...new Set(restarts.map(({ pass }) => pass))]);
    for (const { from, to } of [...shown.steps, ...shown.passes]) {
      expect(from).toBeGreaterThanOrEqual(shown.from);
      expect(to).toBeLessThanOrEqual(shown.to);
    }
  });
});

describe("times without a recorded step have a name:", () => {
  const { lastOperation, members } = recorded();
  const { steps, leaders } = lastOperation.__timeline!;
  const later = (time: string) => new Date(Date.parse(time) + 5000).toISOString();

  /** The texts and durations if everything from this step on is 5 seconds later. */
  function delayed(first: number, begunBefore: boolean): [string, number][] {
    const moved = steps.map((step, index) => {
      if (index < first) return step;
      const waited = index === first && begunBefore;
      return waited ? { ...step, durationMs: step.durationMs + 5000 } : { ...step, startedAt: later(step.startedAt) };
    });
    const __timeline = { steps: moved, leaders };
    const operation = { ...lastOperation, completedAt: later(lastOperation.completedAt), __timeline };
    return model({ lastOperation: operation, members }).steps.map(({ text, from, to }) => [text, to - from]);
  }

  const restart = steps.findIndex((step) => step.restart);

  test("between the steps for a new CA and the others", () => {
    const [text, ms] = delayed(2, false)[2]!;
    expect(text).toBe("Pulumi updates the certificates and other resources");
    expect(Math.round(ms / 1000)).toBe(5);
  });

  test("before a restart", () => {
    const { durationMs } = steps[restart]!;
    const waited = 5000 + durationMs - steps[restart]!.restart!.durationMs;
    expect(delayed(restart, true)[restart]).toEqual(["wait until the cluster is healthy", waited]);
  });

  test("after the last step", () => {
    expect(model(recorded()).steps.at(-1)!.text).toBe("check that nothing is left to do");
  });
});

test("steps without the label of their rolling restart still open", () => {
  const outputs = recorded();
  for (const step of outputs.lastOperation.__timeline!.steps) delete step.pass;
  const { passes, steps } = model(outputs);
  expect(passes.map(({ label }) => label)).toEqual(["widen", "settle"]);
  expect(passes[0]!.from).toBe(steps.find(({ restart }) => restart)!.from);
});

// The states in folders were recorded after later operations, or with other outputs.
const CREATED = recordedStates().filter(([file]) => !file.includes("/"));

test.each(CREATED)("%s: the creation of a recorded stack has no restarts", (_, { resources }) => {
  const outputs = resources.find(({ type }) => type === "pulumi:pulumi:Stack")!.outputs as unknown as {
    lastOperation: LastOperation;
    members: { name: string }[];
  };
  const shown = model(outputs);
  expect(shown).toMatchObject({ operation: "create", untimed: false, steps: [], passes: [], moves: [] });
  expect(shown.members.map(({ name }) => name)).toEqual(outputs.members.map(({ name }) => name));
  expect(shown.to - shown.from).toBe(outputs.lastOperation.durationMs);
});
