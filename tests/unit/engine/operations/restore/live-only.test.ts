import { describeProblem } from "../../../../../config";
import { restore } from "../../../../../engine/operations/restore";
import { plainSpec } from "../../../../simulation/world";

test.each([
  [
    { backup: { schedule: "@daily", restore: { snapshot: "a.db" } } },
    /^etcd:backup.restore.snapshot.*manual-restore.md/,
  ],
  [{ rollout: { recover: "db-1" } }, /^etcd:rollout.recover = "db-1": cannot be done by applying YAML/],
])("%j cannot be written as YAML, but may stay in the config", (config, text) => {
  const spec = plainSpec(3, config);
  expect([...restore.liveOnly(plainSpec(), spec)].map(describeProblem)).toEqual([expect.stringMatching(text)]);
  expect([...restore.liveOnly(spec, spec)]).toEqual([]);
});
