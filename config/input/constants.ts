import type { ClientTlsSpec, TlsSpec } from "../types";

/** For new clusters. A running one keeps its default in the state or the lock file. */
export const DEFAULT_VERSION = "3.7.5";

export const DEFAULT_SERVICE_TYPE = "ClusterIP";

export const DEFAULT_CLIENT = { auth: "required", alsoPlaintext: false } as const satisfies ClientTlsSpec;
export const DEFAULT_RESTART: TlsSpec["restartPolicy"] = "IfRequired";

/** Defaults that depend on other keys of the `backup` section. */
export const DEFAULT_BACKUP = {
  count: 7,
  size: "16Gi",
  image: "docker.io/library/busybox:1.37.0",
  s3Image: "docker.io/rclone/rclone:1.76.0",
} as const;

export const CERT_MANAGER_GROUP = "cert-manager.io";

/** JSON schema keyword: the value's type in the Kubernetes API, with its group unless that is `core.v1`. */
export const KUBERNETES_TYPE = "x-kubernetes-type";

export const MAX_REPLICAS = 7;

/** RFC 5280, appendix A: ub-common-name. */
export const MAX_COMMON_NAME = 64;
