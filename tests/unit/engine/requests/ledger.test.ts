import "../../../simulation/world/quick";
import { type Config, NO_REQUEST, Stack } from "../../../simulation/world/data";
import { refresh } from "../../../simulation/world/program";

describe.each<[string, (stack: Stack) => void]>([
  ["", () => {}],
  [" after the state was lost", (stack) => stack.loseState()],
  [" after the workload was deleted", (stack) => stack.deleteWorkload()],
])("a reverted commit%s", (_, mishap) => {
  test.each(["restore", "replace", "defragment"] as const)("does not %s again, and says what to write", async (key) => {
    const stack = await Stack.running();
    const values = { restore: stack.world.snapshots.ordinary, replace: ["db-1", "db-2"], defragment: ["a", "b"] }[key];
    for (const value of values) expect((await stack.succeed({ [key]: value })).recorded).not.toEqual([]);
    mishap(stack);
    const { recorded, warnings } = await stack.succeed({ [key]: values[0] });
    expect(recorded).toEqual([]);
    const effect = key === "restore" ? "replace the current data" : "do it again";
    expect(warnings.join()).toContain(`write ${values[0]}/2 to ${effect}`);
    expect(warnings.join().includes("name another snapshot")).toBe(key === "restore");
    expect((await stack.succeed()).recorded).toEqual([]);
    expect((await stack.succeed({ [key]: `${values[0]}/2` })).recorded).not.toEqual([]);
    await stack.verifyHealthy();
  });
});

describe("a used restore that stays in the config", () => {
  let stack: Stack;
  beforeEach(async () => {
    stack = await Stack.running();
    await stack.succeed({ restore: stack.snapshot() });
    stack.deleteWorkload();
  });

  test("does not run again if the workload is deleted", async () => {
    expect(await stack.succeed()).toMatchObject({ recorded: [], warnings: [] });
    await stack.verifyHealthy();
  });

  async function loseNamespace(): Promise<void> {
    const { world, scenario } = stack;
    world.configMaps.clear();
    world.surroundings.delete("Service/db");
    await scenario.faults.run((ports) => refresh(ports, scenario.state));
    expect(scenario.state.dynamic.outputs("rollout")).toBeUndefined();
  }

  test.each([
    ["all volumes are lost", async () => {}],
    ["a refresh has found the namespace gone", loseNamespace],
  ])("is refused after %s, and the message has the line to write", async (_, lose) => {
    for (const ordinal of [0, 1, 2]) stack.world.volumes.delete(ordinal);
    await lose();
    const { error = "" } = await stack.up();
    expect([error, stack.world.workload]).toEqual([expect.stringMatching(/^Refusal.*used before/), undefined]);
    const [, restore] = /set etcd:backup.restore.snapshot: (\S+)\. /.exec(error)!;
    expect((await stack.succeed({ restore })).recorded).toContain("restore: start db-0");
    await stack.verifyHealthy();
  });
});

test("the value of a copied config does not fire after the first update was killed", async () => {
  const stack = new Stack({ replicas: 3, tls: true, replace: "db-1" });
  await stack.up(undefined, [{ kind: "kill-after", at: "apply StatefulSet db" }]);
  stack.wait();
  await stack.succeed();
  expect(stack.world.raft.members.map(({ id }) => id)).toEqual(["a0", "a1", "a2"]);
});

test("a value that came while the workload was deleted does not fire with a later request", async () => {
  const stack = await Stack.running({ tls: true });
  stack.deleteWorkload();
  await stack.succeed({ replace: "db-1" });
  await stack.succeed({ recover: "db-0" });
  await stack.verifyHealthy();
});

test("a declined request does not hold up the rest of the update", async () => {
  const stack = await Stack.running();
  const { recorded } = await stack.succeed({ recover: "db-1", replicas: 4 });
  expect(recorded[0]).toBe("record as declined: etcd:rollout.recover: db-1");
  await stack.verifyHealthy();
});

const OPERATIONS: Record<string, (stack: Stack, token: string) => Partial<Config>> = {
  restore: ({ world }, token) => ({ restore: `${world.snapshots.ordinary[0]}/${token}` }),
  recover: (stack, token) => {
    stack.harm("lost", 0, 2, 3);
    return { recover: `db-1/${token}` };
  },
  replace: (_, token) => ({ replace: `db-0/${token}` }),
  defragment: (_, token) => ({ defragment: token }),
  grow: ({ config, world }) => {
    world.volumes.delete(config.replicas);
    return { replicas: config.replicas + 1 };
  },
  shrink: ({ config }) => ({ replicas: config.replicas - 1 }),
  "change of TLS": ({ config }) => ({ tls: !config.tls }),
};

describe.each([...Object.keys(OPERATIONS), "migration"])("directly after a %s", (first) => {
  test.each(Object.keys(OPERATIONS))("comes a %s", async (second) => {
    const stack = await (first === "migration"
      ? Stack.running(
          { migrate: { statefulSet: "old", removeOld: true }, settings: { autoCompaction: { retention: "0" } } },
          { old: 3 },
        )
      : Stack.running({ replicas: first === "shrink" ? 4 : 3 }));
    for (const [index, operation] of [OPERATIONS[first], OPERATIONS[second]].entries()) {
      if (!operation) continue;
      const { recorded } = await stack.succeed({ ...NO_REQUEST, migrate: undefined, ...operation(stack, `t${index}`) });
      expect(recorded.filter((step) => !step.includes("declined"))).not.toEqual([]);
    }
    await stack.verifyHealthy();
  });
});

test("a member that the update has yet to add is not replaced", async () => {
  const stack = await Stack.running();
  const { warnings } = await stack.succeed({ replicas: 4, replace: "db-3" });
  expect(warnings.join()).toMatch(/db-3 is not a member yet/);
  await stack.verifyHealthy();
});
