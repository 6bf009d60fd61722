/* The flags that cannot matter to a member with data. From etcd 3.5.37, 3.6.18 and 3.7.5. */

const UNUSED = [
  // etcd reads them only if the data directory has no member.
  /^initial-cluster(-state|-token)?$/,
  /^discovery(-(srv|srv-name|proxy|fallback|endpoints|token|cert|key|cacert|user|password))?$/,
  /^discovery-((dial|request|keepalive)-timeout|keepalive-time|insecure-(transport|skip-tls-verify))$/,
  // etcd 3.5 starts as a member, not as a proxy, if the data directory has one.
  /^proxy(-(failure-wait|refresh-interval|(dial|read|write)-timeout))?$/,
  // It applies only to the certificates of --auto-tls, with which no member is adopted.
  /^self-signed-cert-validity$/,
];

export function isUnused(flag: string): boolean {
  return UNUSED.some((pattern) => pattern.test(flag));
}
