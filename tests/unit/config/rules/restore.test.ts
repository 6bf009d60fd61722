import { classify, parseSpec } from "../../../../config";

const spec = (config: Record<string, unknown>) => parseSpec(config).spec;
const restoring = { backup: { schedule: "@daily", restore: { snapshot: "etcd-1.db" } } };
const recovering = { rollout: { recover: "etcd-1" } };

test.each([
  [
    "a member that does not exist",
    { rollout: { recover: "etcd-3" } },
    /rollout.recover = "etcd-3".*etcd-0, etcd-1, etcd-2/,
  ],
  ["a restore at the same time", { ...restoring, ...recovering }, /rollout.recover = "etcd-1".*one of the two/],
  [
    "a release that may forget a promotion",
    { ...recovering, version: "3.5.20" },
    /version = "3.5.20".*etcd:rollout.recover/,
  ],
  [
    "such a release with a snapshot",
    { ...restoring, version: "3.5.20" },
    /version = "3.5.20".*3.5.24.*etcd:backup.restore/,
  ],
])("%s is refused", (_, config, text) => {
  expect(() => spec(config)).toThrow(text);
});

test("a single member joins nobody, so that any release will do", () => {
  expect(spec({ ...restoring, version: "3.5.20", replicas: 1 }).version).toBe("3.5.20");
});

test("each new value restores once", () => {
  const again = { rollout: { recover: "etcd-1/again" } };
  expect(classify(spec({}), spec(recovering)).kind).toBe("restore");
  expect(classify(spec(recovering), spec(recovering)).kind).toBe("none");
  expect(classify(spec(recovering), spec(again)).kind).toBe("restore");
  expect(classify(spec(recovering), spec({})).kind).toBe("none");
});

test.each([{}, { claim: "other", s3: { bucket: "other" } }])("a snapshot has one place, not %j", (from) => {
  const backup = { schedule: "@daily", restore: { snapshot: "etcd-1.db", from } };
  expect(() => spec({ backup })).toThrow(/etcd:backup.restore.from = .*either `claim`, `s3` or `remote`/);
});
