/** Fields for a member's size, readiness, name or sidecars. They would make a Job waste resources or never finish. */
const ONLY_FOR_MEMBERS = [
  "evictionResponders",
  "hostIPC",
  "hostPID",
  "readinessGates",
  "resourceClaims",
  "resources",
  "schedulingGroup",
  "setHostnameAsFQDN",
  "shareProcessNamespace",
];

/** The fields of a member's pod spec that Jobs share. Includes unknown fields, which a policy may require on all pods. */
export function sharedWithJobs<T extends object>(fields: T): Partial<T> {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => !ONLY_FOR_MEMBERS.includes(name))) as Partial<T>;
}
