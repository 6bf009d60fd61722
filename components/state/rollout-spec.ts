import type { EtcdSpec, TlsSpec } from "../../config";
import { type PodDefaults, withHeldServer, withRevocations } from "../../manifests";

/**
 * Rollout's `spec`, plus the defaults that the members' pod template uses. They are not a separate output, because
 * a preview treats an absent output as unknown, and would show a change to the workload.
 */
export type RolloutSpec = EtcdSpec & {
  podDefaults?: PodDefaults | undefined;
  /** The TLS settings from before the rotation, while `tls.pauseCAChange` keeps members on their old server certificate. */
  pausedFrom?: TlsSpec | undefined;
  /** The number of the revocation list that members read. */
  revocations?: number | undefined;
};

export function declaredSpec({ podDefaults: _, pausedFrom: __, revocations: ___, ...spec }: RolloutSpec): EtcdSpec {
  return spec;
}

/** The spec from which the workload is rendered. */
export function mountedSpec(spec: EtcdSpec, { pausedFrom, revocations }: Partial<RolloutSpec> = {}): EtcdSpec {
  if (!spec.tls) return spec;
  return { ...spec, tls: withRevocations(pausedFrom ? withHeldServer(spec, spec.tls) : spec.tls, revocations) };
}
