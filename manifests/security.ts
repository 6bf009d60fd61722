import type { core } from "@pulumi/kubernetes/types/input";
import type { PodSpec } from "../config";

/** Any user except root works. The image does not define one. */
export const DEFAULT_USER = 10001;

/** The container settings that the `restricted` Pod Security Standard requires, plus a read-only root filesystem. */
export const CONTAINER_SECURITY = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  readOnlyRootFilesystem: true,
} satisfies core.v1.SecurityContext;

/** The pod's security context: the default, with the fields that the user replaces or removes. */
export function podSecurity(pod: PodSpec | undefined): core.v1.PodSecurityContext {
  const fields = Object.entries({ ...defaultSecurity(), ...pod?.securityContext });
  return Object.fromEntries(fields.filter(([, value]) => value !== null));
}

function defaultSecurity() {
  return {
    runAsNonRoot: true,
    runAsUser: DEFAULT_USER,
    runAsGroup: DEFAULT_USER,
    fsGroup: DEFAULT_USER,
    // Otherwise every start would change the owner of every file, even with gigabytes of data.
    fsGroupChangePolicy: "OnRootMismatch",
    seccompProfile: { type: "RuntimeDefault" },
  } satisfies core.v1.PodSecurityContext;
}
