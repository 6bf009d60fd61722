import "../../../../simulation/world/quick";
import { during, interrupt, NO_REQUEST, PHASES, type Phase, Stack } from "../../../../simulation/world/data";

let stack: Stack;
let first: string;
let second: string;
beforeEach(async () => {
  stack = await Stack.running();
  [first, second] = stack.world.snapshots.ordinary as [string, string];
});
afterEach(() => stack.verifyHealthy());

describe.each(Object.keys(PHASES) as Phase[])("a restore that is killed in the phase %s", (phase) => {
  test("gives way to another snapshot, and does not come back with a revert", async () => {
    await interrupt(stack, { restore: first }, phase);
    await stack.succeed({ restore: second });
    await stack.succeed({ restore: first });
    expect(stack.world.jobs.restored).toBe(second);
  });

  test("is undone by a reverted config, unless clients use its data", async () => {
    const writes = stack.world.raft.committed;
    await interrupt(stack, { restore: first }, phase);
    await stack.succeed(NO_REQUEST);
    expect(stack.world.snapshots.take()!.history[0]! >= writes).toBe(phase !== "serving");
  });

  test("leaves nothing behind if the workload is deleted and the config changed", async () => {
    await interrupt(stack, { restore: first }, phase);
    stack.deleteWorkload();
    if (phase === "serving") expect((await stack.up(NO_REQUEST)).error).toMatch(/clients have written.*again/);
    stack.wait();
    await stack.succeed({ ...NO_REQUEST, defragment: "a" });
    await stack.succeed({ restore: first });
    expect(stack.world.jobs.restored === first).toBe(phase === "serving");
  });

  test("is completed after the state was lost", async () => {
    await interrupt(stack, { restore: first }, phase);
    stack.loseState();
    await stack.succeed();
    // Before the members stop, nothing tells this config from a copied one.
    if (phase === "tried") await stack.succeed({ restore: `${first}/2` });
    expect(stack.world.jobs.restored).toBe(first);
  });
});

test.each(["damaged", "stalled"] as const)("another snapshot leads out if the restored member is %s", async (how) => {
  const { error } = await during(stack, { restore: first }, "written", () => stack.world.volumes.harm(0, how));
  expect(error).toMatch(/start db-0.*\n.*To return to it, set/);
  await stack.succeed({ restore: second });
  expect(stack.world.jobs.restored).toBe(second);
});

test("discard can be taken back as long as all volumes are there", async () => {
  stack.harm("stalled", 1, 2);
  await interrupt(stack, { restore: first, discard: true }, "stopping");
  expect((await stack.up({ restore: second, discard: undefined })).error).toMatch(/Refusal.*restore.discard/);
  stack.revive();
  await stack.succeed(NO_REQUEST);
  expect(stack.world.jobs.restored).toBeUndefined();
});

test("a deleted workload is not taken for members that a killed restore has stopped", async () => {
  const kill = { kind: "kill-before", after: "save the present data", at: "apply StatefulSet db" } as const;
  expect((await stack.up({ restore: first }, [kill])).error).toBe("killed");
  stack.wait();
  stack.deleteWorkload();
  const { error } = await stack.up();
  stack.verify();
  expect(error).toMatch(/Leave backup.restore out/);
  expect((await stack.succeed(NO_REQUEST)).recorded).toEqual([`restore: call off ${first}, and delete its trial`]);
});

test("the update that recreates the workload for a restore does not defragment, as its preview says", async () => {
  await interrupt(stack, { restore: first }, "emptied");
  stack.deleteWorkload();
  await stack.succeed({ defragment: "a" });
  expect(stack.scenario.invariants.defragmentations).toEqual([]);
});
