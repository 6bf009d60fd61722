/*
 * The public types. This file imports nothing, because a cdk8s project type-checks every declaration that it reaches
 * with its own compiler settings.
 */

/** An object that the members need, but whose content exists only in Kubernetes. */
export interface MissingObject {
  kind: "ConfigMap" | "Secret";
  name: string;
  /** What the object must contain and where that comes from. It completes a sentence that starts with "It". */
  why: string;
}

/** A setting that is valid but risky. */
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
