import "../../../../simulation/world/quick";
import { during, interrupt, NO_REQUEST, Stack } from "../../../../simulation/world/data";

let stack: Stack;
beforeEach(async () => {
  stack = await Stack.running();
});
afterEach(() => stack.verifyHealthy());

test("a damaged member is refused while another one runs", async () => {
  stack.harm("damaged", 1, 2);
  expect((await stack.up({ recover: "db-1" })).error).toMatch(/^Refusal.*Write db-0 instead/);
  await stack.succeed({ recover: "db-0" });
});

test("if no member runs, trials find the damaged and the outdated one", async () => {
  stack.harm("stalled", 2);
  stack.harm("damaged", 1);
  stack.harm("stalled", 0);
  expect((await stack.up({ recover: "db-1" })).error).toMatch(/missing or damaged.*No member was touched/);
  expect((await stack.up({ recover: "db-2" })).error).toMatch(/db-0 has newer data than db-2. Write db-0 instead/);
  await stack.succeed({ recover: "db-0" });
});

test("a member without data is refused with the names of those that have a volume", async () => {
  stack.harm("lost", 0);
  stack.harm("stalled", 1, 2);
  expect((await stack.up({ recover: "db-0" })).error).toMatch(/whose volume is still there \(db-1, db-2\)/);
  await stack.succeed({ recover: "db-1" });
});

test("the value of an earlier recovery is answered with the one to write", async () => {
  stack.harm("lost", 0, 2);
  await stack.succeed({ recover: "db-1" });
  await stack.succeed(NO_REQUEST);
  stack.harm("lost", 0, 2);
  await expect(stack.preview({ recover: "db-1" })).rejects.toThrow(/was used or declined before.*Write db-1\/2/);
  await stack.succeed({ recover: "db-1/2" });
});

test.each(["before", "during"])(
  "a value that meets a quorum %s its trial sleeps through the next outage",
  async (when) => {
    if (when === "before") await stack.succeed({ recover: "db-0" });
    else {
      stack.harm("stalled", 1, 2);
      await during(stack, { recover: "db-0" }, "tried", () => stack.revive());
    }
    stack.harm("stalled", 1, 2);
    await stack.up();
    expect(stack.world.jobs.restored).toBeUndefined();
    stack.revive();
    await stack.succeed();
  },
);

test("the copy of the first member's data is not given up for older data", async () => {
  stack.harm("stalled", 1);
  stack.harm("lost", 2);
  await interrupt(stack, { recover: "db-0" }, "emptied");
  expect((await stack.up({ recover: "db-1" })).error).toMatch(/db-0 had newer data than db-1/);
  expect((await stack.up({ ...NO_REQUEST, restore: stack.snapshot() })).error).toMatch(/restore.discard/);
  await stack.succeed({ ...NO_REQUEST, recover: "db-0" });
});

test("a member is replaced by the update that calls off a recovery which has stopped nobody", async () => {
  stack.harm("damaged", 1);
  stack.harm("stalled", 2);
  await stack.up({ recover: "db-0" }, [{ kind: "kill-before", after: "and verify it", at: "apply StatefulSet db" }]);
  stack.revive();
  await stack.succeed({ ...NO_REQUEST, replace: "db-1", replicas: 2 });
});
