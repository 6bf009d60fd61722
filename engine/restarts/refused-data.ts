import { type EtcdSpec, minorOf, minorsBetween, versionInTag } from "../../config";
import type { Observation } from "../cluster";
import { imageOf } from "./running-release";

/** Whether the spec reverts an upgrade in which the new release rejected every member's data, and so migrated nothing. */
export function mayGoBack({ workload, pods }: Observation, { version }: EtcdSpec): boolean {
  const tagged = versionInTag(imageOf(workload));
  if (tagged === undefined || minorsBetween(minorOf(version), minorOf(tagged)) !== 1) return false;
  if (pods.length === 0 || pods.length !== workload?.replicas) return false;
  return pods.every(({ exit }) => exit === "log-of-3.5" || exit === "v2-data");
}
