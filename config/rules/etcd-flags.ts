import { type ConfigProblem, joinPath, problem, type RuleAndFix } from "../problems";
import { suggestion } from "../suggestion";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";
import { isAtLeast, isNewerMinor, type Minor, minorOf } from "../versions";
import { dependentFlagProblems } from "./dependent-flags";
import { gatesOf, typeProblem } from "./flag-values";
import { hasReference } from "./spellings";

/** The newest minor release whose flags are known here; the oldest is 3.5. */
const NEWEST: Minor = "3.7";

/** The releases that have a flag. */
interface Availability {
  /** First and last minor release with the flag. Absent: the oldest and the newest known release. */
  from?: Minor;
  until?: Minor;
  /** What to do in releases before `from`, and in releases after `until`. Default: leave the flag out. */
  before?: string;
  after?: string;
}

const IN_ALL_RELEASES =
  `advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention auto-tls
  backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost cert-file cipher-suites
  client-cert-allowed-hostname client-cert-auth client-cert-file client-crl-file client-key-file cluster-active-size
  cluster-remove-delay cluster-sync-interval config config-file cors data-dir discovery-fallback discovery-srv
  discovery-srv-name election-timeout enable-grpc-gateway enable-log-rotation enable-pprof force force-new-cluster
  grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval host-whitelist
  initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
  initial-election-tick-advance key-file listen-client-http-urls listen-client-urls listen-metrics-urls
  listen-peer-urls log-level log-outputs log-rotation-config-json logger max-concurrent-streams max-request-bytes
  max-result-buffer max-retry-attempts max-snapshots max-txn-ops max-wals metrics name peer-auto-tls
  peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file peer-client-cert-auth peer-client-cert-file
  peer-client-key-file peer-crl-file peer-election-timeout peer-heartbeat-interval peer-key-file peer-trusted-ca-file pre-vote
  quota-backend-bytes raft-read-timeout raft-write-timeout retry-interval self-signed-cert-validity snapshot snapshot-count
  socket-reuse-address socket-reuse-port strict-reconfig-check tls-max-version tls-min-version trusted-ca-file
  unsafe-no-fsync v v2-deprecation version vv wal-dir`.split(/\s+/);

/** etcd 3.5 has only `experimental-<name>`, 3.6 has both names, 3.7 has only `<name>`. */
const FORMERLY_EXPERIMENTAL = `bootstrap-defrag-threshold-megabytes compact-hash-check-time compaction-batch-limit
  compaction-sleep-interval corrupt-check-time distributed-tracing-address distributed-tracing-instance-id
  distributed-tracing-sampling-rate distributed-tracing-service-name downgrade-check-time enable-distributed-tracing
  memory-mlock peer-skip-client-san-verification snapshot-catchup-entries warning-apply-duration
  watch-progress-notify-interval`.split(/\s+/);

/** Flags that became feature gates in 3.6. etcd 3.7 has only the gates. */
const GATE_OF: Record<string, string> = {
  "experimental-compact-hash-check-enabled": "CompactHashCheck",
  "experimental-enable-lease-checkpoint": "LeaseCheckpoint",
  "experimental-enable-lease-checkpoint-persist": "LeaseCheckpointPersist",
  "experimental-initial-corrupt-check": "InitialCorruptCheck",
  "experimental-stop-grpc-service-on-defrag": "StopGRPCServiceOnDefrag",
  "experimental-txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
};

const V2_API =
  "Remove it: the v2 API was removed. If clients used it, first run `etcdutl check v2store` for every member, because etcd 3.6 does not start with v2 data";
const V2_PROXY = "Remove it: the v2 proxy was removed; `etcd grpc-proxy` is a separate program";

/** Every known flag. Taken from the sources of etcd 3.5.37, 3.6.18 and 3.7.5. */
export const FLAGS = new Map<string, Availability>([
  ...IN_ALL_RELEASES.map((name): [string, Availability] => [name, {}]),
  ...FORMERLY_EXPERIMENTAL.flatMap((name): [string, Availability][] => [
    [name, { from: "3.6", before: `Write \`experimental-${name}\`` }],
    [`experimental-${name}`, { until: "3.6", after: `Write \`${name}\`` }],
  ]),
  ...Object.entries(GATE_OF).map(([name, gate]): [string, Availability] => [
    name,
    { until: "3.6", after: `Write \`feature-gates: ${gate}=true\` or \`=false\`` },
  ]),
  ["warning-unary-request-duration", { from: "3.6" }],
  [
    "experimental-warning-unary-request-duration",
    { from: "3.6", until: "3.6", after: "Write `warning-unary-request-duration`" },
  ],
  ["feature-gates", { from: "3.6", before: "Use the feature's `experimental-...` flag" }],
  ["log-format", { from: "3.6" }],
  ["max-learners", { from: "3.6" }],
  ["enable-v2", { until: "3.5", after: V2_API }],
  ["experimental-enable-v2v3", { until: "3.5", after: V2_API }],
  ["proxy", { until: "3.5", after: V2_PROXY }],
  ...["dial-timeout", "failure-wait", "read-timeout", "refresh-interval", "write-timeout"].map(
    (name): [string, Availability] => [`proxy-${name}`, { until: "3.5", after: V2_PROXY }],
  ),
  ["discovery", { until: "3.6" }],
  ["discovery-proxy", { until: "3.6" }],
]);

/** Whether any supported release of etcd has the flag. */
export function isEtcdFlag(name: string): boolean {
  return FLAGS.has(name);
}

