import "./world/quick";
import { Stack } from "./world/data";
import { followAdvice } from "./world/data/advice";

const CHANGES = {
  "growing from one member": [1, { replicas: 3 }],
  "shrinking to two members": [3, { replicas: 2 }],
  "replacing a member": [3, { replace: "db-1" }],
};

const ACCIDENTS = {
  "the workload is deleted": (stack) => stack.deleteWorkload(),
  "the learner loses its volume": (stack) => stack.harm("lost", ...learnersOf(stack)),
  "the learner's volume is damaged": (stack) => stack.harm("damaged", ...learnersOf(stack)),
};

function learnersOf({ world }) {
  return world.raft.members.filter(({ isLearner }) => isLearner).map(({ ordinal }) => ordinal);
}

describe.each(Object.keys(CHANGES))("an update is killed at any step of %s", (name) => {
  const accidents = Object.keys(ACCIDENTS).filter(
    (each) => !(name.startsWith("shrinking") && each.includes("learner")),
  );
  test.each(accidents)(
    "then %s: the messages lead out, without a restore",
    async (accident) => {
      const [replicas, changes] = CHANGES[name];
      let change = 0;
      for (; ; change++) {
        const stack = await Stack.running({ replicas });
        const { era } = stack.world.data;
        const { error } = await stack.up(changes, [{ kind: "kill-before", change, call: 0 }]);
        if (error === undefined) break;
        stack.wait();
        ACCIDENTS[accident](stack);
        await followAdvice(stack);
        await stack.verifyHealthy();
        expect(stack.world.data.era).toBe(era);
      }
      expect(change).toBeGreaterThan(5);
    },
    120_000,
  );
});

test.each([
  [1, 2],
  [0, 4],
])(
  "of five members, db-%d and db-%d lose their volumes, and are replaced as the message says",
  async (first, second) => {
    const stack = await Stack.running({ replicas: 5 });
    const { era } = stack.world.data;
    stack.harm("lost", first, second);
    const { error } = await stack.up({ replace: `db-${first}` });
    const [, id] = /run `etcdctl member remove (\w+)`, and then replace/.exec(error);
    expect(stack.world.raft.members.find((member) => member.id === id).ordinal).toBe(second);
    stack.world.raft.remove(id);
    await followAdvice(stack);
    await stack.verifyHealthy();
    expect(stack.world.data.era).toBe(era);
  },
);

test.each([
  [[1], {}, /^db-1: is not ready .*its data is gone/],
  [[1], { replace: "db-2" }, /db-2 is healthy: if you mean the broken member, name db-1 instead/],
  [[0, 1], {}, /^the cluster has no quorum.*name db-2 in etcd:rollout.recover/],
])("with the volumes %j lost and %j, the preview's first warning says what to do", async (lost, changes, advice) => {
  const stack = await Stack.running();
  stack.harm("lost", ...lost);
  expect((await stack.preview(changes)).warnings[0]).toMatch(advice);
});

test("the value to write next names the broken member, not the healthy one", async () => {
  const stack = await Stack.running();
  stack.harm("lost", 1);
  expect((await stack.up({ replace: "db-2" })).error).toMatch(/name db-1 instead. No later update acts on this value$/);
  expect((await stack.preview()).warnings.join()).toContain("or write db-1 if you mean the broken member");
});

test.each([
  ["db-2", "db-2/2"],
  ["db-0", "db-2"],
])("with the declined value %s and only db-2 left, the update fails at once", async (recover, next) => {
  const stack = await Stack.running();
  await stack.up({ recover });
  stack.harm("lost", 0, 1);
  expect((await stack.preview({ recover: undefined })).warnings[0]).toContain(`name ${next} in etcd:rollout.recover`);
  expect((await stack.up()).error).toMatch(
    new RegExp(`etcd:rollout.recover = .* works only once. Write ${next} instead`),
  );
  expect((await stack.up({ recover: next })).error).toBeUndefined();
  await stack.verifyHealthy();
});
