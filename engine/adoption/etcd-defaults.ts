import { goBoolean, goDuration, type Minor } from "../../config";

/** From embed/config.go of etcd 3.5.37, 3.6.18 and 3.7.5: default values that installers set explicitly. */
const DEFAULTS: Record<string, string[]> = {
  "auth-token": ["simple"],
  "auth-token-ttl": ["300"],
  "auto-compaction-mode": ["periodic"],
  "auto-compaction-retention": ["0"],
  "bcrypt-cost": ["10"],
  cors: ["*"],
  "election-timeout": ["1000"],
  "heartbeat-interval": ["100"],
  "host-whitelist": ["*"],
  "log-format": ["json"],
  "log-level": ["info"],
  "log-outputs": ["default"],
  logger: ["zap"],
  "max-request-bytes": ["1572864"],
  "max-snapshots": ["5"],
  "max-txn-ops": ["128"],
  "max-wals": ["5"],
  metrics: ["basic"],
  "quota-backend-bytes": ["0", "2147483648"],
  "tls-min-version": ["TLS1.2"],
};

const DURATIONS: Record<string, string> = {
  "grpc-keepalive-interval": "2h",
  "grpc-keepalive-min-time": "5s",
  "grpc-keepalive-timeout": "20s",
};

const ON = /^(enable-grpc-gateway|initial-election-tick-advance|pre-vote|strict-reconfig-check)$/;
const OFF = /^(enable-(v2|pprof|log-rotation)|force-new-cluster|socket-reuse-(address|port)|unsafe-no-fsync)$/;

/** Undefined if it is not in the table. */
export function defaultOf(flag: string): string | undefined {
  return DEFAULTS[flag]?.[0];
}

export function isDefault(flag: string, value: string, minor: Minor): boolean {
  if (ON.test(flag) || OFF.test(flag)) return goBoolean(value) === ON.test(flag);
  if (flag === "snapshot-count") return value === (minor === "3.5" ? "100000" : "10000");
  const duration = DURATIONS[flag];
  return duration ? goDuration(value) === goDuration(duration) : (DEFAULTS[flag]?.includes(value) ?? false);
}
