import type { Check } from "../fields";
import { keyName } from "../terms";

/**
 * etcd flags that pulumi-etcd sets itself, and what to do instead of setting them. A second value would make etcd exit, or
 * silently break the assumptions that TLS changes rely on.
 */
function reservedFlags(): [pattern: RegExp, fix: string][] {
  return [
    [/^name$/, `Leave it out: each member is named after its pod (${keyName("name")}) or host (${keyName("hosts")})`],
    [
      /^(data|wal)-dir$/,
      `Leave it out: the data is on the member's volume (${keyName("storage")}), or in ${keyName("dataDir")} on hosts`,
    ],
    [/^listen-client-http-urls$/, `Use ${keyName("settings.httpPort")}`],
    [
      /^listen-.*|^(initial-)?advertise-.*$/,
      `Leave it out: addresses are derived from ${keyName("name")}, ${keyName("namespace")}, ${keyName("clusterDomain")} and ${keyName("tls")}`,
    ],
    [
      /^initial-cluster.*$|^discovery.*$/,
      `Leave it out: the members are derived from ${keyName("name")} and ${keyName("replicas")}`,
    ],
    [
      /^force-new-cluster.*$/,
      "Leave it out: etcd would discard all other members. To do that on purpose, restore a member by hand",
    ],
    [/^(.*-)?(cert|key|trusted-ca|ca)-file$|^(.*-)?client-cert-auth$|^(peer-)?auto-tls$/, `Use ${keyName("tls")}`],
    [/^tls-min-version$/, `Use ${keyName("tls.minVersion")}`],
    [/^cipher-suites$/, `Use ${keyName("tls.cipherSuites")}`],
    [/^config-file$/, `Use ${keyName("extraArgs")} for the flags: with a config file, etcd ignores all flags`],
    [/^(version|help|h)$/, "Leave it out: etcd would print it and exit"],
  ];
}

function fixFor(flag: string): string | undefined {
  return reservedFlags().find(([pattern]) => pattern.test(flag))?.[1];
}

export const NOT_RESERVED: Check<string> = {
  test: (flag) => fixFor(flag) === undefined,
  rule: "is set by pulumi-etcd",
  fix: (flag) => fixFor(flag)!,
};
