/**
 * The etcd version for rendered YAML when the config sets neither `version` nor `image`. It is frozen: without state, a
 * new cluster looks the same as a running one, whose pod template must not change. `--new` does not help, because the
 * next render of the same cluster omits it.
 */
export const STATELESS_VERSION = "3.7.3";

/** The config for cdk8s and `pulumi-etcd-synth`. */
export function withStatelessVersion(raw: Record<string, unknown>): Record<string, unknown> {
  return raw.version == null && raw.image == null ? { ...raw, version: STATELESS_VERSION } : raw;
}
