import type { Check } from "../fields";

/**
 * etcd flags that pulumi-etcd sets itself, and what to do instead of setting them. A second value would make etcd exit, or
 * silently break the assumptions that TLS changes rely on.
 */
const RESERVED: [pattern: RegExp, fix: string][] = [
  [/^name$/, "Leave it out: each member is named after its pod (etcd:name) or host (etcd:hosts)"],
  [/^(data|wal)-dir$/, "Leave it out: the data is on the member's volume (etcd:storage), or in etcd:dataDir on hosts"],
  [/^listen-client-http-urls$/, "Use etcd:settings.httpPort"],
  [
    /^listen-.*|^(initial-)?advertise-.*$/,
    "Leave it out: addresses are derived from etcd:name, etcd:namespace, etcd:clusterDomain and etcd:tls",
  ],
  [/^initial-cluster.*$|^discovery.*$/, "Leave it out: the members are derived from etcd:name and etcd:replicas"],
  [
    /^force-new-cluster.*$/,
    "Leave it out: etcd would discard all other members. To do that on purpose, restore a member by hand",
  ],
  [/^(.*-)?(cert|key|trusted-ca|ca)-file$|^(.*-)?client-cert-auth$|^(peer-)?auto-tls$/, "Use etcd:tls"],
  [/^tls-min-version$/, "Use etcd:tls.minVersion"],
  [/^cipher-suites$/, "Use etcd:tls.cipherSuites"],
  [/^config-file$/, "Use etcd:extraArgs for the flags: with a config file, etcd ignores all flags"],
  [/^(version|help|h)$/, "Leave it out: etcd would print it and exit"],
];

function fixFor(flag: string): string | undefined {
  return RESERVED.find(([pattern]) => pattern.test(flag))?.[1];
}

export const NOT_RESERVED: Check<string> = {
  test: (flag) => fixFor(flag) === undefined,
  rule: "is set by pulumi-etcd",
  fix: (flag) => fixFor(flag)!,
};
