/** These are about a member's size, readiness, name or sidecars. On a Job, they would waste room or keep it from finishing. */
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

/** The fields of a member's pod spec that Jobs share. Unknown ones are among them, because a policy may demand them of all pods. */
export function sharedWithJobs<T extends object>(fields: T): Partial<T> {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => !ONLY_FOR_MEMBERS.includes(name))) as Partial<T>;
}
