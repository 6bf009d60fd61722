import type { EtcdSpec, TlsSpec } from "../../config";
import { type PodDefaults, withHeldServer } from "../../manifests";

/**
 * Rollout's `spec`, plus the defaults that the members' pod template uses. They are not a separate output: state from
 * an earlier release would lack it, so a preview would treat it as unknown and show a change to the workload.
 */
export type RolloutSpec = EtcdSpec & {
  podDefaults?: PodDefaults | undefined;
  /** The TLS settings from before the rotation, while `tls.pauseCAChange` keeps members on their old server certificate. */
  pausedFrom?: TlsSpec | undefined;
};

export function declaredSpec({ podDefaults: _, pausedFrom: __, ...spec }: RolloutSpec): EtcdSpec {
  return spec;
}

/** The spec from which the workload is rendered. */
export function mountedSpec(spec: EtcdSpec, { pausedFrom }: Pick<RolloutSpec, "pausedFrom"> = {}): EtcdSpec {
  return pausedFrom && spec.tls ? { ...spec, tls: withHeldServer(spec, spec.tls) } : spec;
}
