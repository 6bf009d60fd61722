import { countedRestarts, planDifference, predictedLeader } from "../../../e2e/harness/evidence/plan";

const STEPS = [
  "pass 1/2: restart etcd-2",
  "pass 1/2: move leadership from etcd-1 to etcd-0",
  "pass 1/2: restart etcd-1",
  "pass 2/2: restart etcd-2",
  "pass 2/2: register the peer URL of etcd-2: https",
];

test("the same steps in the same order are no difference", () => {
  expect(planDifference(STEPS, [...STEPS], false)).toBeUndefined();
});

test.each([
  ["another order", [STEPS[1]!, STEPS[0]!, ...STEPS.slice(2)]],
  ["a missing step", STEPS.slice(0, -1)],
  ["an additional step", [...STEPS, "pass 2/2: restart etcd-0"]],
  ["a preparation that was not planned", ["pass 1/2: set the member template to bridge", ...STEPS]],
])("%s is a difference", (_, recorded) => {
  expect(planDifference(STEPS, recorded, false)).toMatch(/^step \d: the preview planned .*, the update recorded /);
});

test("if the leader changed, order and moves may differ, but no other step", () => {
  const reordered = [STEPS[2]!, "pass 1/2: move leadership from etcd-2 to etcd-0", STEPS[0]!, ...STEPS.slice(3)];
  expect(planDifference(STEPS, reordered, true)).toBeUndefined();
  expect(planDifference(STEPS, reordered, false)).toBeDefined();
  expect(planDifference(STEPS, reordered.slice(0, -1), true)).toBeDefined();
});

test("the predicted leader is the first that hands over", () => {
  const step = (kind: string, member: string) => ({ during: "rolling-restart", kind, member });
  const steps = [step("restart", "etcd-2"), step("move-leader", "etcd-1"), step("move-leader", "etcd-0")];
  expect(predictedLeader(steps)).toBe("etcd-1");
  expect(predictedLeader(steps.slice(0, 1))).toBeUndefined();
});

test("rolling restarts are counted over the whole update", () => {
  const restarts = ["widen", "widen", "pass 1/1", "settle"].map((pass) => ({ member: "etcd-0", pass }));
  expect(countedRestarts(restarts).map(({ count }) => count)).toEqual([1, 1, 2, 3]);
});
