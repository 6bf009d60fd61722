import { classify, parseSpec } from "../../../../config";

const migrate = { statefulSet: "legacy" };
const spec = (config: Record<string, unknown>) => parseSpec(config).spec;

test("the old members stay by default", () => {
  expect(spec({ migrate }).migrate).toEqual(migrate);
  expect(spec({ migrate: { ...migrate, removeOld: true } }).migrate).toEqual({ ...migrate, removeOld: true });
});

test.each([
  [
    "its own StatefulSet",
    { name: "legacy" },
    /etcd:migrate.statefulSet = "legacy".*must not be this cluster's own StatefulSet/,
  ],
  ["a NetworkPolicy", { networkPolicy: {} }, /etcd:networkPolicy.*would cut off/],
  [
    "a restore",
    { backup: { schedule: "@daily", restore: { snapshot: "etcd-1.db" } } },
    /etcd:backup.restore.snapshot.*one of the two/,
  ],
  ["a release that may forget a promotion", { version: "3.5.20" }, /etcd:version = "3.5.20".*Set it to 3.5.24/],
])("%s is refused", (_, config, text) => {
  expect(() => spec({ migrate, ...config })).toThrow(text);
});

test("only a new cluster can join another etcd", () => {
  expect(() => classify(spec({}), spec({ migrate }))).toThrow(/etcd:migrate.statefulSet = "legacy".*only to a new/);
  expect(() => classify(spec({ migrate }), spec({ migrate: { statefulSet: "other" } }))).toThrow(/back to legacy/);
});

test("removing the old members restarts no other", () => {
  const removing = spec({ migrate: { ...migrate, removeOld: true } });
  expect(classify(spec({ migrate }), removing)).toMatchObject({ kind: "scale", aliases: [], templateChanged: false });
  expect(classify(removing, spec({ settings: { autoCompaction: { retention: 0 } } }))).toMatchObject({
    kind: "none",
    templateChanged: false,
  });
});
