import { memberNames, withoutToken } from "../names";
import { type ConfigProblem, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";
import { promotionFloor, promotionRisk } from "../versions";

/** The rules for `rollout.replace`, `rollout.recover` and `backup.restore`. */
export function* requestProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  const { backup, rollout, replicas, version } = spec;
  yield* memberProblems(spec, "rollout.replace", rollout.replace, "Write the name of the member whose data is lost");
  const snapshot = backup?.restore?.snapshot;
  const { recover } = rollout;
  if (recover !== undefined) {
    yield* memberProblems(spec, "rollout.recover", recover, "Write the name of the member whose data survived");
    if (snapshot !== undefined) {
      const rule = `cannot be combined with ${keyName("backup.restore")}: the cluster can have only one data source`;
      yield problem("rollout.recover", recover, rule, "Remove one of the two");
    }
  }
  const floor = promotionFloor(version);
  if ((recover ?? snapshot) === undefined || replicas === 1 || floor === undefined) return;
  const key = recover === undefined ? keyName("backup.restore") : keyName("rollout.recover");
  const rule = `must be ${floor} or later for ${key}, because ${promotionRisk(version)}`;
  yield problem("version", version, rule, `Set it to ${floor} or later, or remove ${key}`);
}

/** The value must name a member. `meant`: advice on which member to name. */
function* memberProblems(
  spec: EtcdSpec,
  key: string,
  value: string | undefined,
  meant: string,
): Iterable<ConfigProblem> {
  const names = memberNames(spec);
  if (value === undefined || names.includes(withoutToken(value))) return;
  yield problem(
    key,
    value,
    `must name a member of the cluster: ${names.join(", ")}`,
    `${meant}. Remove the key if it is left over from a previous update`,
  );
}
