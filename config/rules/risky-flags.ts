import { memberHost } from "../names";
import { type ConfigProblem, joinPath, problem } from "../problems";
import { certificateOf } from "../source";
import { keyName } from "../terms";
import type { Alias, EtcdSpec } from "../types";

/** Where members in Kubernetes can write: the mount point of their volume. The rest of their file system is read-only. */
const WRITABLE = /^(\/var\/lib\/etcd\/|\/dev\/)/;

/** Flags in `extraArgs` that would keep members from starting, or make them reject each other or pulumi-etcd. */
export function* riskyFlagProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  yield* logProblems(spec);
  yield* whitelistProblems(spec);
  yield* allowedNameProblems(spec.extraArgs, spec);
}

function* logProblems({ extraArgs, hosts }: EtcdSpec): Iterable<ConfigProblem> {
  const outputs = extraArgs["log-outputs"];
  if (hosts || outputs === undefined) return;
  const file = outputs
    .split(",")
    .find((each) => !/^(default|stdout|stderr|systemd\/journal)$/.test(each) && !WRITABLE.test(each));
  if (file === undefined) return;
  const rule = `contains ${file}, where members cannot write: etcd would not start`;
  yield problem("extraArgs.log-outputs", outputs, rule, "Remove it: Kubernetes collects what members log to stderr");
}

/** Without TLS, etcd compares the host name of HTTP requests with this list. Every update ends with such requests. */
function* whitelistProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  const list = spec.extraArgs["host-whitelist"];
  const isPlaintext = !spec.tls || spec.tls.client.alsoPlaintext;
  if (list === undefined || !isPlaintext) return;
  const names = list.split(",");
  const missing = Array.from({ length: spec.replicas }, (_, ordinal) => memberHost(spec, ordinal)).find(
    (host) => !names.includes(host),
  );
  if (missing === undefined || names.includes("*")) return;
  const rule = `lacks ${missing}: the member would refuse the requests that pulumi-etcd uses to check an update`;
  yield problem("extraArgs.host-whitelist", list, rule, "Add the names of all members, or remove the flag");
}

/** Flags that list allowed names, and the certificate that members check against each. */
const ALLOWED: [flag: string, alias: Alias, field: "commonName" | "names"][] = [
  ["client-cert-allowed-hostname", "client", "names"],
  ["client-cert-allowed-hostname", "metrics-exporter", "names"],
  ["peer-cert-allowed-hostname", "peer", "names"],
  ["peer-cert-allowed-cn", "peer", "commonName"],
];

/**
 * Allowed names that the cluster's own certificates lack: members would reject each other or pulumi-etcd. Members read
 * these flags only at startup but load new certificates immediately, so the arguments may come from different specs.
 */
export function* allowedNameProblems(
  flags: EtcdSpec["extraArgs"],
  { tls, hosts, monitoring }: Pick<EtcdSpec, "tls" | "hosts" | "monitoring">,
): Iterable<ConfigProblem> {
  for (const [flag, alias, field] of ALLOWED) {
    const found = certificateOf(tls, alias);
    const certificate = found?.sameAs ? certificateOf(tls, found.sameAs) : found;
    if (!alias.startsWith("peer") && tls?.client.auth === "none") continue;
    if (alias === "metrics-exporter" && !monitoring?.tls) continue;
    // The names in supplied certificates are not part of the spec.
    if (flags[flag] === undefined || !certificate || tls?.secrets || hosts) continue;
    const { commonName, dnsNames, ipAddresses } = certificate;
    const names = field === "commonName" ? [commonName] : [...dnsNames, ...ipAddresses];
    if (flags[flag].split(",").some((allowed) => names.some((name) => matches(allowed, name)))) continue;
    const who = { client: "pulumi-etcd", "metrics-exporter": "Prometheus", peer: "each other", server: "" }[alias];
    const rule = `has none of the names in the cluster's ${alias} certificate: members would refuse ${who}`;
    const fix = `Add a name of the certificate (${keyName("tls.certificates")}[${alias}]) to it, or remove it`;
    yield problem(joinPath("extraArgs", flag), flags[flag], rule, fix);
  }
}

/** `name` comes from a certificate, where `*` matches the first label. */
export function matches(allowed: string, name: string): boolean {
  return name === allowed || (name.startsWith("*.") && allowed.replace(/^[^.]+/, "*") === name);
}

const IS_FALSE = /^(0|f|false)$/i;

/** Valid values that weaken a guarantee: the flag, a test for the value, the consequence, and the fix. */
const RISKS: [flag: string, applies: (value: string) => boolean, rule: string, fix: string][] = [
  [
    "unsafe-no-fsync",
    (value) => !IS_FALSE.test(value),
    "a node that loses power loses acknowledged writes",
    "Remove it if the data matters",
  ],
  [
    "strict-reconfig-check",
    (value) => IS_FALSE.test(value),
    "etcd then accepts membership changes that cause a loss of quorum",
    "Remove it",
  ],
  [
    "pre-vote",
    (value) => IS_FALSE.test(value),
    "a member that returns after a network failure then interrupts the leader, and with it all writes",
    "Remove it",
  ],
];

/** Flags with files that members read, and what happens without the file. */
const FILES: [flag: string, consequence: string][] = [
  ["client-crl-file", "members refuse every client certificate, including pulumi-etcd's"],
  ["peer-crl-file", "members refuse each other"],
  ["auth-token", "members do not start"],
];

/** Valid but risky flags in `extraArgs`. */
export function* riskyFlagWarnings({ extraArgs, hosts, image, tls }: EtcdSpec): Iterable<ConfigProblem> {
  for (const [flag, applies, rule, fix] of RISKS) {
    const value = extraArgs[flag];
    if (value !== undefined && applies(value)) yield problem(joinPath("extraArgs", flag), value, rule, fix);
  }
  // Any other image may have the file.
  if (hosts || !image.startsWith("quay.io/coreos/etcd:")) return;
  for (const [flag, consequence] of FILES) {
    const file = /(^|=)(\/[^,]+)/.exec(extraArgs[flag] ?? "")?.[2];
    if (file === undefined || WRITABLE.test(file) || (!tls && flag !== "auth-token")) continue;
    const rule = `must be a file in the image, because pulumi-etcd mounts none: without ${file}, ${consequence}`;
    const fix = flag === "auth-token" ? `Use ${keyName("auth.jwt")}, or build` : "Build";
    yield problem(
      joinPath("extraArgs", flag),
      extraArgs[flag],
      rule,
      `${fix} an image with the file (${keyName("image")})`,
    );
  }
}
