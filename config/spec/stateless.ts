/**
 * The etcd of YAML whose config has neither `version` nor `image`. It is frozen: without a state, nothing tells a new cluster
 * from one that runs, whose pod template must stay the same. `--new` does not either, because the same cluster is rendered
 * without it next.
 */
export const STATELESS_VERSION = "3.7.3";

/** The config for cdk8s and `pulumi-etcd-synth`. */
export function withStatelessVersion(raw: Record<string, unknown>): Record<string, unknown> {
  return raw.version == null && raw.image == null ? { ...raw, version: STATELESS_VERSION } : raw;
}
