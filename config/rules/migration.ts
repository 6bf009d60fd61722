import { type ConfigProblem, problem } from "../problems";
import type { EtcdSpec } from "../types";
import { promotionFloor, promotionRisk } from "../versions";

/** What does not fit a cluster whose members join those of another StatefulSet. */
export function* migrationProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  const { migrate, name, workload, networkPolicy, backup, version } = spec;
  if (!migrate) return;
  if (workload.kind === "StatefulSet" && migrate.statefulSet === name) {
    const rule = "must be another StatefulSet than that of this cluster";
    yield problem("migrate.statefulSet", migrate.statefulSet, rule, "Choose another etcd:name for the new cluster");
  }
  if (networkPolicy) {
    const rule = "cannot be combined with etcd:migrate, because it would cut off the members of the other StatefulSet";
    yield problem("networkPolicy", undefined, rule, "Add it when these members have left and etcd:migrate is removed");
  }
  if (backup?.restore) {
    const rule = "cannot be combined with etcd:migrate: the cluster gets its data from one of the two";
    yield problem("backup.restore.snapshot", backup.restore.snapshot, rule, "Leave one of the two out");
  }
  const floor = promotionFloor(version);
  if (floor === undefined) return;
  const rule = `must be ${floor} or later for etcd:migrate, because ${promotionRisk(version)}`;
  yield problem("version", version, rule, `Set it to ${floor} or later`);
}
