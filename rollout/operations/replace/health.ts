import { memberName } from "../../../config";
import type { Cluster } from "../../cluster";
import { evaluateGate, HealthCheck, memberAt } from "../../members";
import type { Member } from "../../ports";

/** The health of all but the replaced member. Pods of members that were removed wait for their own replacement. */
export function healthWithout(cluster: Cluster, replaced: string, members: Member[]): HealthCheck {
  const removed = [...Array(cluster.spec.replicas).keys()].filter((ordinal) => !memberAt(cluster, ordinal, members));
  const names = removed.map((ordinal) => memberName(cluster.spec, ordinal));
  return new HealthCheck(cluster, () => evaluateGate(cluster, replaced, [], names));
}
