/* The public types. This file imports nothing, because a cdk8s project checks every declaration that it reaches with its own settings. */

/** An object that the cluster needs, but whose content only the cluster or the Pulumi state has. */
export interface MissingObject {
  kind: "ConfigMap" | "Secret";
  name: string;
  /** What it must hold, and where that comes from, to follow `It`. */
  why: string;
}

/** An accepted setting that has a risk. */
export interface ClusterWarning {
  /** The key, such as `etcd:tls.certificates[1].duration`. */
  path: string;
  value?: unknown;
  /** What is wrong. */
  rule: string;
  /** What to do about it. */
  fix: string;
  missing?: true;
}
