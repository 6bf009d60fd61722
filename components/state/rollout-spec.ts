import type { EtcdSpec, TlsSpec } from "../../config";
import { type PodDefaults, withHeldServer } from "../../manifests";

/**
 * The `spec` of Rollout, with the defaults that the members' template has. They are no output of their own, because a preview
 * would take that for unknown in the state of an earlier release, and show a change of the workload.
 */
export type RolloutSpec = EtcdSpec & {
  podDefaults?: PodDefaults | undefined;
  /** While members keep their old server certificate for `tls.pauseCAChange`: the settings before the change. */
  pausedFrom?: TlsSpec | undefined;
};

export function declaredSpec({ podDefaults: _, pausedFrom: __, ...spec }: RolloutSpec): EtcdSpec {
  return spec;
}

/** The spec from which the workload is rendered. */
export function mountedSpec(spec: EtcdSpec, { pausedFrom }: Pick<RolloutSpec, "pausedFrom"> = {}): EtcdSpec {
  return pausedFrom && spec.tls ? { ...spec, tls: withHeldServer(spec, spec.tls) } : spec;
}
