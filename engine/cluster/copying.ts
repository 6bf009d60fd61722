import { type KubeObject, LAST_APPLIED } from "../../manifests";
import type { LiveWorkload } from "../ports";

/** The workload, if it shows that a pipeline applies the cluster's objects and keeps a copy in their annotations. */
export function copyingWorkload(workload: LiveWorkload | undefined): KubeObject | undefined {
  return workload?.declared && LAST_APPLIED in workload.annotations ? workload.object : undefined;
}