export function hasFlag(minor: Minor, name: string): boolean {
  return isEtcdFlag(name) && flagProblem(name, minor) === undefined;
}

/** The feature gates, and the first release with each. */
const GATES: Record<string, Minor> = {
  AllAlpha: "3.6",
  AllBeta: "3.6",
  CompactHashCheck: "3.6",
  FastLeaseKeepAlive: "3.7",
  InitialCorruptCheck: "3.6",
  LeaseCheckpoint: "3.6",
  LeaseCheckpointPersist: "3.6",
  PriorityRequest: "3.7",
  SetMemberLocalAddr: "3.6",
  StopGRPCServiceOnDefrag: "3.6",
  TxnModeWriteWithSharedBuffer: "3.6",
};

/** Flags that were added in a 3.5 patch release. */
const BACKPORTED: Record<string, string> = {
  "experimental-compaction-sleep-interval": "3.5.16",
  "experimental-snapshot-catchup-entries": "3.5.14",
  "experimental-stop-grpc-service-on-defrag": "3.5.14",
};

/**
 * Flags that make this etcd version exit: the first member to restart would stay down.
 *
 * @param release the exact version, if the image tag has one
 */
export function* flagProblems(
  spec: Pick<EtcdSpec, "extraArgs" | "version" | "hosts">,
  release?: string,
): Iterable<ConfigProblem> {
  const { extraArgs } = spec;
  const minor = minorOf(spec.version);
  const isKnown = (value: string): boolean => !hasReference(value, spec) && !isNewerMinor(minor, NEWEST);
  const single = Object.entries(extraArgs).flatMap(([flag, value]) => {
    const found =
      flagProblem(flag, minor) ??
      backportProblem(flag, release) ??
      (isKnown(value) ? valueProblem(flag, value, minor) : undefined) ??
      setTwice(flag, extraArgs);
    return found ? [[flag, found] as const] : [];
  });
  const all =
    single.length === 0 && Object.values(extraArgs).every(isKnown) ? dependentFlagProblems(extraArgs) : single;
  for (const [flag, { rule, fix }] of all) {
    // Hosts have no `auth`.
    const otherwise = flag === "auth-token" && !spec.hosts ? `, or use ${keyName("auth.jwt")}` : "";
    yield problem(joinPath("extraArgs", flag), extraArgs[flag], rule, fix + otherwise);
  }
}

function backportProblem(flag: string, release: string | undefined): RuleAndFix | undefined {
  const first = BACKPORTED[flag];
  if (!first || !release || isAtLeast(release, first)) return undefined;
  return unknown(release, ` (${first} is the first release with it)`, `Remove it, or raise ${keyName("version")}`);
}

/** Why a minor release of etcd exits on a flag; undefined if it starts, or if the release is too new to tell. */
export function flagProblem(flag: string, minor: Minor): RuleAndFix | undefined {
  const known = FLAGS.get(flag);
  if (!known) {
    if (isNewerMinor(minor, NEWEST)) return undefined;
    const valid = [...FLAGS.keys()].filter((name) => flagProblem(name, minor) === undefined);
    return unknown(minor, "", suggestion(flag, valid, "Write it as `etcd --help` prints it, or remove it"));
  }
  const { from, until, before = "Remove it", after = "Remove it" } = known;
  if (until && isNewerMinor(minor, until)) return unknown(minor, ` (${until} was the last release with it)`, after);
  if (from && isNewerMinor(from, minor)) return unknown(minor, ` (${from} is the first release with it)`, before);
  return undefined;
}

function unknown(release: string, detail: string, fix: string): RuleAndFix {
  return { rule: `is not a flag of etcd ${release}${detail}, and etcd exits on unknown flags`, fix };
}

function valueProblem(flag: string, value: string, minor: Minor): RuleAndFix | undefined {
  return (flag === "feature-gates" ? gateProblem(value, minor) : undefined) ?? typeProblem(flag, value, minor);
}

function gateProblem(value: string, minor: Minor): RuleAndFix | undefined {
  const known = Object.keys(GATES).filter((name) => !isNewerMinor(GATES[name]!, minor));
  const wrong = gatesIn(value).find((name) => !known.includes(name));
  if (wrong === undefined) return undefined;
  return {
    rule: `contains \`${wrong}\`, which is not a feature gate of etcd ${minor}, and etcd exits on it`,
    fix: suggestion(wrong, known),
  };
}

/** The options that a flag sets, by names that are the same in every release. A list of feature gates sets several. */
export function optionsOf(flag: string, value: string): string[] {
  if (flag === "feature-gates") return gatesIn(value);
  return [GATE_OF[flag] ?? flag.replace(/^experimental-/, "")];
}

function gatesIn(value: string): string[] {
  return gatesOf(value).flatMap(([name]) => name || []);
}

/** etcd exits if an option is set by its old and by its new name, or by a flag and by a feature gate. */
function setTwice(flag: string, extraArgs: EtcdSpec["extraArgs"]): RuleAndFix | undefined {
  const gate = GATE_OF[flag];
  const newName = flag.replace(/^experimental-/, "");
  const isTwice = gate
    ? extraArgs["feature-gates"]?.includes(gate)
    : newName !== flag && Object.hasOwn(extraArgs, newName);
  if (!isTwice) return undefined;
  const other = gate ? "feature-gates" : newName;
  return {
    rule: `sets the same option as ${other}, and etcd exits if both are set`,
    fix: `Keep only ${other}`,
  };
}
