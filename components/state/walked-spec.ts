import type { EtcdSpec } from "../../config";
import type { PodDefaults } from "../../manifests";

/**
 * The `spec` of Rollout, with the defaults that the members' template has. They are no output of their own, because a preview
 * would take that for unknown in the state of an earlier release, and show a change of the workload.
 */
export type WalkedSpec = EtcdSpec & { podDefaults?: PodDefaults | undefined };

export function declaredSpec({ podDefaults: _, ...spec }: WalkedSpec): EtcdSpec {
  return spec;
}
