import { ConfigError, classify, type EtcdSpec, hasFlag, minorOf } from "../../../../config";
import type { AdoptionProblem } from "../../../ports";
import { type Candidate, mismatch, nameOf, nextFlags } from "./candidate";
import { isDefault } from "./etcd-defaults";
import { keptDropIns } from "./unit-settings";

/** Flags that only a member without data reads, and v2 proxy flags, which do not apply to a member. */
const UNUSED = /^(initial-cluster|discovery|proxy|self-signed-cert-validity)/;

/** Flags that this program sets itself, or that have no effect on their own. */
const OWN =
  /^(name|(data|wal)-dir|config-file|(listen|(initial-)?advertise)-.*|(.*-)?(cert|key|trusted-ca)-file|(peer-)?(client-cert-auth|auto-tls))$/;

/** Flags that must not be set at the next start. */
const DROPPED = /^force-new-cluster$/;

/**
 * The flags that somebody set deliberately. etcd ignores environment variables and config file keys that its release
 * does not know.
 */
function chosenBy({ etcd, spec }: Candidate): [flag: string, value: string][] {
  const minor = minorOf(etcd.version ?? spec.version);
  return Object.entries(etcd.flags).filter(
    ([flag, value]) => hasFlag(minor, flag) && !UNUSED.test(flag) && !OWN.test(flag) && !isDefault(flag, value, minor),
  );
}

/** etcd's settings must not change by accident. A smaller quota, for example, can stop all writes. */
export function lostFlags(member: Candidate): AdoptionProblem[] {
  const chosen = chosenBy(member).filter(([flag]) => !DROPPED.test(flag));
  const next = nextFlags(member);
  const compaction = lostCompaction(member, next);
  const lost = chosen
    .filter(([flag]) => next[flag] === undefined)
    .flatMap(([flag, value]) => lostFlag(member, flag, value));
  const problems = [...lost, ...compaction, ...unreadableFiles(member, chosen)];
  return problems.length > 0 ? problems : impossibleChange(member.spec, Object.fromEntries(chosen));
}

function lostFlag(member: Candidate, flag: string, value: string): AdoptionProblem[] {
  const rule = `${nameOf(member)} runs with --${flag}=${value}, and would lose this setting`;
  const key = { "tls-min-version": "minVersion", "cipher-suites": "cipherSuites" }[flag];
  if (key === undefined) {
    const fix = `Set it to "${value}", or set the key of \`settings\` for it`;
    return [mismatch(`extraArgs.${flag}`, undefined, rule, fix, [["extraArgs", flag], value])];
  }
  const { "cert-file": server, "peer-cert-file": peer } = member.etcd.flags;
  if ((server ?? peer) === undefined) return [];
  const wanted = key === "cipherSuites" ? value.split(",") : value;
  return [mismatch(`tls.${key}`, undefined, rule, `Set it to ${value}`, [["tls", key], wanted])];
}

/** `defaults: 2` would replace the current retention with one that nobody asked for. */
function lostCompaction(member: Candidate, next: Record<string, string>): AdoptionProblem[] {
  const { spec, etcd } = member;
  const { "auto-compaction-retention": retention = "0", "auto-compaction-mode": mode = "periodic" } = etcd.flags;
  const isRecommended = spec.defaults === 2 && spec.settings?.autoCompaction?.retention === "1h";
  const isSame = mode === next["auto-compaction-mode"] && /^1h?$/.test(retention);
  if (!isRecommended || retention === "0" || isSame) return [];
  const rule = `${nameOf(member)} runs with --auto-compaction-retention=${retention}, and would keep one hour of history instead`;
  const fix = `Set it to "${retention}", and change it in a later update`;
  const path = ["settings", "autoCompaction"];
  return [mismatch("settings.autoCompaction.retention", undefined, rule, fix, [path, { mode, retention }])];
}

/** Keys, revocation lists and logs stay where they are, and keep their owner. */
function unreadableFiles(member: Candidate, chosen: [string, string][]): AdoptionProblem[] {
  const { user } = member.etcd;
  const wanted = member.spec.hosts!.user;
  const [flag] = chosen.find(([, value]) => /(^|[=,])\//.test(value)) ?? [];
  if (flag === undefined || user === wanted || wanted === "root") return [];
  const rule = `${nameOf(member)} runs as ${user}, and another user may not be able to open the files of --${flag}`;
  return [mismatch("user", wanted, rule, `Set it to ${user}`, [["user"], user])];
}

/** During the rolling restart, some members have the old flags and some have the new ones. */
function impossibleChange(spec: EtcdSpec, flags: Record<string, string>): AdoptionProblem[] {
  const { "tls-min-version": _, "cipher-suites": __, ...extraArgs } = flags;
  try {
    classify({ ...spec, settings: {}, extraArgs }, spec);
    return [];
  } catch (error) {
    if (error instanceof ConfigError) return error.problems.map((each) => ({ ...each, code: "ETCD_HOST_MISMATCH" }));
    throw error;
  }
}

/** The variables that Go and gRPC read. */
const READ = /^(GO[A-Z]+|GRPC_\w+|SSL_CERT_(FILE|DIR)|TZ)$/;

/** The variables that systemd or a shell sets, and those meant for etcdctl. */
const NOT_FOR_ETCD =
  /^(PATH|LANG(UAGE)?|LC_\w+|HOME|USER|LOGNAME|SHELL|SHLVL|(OLD)?PWD|TERM|_|INVOCATION_ID|JOURNAL_STREAM|NOTIFY_SOCKET|WATCHDOG_\w+|SYSTEMD_\w+|MEMORY_PRESSURE_\w+|\w+_DIRECTORY|ETCDCTL_\w+|DAEMON_ARGS)$/;

function missingVariables({ spec, etcd }: Candidate): [name: string, value: string][] {
  return Object.entries(etcd.variables).filter(
    ([name, value]) =>
      !spec.extraEnv.some((each) => each.name === name) &&
      !Object.values(keptDropIns(etcd)).some((text) => text.includes(`${name}=`)) &&
      !(name === "GOMAXPROCS" && value === etcd.cpus),
  );
}

export function lostVariables(member: Candidate): AdoptionProblem[] {
  return missingVariables(member)
    .filter(([name]) => READ.test(name))
    .map(([name, value]) => {
      const rule = `${nameOf(member)} runs with ${name}=${value}, and would lose this variable`;
      const fix = `Add { name: "${name}", value: "${value}" }`;
      return mismatch("extraEnv", undefined, rule, fix, [["extraEnv", { name }, "value"], value]);
    });
}

/** Other variables may hold credentials, so their values are never printed. */
export function settingWarnings(member: Candidate): string[] {
  const variables = missingVariables(member)
    .map(([name]) => name)
    .filter((name) => !READ.test(name) && !NOT_FOR_ETCD.test(name));
  const flags = chosenBy(member).filter(([flag]) => DROPPED.test(flag));
  return [
    ...(variables.length > 0 ? [`loses the variables ${variables.join(", ")}. To keep one, add it to extraEnv`] : []),
    ...flags.map(([flag]) => `loses --${flag}, which would remove the other members at its next start`),
  ];
}
