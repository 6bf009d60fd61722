import { type EtcdSpec, quotaOf } from "../../config";
import { NO_SPACE } from "../members";

export function raisesQuota(spec: EtcdSpec, previous: EtcdSpec | undefined): boolean {
  return previous !== undefined && quotaOf(spec) > quotaOf(previous);
}

/**
 * The alarms that an update with this config clears. Members can vote, restart and join during NOSPACE, and may have to
 * before it can be cleared: a new quota takes a restart, and defragmentation needs every member.
 */
export function endedAlarms(spec: EtcdSpec, previous: EtcdSpec | undefined): string[] {
  // An adoption leaves the alarm as it is. Only the next update has a previous quota and token to compare with.
  if (spec.hosts && previous === undefined) return [NO_SPACE];
  const token = spec.maintenance?.defragment;
  const defragments = previous !== undefined && token !== undefined && token !== previous.maintenance?.defragment;
  return defragments || raisesQuota(spec, previous) ? [NO_SPACE] : [];
}
