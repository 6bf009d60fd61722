import { classify, parseSpec } from "../../../../config";

const spec = (volume?: Record<string, string>) =>
  parseSpec(volume ? { backup: { schedule: "0 3 * * *", volume } } : {}).spec;

test.each([
  ["adding snapshots", undefined, {}],
  ["leaving them out", {}, undefined],
  ["a larger volume", { size: "8Gi" }, { size: "9Gi" }],
  ["another volume", { class: "slow" }, { claim: "snapshots" }],
  ["a new volume", { claim: "snapshots" }, { class: "fast" }],
] as const)("%s restarts no member", (_, old, next) => {
  const operation = classify(spec(old), spec(next));
  expect(operation).toMatchObject({ kind: "none", templateChanged: false });
  expect(operation.changes.length).toBeGreaterThan(0);
});

test.each([
  [
    "a smaller volume",
    { size: "8Gi" },
    { size: "4096Mi" },
    /etcd:backup\.volume\.size = "4096Mi": .* current size, 8Gi/,
  ],
  ["another class", { class: "slow" }, { class: "fast" }, /etcd:backup\.volume\.class = "fast": .*back to "slow"/],
  ["no class", {}, { class: "fast" }, /etcd:backup\.volume\.class = "fast": .*Remove it, or/],
] as const)("%s is refused", (_, old, next, text) => {
  expect(() => classify(spec(old), spec(next))).toThrow(text);
});
