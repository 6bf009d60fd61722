import { goBoolean, goDuration, MAX_INT64 } from "../go-values";
import type { RuleAndFix } from "../problems";
import { isNewerMinor, type Minor } from "../versions";
import {
  after35,
  BOOLEAN,
  DURATION,
  type FlagType,
  integer,
  listOf,
  mustBe,
  oneOf,
  POSITIVE_DURATION,
} from "./flag-types";

/** A number of hours or revisions, or a duration in either mode. */
const RETENTION: FlagType = (value, minor) =>
  value === "" || (/^(\+?\d+|-0+)$/.test(value) && BigInt(value) <= MAX_INT64) ? undefined : DURATION(value, minor);

const NOT_NEGATIVE: FlagType = (value, minor) =>
  DURATION(value, minor) ?? (goDuration(value)! < 0n ? mustBe("at least 0", "Write `0s` for no checks") : undefined);

const ORIGIN = /^(unixs?:.*|https?:\/\/([^/?#]*@)?(\[[^\]]*\]|[^/?#:]*):\d*([?#].*)?)$/i;

const ORIGINS: FlagType = (value) =>
  value === "*" || value.split(",").every((each) => ORIGIN.test(each.trim()))
    ? undefined
    : mustBe("`*`, or a list of URLs with a port and without a path", "Write each as `https://example.org:443`");

const LOG_OUTPUTS: FlagType = (value) => {
  const outputs = new Set(value.split(","));
  if (outputs.has("")) return mustBe("a list without empty entries", "Write `stderr`, or remove it");
  const alone = ["default", "systemd/journal"].find((each) => outputs.has(each));
  if (alone === undefined || outputs.size === 1) return undefined;
  return mustBe(`either \`${alone}\` alone or a list without it`, `Write \`stderr\` instead of \`${alone}\``);
};

const SIGN_METHOD = /^([HRPE]S(256|384|512)|EdDSA|none)$/;

const AUTH_TOKEN: FlagType = (value) => {
  const [kind = "", ...rest] = value.split(",");
  const pairs = rest.map((option) => option.split("="));
  const options = new Map(pairs.map(([name, text]) => [name, text]));
  const wrong = (what: string): RuleAndFix => mustBe(what, "Correct it");
  if (!/^(simple|jwt|)$/.test(kind) || pairs.some(({ length }) => length !== 2) || options.size < pairs.length)
    return wrong("`simple` or `jwt`, followed by distinct options such as `,ttl=10m`");
  if (kind !== "jwt") return undefined;
  if (!SIGN_METHOD.test(options.get("sign-method") ?? "")) return wrong("a list with a `sign-method` such as RS256");
  return goDuration(options.get("ttl") || "0") === undefined ? wrong("a list whose `ttl` is a Go duration") : undefined;
};

/** The names and the values in a list of feature gates. */
export function gatesOf(list: string): [name: string, value: string][] {
  return list
    .split(",")
    .filter((gate) => gate !== "")
    .map((gate) => {
      const [name = "", ...value] = gate.split("=");
      return [name.trim(), value.join("=").trim()];
    });
}

const FEATURE_GATES: FlagType = (value) => {
  const [name] = gatesOf(value).find(([, isOn]) => goBoolean(isOn) === undefined) ?? [];
  if (name === undefined) return undefined;
  return mustBe("a list of gates that are each true or false", `Write \`${name}=true\` or \`${name}=false\``);
};

const LEVEL = oneOf(["debug", "info", "warn", "error", "panic", "fatal"], /^(debug|info|warn|error|d?panic|fatal|)$/i);

const LOG_LEVEL: FlagType = (value, minor) =>
  /^warning$/i.test(value) && isNewerMinor(minor, "3.6") ? undefined : LEVEL(value, minor);

const V2_STAGES = ["write-only", "write-only-skip-check", "write-only-drop-data", "gone"];

/** A member announces its name and URLs in a request, which is never smaller than this. */
const LEAST_REQUEST = 32n;

/**
 * The types of the flags that `extraArgs` can set, without the `experimental-` prefix. All other flags accept any
 * string. Taken from the sources of etcd 3.5.37, 3.6.18 and 3.7.5.
 */
const TYPES: [type: FlagType, flags: string][] = [
  [
    BOOLEAN,
    `compact-hash-check-enabled enable-distributed-tracing enable-grpc-gateway enable-lease-checkpoint
    enable-lease-checkpoint-persist enable-log-rotation enable-pprof enable-v2 initial-corrupt-check
    initial-election-tick-advance memory-mlock peer-skip-client-san-verification pre-vote socket-reuse-address
    socket-reuse-port stop-grpc-service-on-defrag strict-reconfig-check txn-mode-write-with-shared-buffer unsafe-no-fsync`,
  ],
  [
    DURATION,
    `backend-batch-interval compaction-sleep-interval downgrade-check-time grpc-keepalive-interval grpc-keepalive-min-time
    grpc-keepalive-timeout raft-read-timeout raft-write-timeout warning-apply-duration warning-unary-request-duration
    watch-progress-notify-interval`,
  ],
  [POSITIVE_DURATION, "compact-hash-check-time"],
  [after35(DURATION, NOT_NEGATIVE), "corrupt-check-time"],
  [integer("int64"), "backend-batch-limit compaction-batch-limit distributed-tracing-sampling-rate"],
  [integer("int64", undefined, 0n), "max-learners"],
  [integer("int64", "bytes"), "quota-backend-bytes"],
  [
    integer("uint64"),
    "bcrypt-cost max-snapshots max-txn-ops max-wals self-signed-cert-validity snapshot-catchup-entries snapshot-count",
  ],
  [after35(integer("uint64", "bytes"), integer("uint64", "bytes", LEAST_REQUEST)), "max-request-bytes"],
  [integer("uint64", "megabytes"), "bootstrap-defrag-threshold-megabytes"],
  [integer("uint64", "seconds"), "auth-token-ttl"],
  [integer("uint64", "milliseconds", 1n), "election-timeout heartbeat-interval"],
  [
    integer("uint64", "milliseconds"),
    "proxy-dial-timeout proxy-failure-wait proxy-read-timeout proxy-refresh-interval proxy-write-timeout",
  ],
  [integer("uint32"), "max-concurrent-streams"],
  [after35(oneOf(["periodic", "revision"], /^$/), oneOf(["periodic", "revision"])), "auto-compaction-mode"],
  [LOG_LEVEL, "log-level"],
  [oneOf(["json", "console"], /^$/), "log-format"],
  [oneOf(["zap"]), "logger"],
  [oneOf(["TLS1.2", "TLS1.3"], /^$/), "tls-max-version"],
  [oneOf(["off", "readonly", "on"]), "proxy"],
  [listOf(after35(oneOf(["not-yet", ...V2_STAGES]), oneOf(V2_STAGES))), "v2-deprecation"],
  [RETENTION, "auto-compaction-retention"],
  [ORIGINS, "cors"],
  [LOG_OUTPUTS, "log-outputs"],
  [AUTH_TOKEN, "auth-token"],
  [FEATURE_GATES, "feature-gates"],
];

const TYPE_OF = new Map(TYPES.flatMap(([type, flags]) => flags.split(/\s+/).map((flag) => [flag, type] as const)));

/** Why a release of etcd that has this flag does not start with the value; undefined if it does. */
export function typeProblem(flag: string, value: string, minor: Minor): RuleAndFix | undefined {
  return TYPE_OF.get(flag.replace(/^experimental-/, ""))?.(value, minor);
}
