import { previewDifferences } from "../../../e2e/harness/evidence/preview-difference";
import type { ResourceStep } from "../../../e2e/harness/program/event-log";
import { recordedRestartDifference } from "../../../previewed-restarts";

const SET = "kubernetes:apps/v1:StatefulSet";
const IMAGE = "spec.template.spec.containers[0].image";

function step(type: string, op: string, ...paths: string[]): ResourceStep {
  return { type, op, urn: `${type}::etcd`, detailedDiff: Object.fromEntries(paths.map((path) => [path, {}])) };
}

function rollout(restarts: number, mayBeMore = false): ResourceStep {
  return {
    ...step("pulumi-nodejs:dynamic/etcd:Rollout", "update"),
    new: { inputs: { cost: { restarts, mayBeMore } } },
  };
}

test("a change that does not come is named with its properties", () => {
  expect(previewDifferences([step(SET, "update", IMAGE)], [step(SET, "same")], 0)).toEqual([
    `${SET} etcd: the preview listed "update" (${IMAGE}), but the update made no change`,
  ]);
});

test.each([
  ["the same change", [step(SET, "update", IMAGE)], [step(SET, "update", IMAGE)], [0, 0]],
  ["a key that stays", [step("tls:index/privateKey:PrivateKey", "replace")], [], [1, 0]],
  [
    "a template that stays",
    [step(SET, "update", IMAGE, "spec.replicas")],
    [step(SET, "update", "spec.replicas")],
    [1, 0],
  ],
  ["an unlisted template", [step(SET, "update", "spec.replicas")], [step(SET, "update", IMAGE)], [1, 1]],
  ["an unlisted object", [], [step(SET, "delete")], [1, 1]],
  ["an unlisted replacement", [step(SET, "update", IMAGE)], [step(SET, "replace", IMAGE)], [1, 1]],
])("the differences of %s, without and with mayBeMore", (_, preview, update, expected) => {
  const found = [false, true].map((more) => previewDifferences([...preview, rollout(0, more)], update, 0).length);
  expect(found).toEqual(expected);
});

test("the restarts of all clusters must be those of the preview, unless it says mayBeMore", () => {
  expect([3, 4, 5].map((made) => previewDifferences([rollout(3), rollout(1)], [], made).length)).toEqual([1, 0, 1]);
  expect(previewDifferences([rollout(0, true)], [], 3)).toEqual([]);
});

test("recorded restarts are counted", () => {
  const plan = ["pass 1/1: restart etcd-0"];
  expect(recordedRestartDifference(plan, plan)).toBeUndefined();
  expect(recordedRestartDifference(plan, [])).toContain("announced 1, but the update made 0");
});

test.each([
  ["StatefulSet", ["import", "update"], 0],
  ["StatefulSet", ["import", "replace"], 1],
  ["StatefulSet", ["update"], 1],
  ["Deployment", ["import", "update"], 1],
])("a %s that was listed as new and gets %j makes %d differences", (kind, done, count) => {
  const stepsOf = (ops) => ops.map((op) => ({ op, urn: "urn::db", type: `kubernetes:apps/v1:${kind}` }));
  expect(previewDifferences(stepsOf(["create"]), stepsOf(done), 0)).toHaveLength(count);
});
