import {
  ConfigError,
  canonicalIp,
  classify,
  goBoolean,
  goDuration,
  hasFlag,
  joinPath,
  type Minor,
  minorOf,
} from "../../config";
import type { AdoptionProblem, ArgumentEdit, InstalledEtcd } from "../ports";
import { type Candidate, type Difference, isSet, nextFlags, ONE_AT_A_TIME, RESTART, setting } from "./difference";
import { defaultOf, isDefault } from "./etcd-defaults";
import { hasTls } from "./running-tls";
import { isUnused } from "./unused-flags";

/* Compares the flags that etcd reads. */

/** Flags that the comparisons of the installation, the addresses and TLS cover. */
const ELSEWHERE = [
  /^(name|data-dir|wal-dir|config-file)$/,
  /^(listen-(client|client-http|peer|metrics)|advertise-client|initial-advertise-peer)-urls$/,
  /^(peer-)?((client-)?(cert|key)-file|trusted-ca-file|client-cert-auth|auto-tls)$/,
];

const OF_TLS = /^(tls-min-version|cipher-suites)$/;

/** The flags that have an argument other than `extraArgs`. */
const ARGUMENTS: Record<string, string[]> = {
  "tls-min-version": ["tls", "minVersion"],
  "cipher-suites": ["tls", "cipherSuites"],
  "auto-compaction-mode": ["settings", "autoCompaction", "mode"],
  "auto-compaction-retention": ["settings", "autoCompaction", "retention"],
};

/** etcd 3.5 does not compact without a mode, and has no default for it in a config file. */
function lacksMode(flags: Record<string, string>, minor: Minor): boolean {
  return minor === "3.5" && (flags["auto-compaction-mode"] ?? ("config-file" in flags ? "" : "periodic")) === "";
}

/** The flags that make a member behave differently from etcd's defaults. */
function inEffect(flags: Record<string, string>, minor: Minor): Record<string, string> {
  const retention = lacksMode(flags, minor) ? "0" : (flags["auto-compaction-retention"] ?? "0");
  const compacts = !isDefault("auto-compaction-retention", retention, minor);
  const entries = Object.entries(flags).filter(
    ([flag, value]) =>
      !isUnused(flag) &&
      !ELSEWHERE.some((pattern) => pattern.test(flag)) &&
      !isDefault(flag, value, minor) &&
      (compacts || !/^auto-compaction-(mode|retention)$/.test(flag)),
  );
  return Object.fromEntries(entries);
}

function isSameValue(one: string | undefined, other: string | undefined): boolean {
  if (one === other || one === undefined || other === undefined) return one === other;
  const isWord = /^[a-z]+$/i.test(one);
  return [goDuration, ...(isWord ? [goBoolean] : [])].some(
    (read) => read(one) !== undefined && read(one) === read(other),
  );
}

export function* flags(member: Candidate): Iterable<Difference> {
  const { etcd, spec } = member;
  const minor = minorOf(etcd.version ?? spec.version);
  const next = nextFlags(member);
  const [before, after] = [inEffect(etcd.flags, minor), inEffect(next, minor)];
  for (const flag of new Set([...Object.keys(before), ...Object.keys(after)])) {
    if (isSameValue(before[flag], after[flag]) || (OF_TLS.test(flag) && !hasTls(etcd))) continue;
    if (flag === "force-new-cluster") yield forcedCluster(member);
    else if (flag === "feature-gates") yield* lostGates(member, before[flag], after[flag]);
    else if (!hasFlag(minor, flag) && before[flag] !== undefined)
      yield {
        name: flag,
        path: "adopt",
        what: `runs with --${flag}, and would lose it: pulumi-etcd does not know this flag`,
      };
    else if (next[flag] === undefined || isFromDefaults(member, flag))
      yield changedFlag(member, flag, minor, next[flag]);
  }
}

/** The HTTP gateway connects to its own member with this certificate, and without the flag with the server's. */
export function* gatewayCertificate({ etcd }: Candidate): Iterable<Difference> {
  const { "client-cert-file": file, "cert-file": server } = etcd.flags;
  if (file === undefined || file === server) return;
  yield {
    name: "client-cert-file",
    path: "adopt",
    what: `runs with --client-cert-file=${file}, but its HTTP gateway would use the server certificate instead`,
    byHand: "If clients use the gateway, make sure that the server certificate is also valid for client authentication",
  };
}

/** Compaction is on by default, and deletes history for good. */
function isFromDefaults(member: Candidate, flag: string): boolean {
  return (
    flag.startsWith("auto-compaction-") && !isSet(member, ...ARGUMENTS[flag]!) && !isSet(member, "extraArgs", flag)
  );
}

/** The names that a flag demands of the certificates that the program issues. */
function requiredNames(flag: string, value: string): ArgumentEdit[] {
  const [name = ""] = value.split(",");
  const edit = (alias: string, key: string, names: unknown): ArgumentEdit => [
    ["tls", "certificates", { alias }, key],
    names,
  ];
  const named = (alias: string): ArgumentEdit => edit(alias, canonicalIp(name) ? "ipAddresses" : "dnsNames", [name]);
  if (flag === "peer-cert-allowed-cn") return [edit("peer", "commonName", name)];
  if (flag === "peer-cert-allowed-hostname") return [named("peer")];
  return flag === "client-cert-allowed-hostname" ? [named("client"), named("server")] : [];
}

function changedFlag({ etcd, issues }: Candidate, flag: string, minor: Minor, next: string | undefined): Difference {
  const presentOn = (each: InstalledEtcd): string =>
    inEffect(each.flags, minor)[flag] ?? defaultOf(flag) ?? "etcd's default";
  const value = presentOn(etcd);
  const path = ARGUMENTS[flag] ?? ["extraArgs", flag];
  const keep = setting(path, flag === "cipher-suites" ? value.split(",") : value, presentOn);
  const isIgnored = flag === "auto-compaction-retention" && flag in etcd.flags && lacksMode(etcd.flags, minor);
  const now = isIgnored
    ? `does not compact, because etcd 3.5 ignores ${flag} without auto-compaction-mode`
    : `runs with --${flag}=${value}`;
  return {
    name: flag,
    path: path.reduce(joinPath, ""),
    what: `${now}, and would ${next === undefined ? "lose this setting" : `get ${next}`}`,
    keep: { ...keep, edits: [...keep.edits, ...(issues ? requiredNames(flag, value) : [])] },
    byHand: "Set it to the value for all members",
    // Without it, every certificate of the CA would get in.
    mustStay: flag === "client-cert-allowed-hostname",
  };
}

/** etcd takes all gates in one flag, and the program may set only some. */
function lostGates({ spec }: Candidate, before = "", after = ""): Difference[] {
  const nameOf = (gate: string): string => gate.split("=")[0]!.trim();
  const lost = before.split(",").filter((gate) => gate !== "" && !after.split(",").map(nameOf).includes(nameOf(gate)));
  if (lost.length === 0) return [];
  const value = [spec.extraArgs["feature-gates"] ?? [], lost].flat().join(",");
  return [
    {
      name: "feature-gates",
      path: "extraArgs.feature-gates",
      what: `runs with --feature-gates=${before}, and would lose ${lost.join(", ")}`,
      keep: setting(["extraArgs", "feature-gates"], value, (each) => each.flags["feature-gates"] ?? "none"),
      byHand: "Set it to the gates for all members",
    },
  ];
}

/** If a member had to go back to a unit with this flag, it would leave its peers. */
function forcedCluster({ spec }: Candidate): Difference {
  return {
    name: "force-new-cluster",
    path: "adopt",
    what: "runs with --force-new-cluster, which would remove all other members at its next start",
    byHand: `${ONE_AT_A_TIME}, remove the flag, ${RESTART}`,
    mustStay: spec.replicas > 1,
  };
}

/** During the rolling restart, some members have the old flags and some have the new ones. */
export function impossibleMix({ spec, etcd }: Candidate): AdoptionProblem[] {
  const running = Object.entries(inEffect(etcd.flags, minorOf(spec.version))).filter(([flag]) => !OF_TLS.test(flag));
  try {
    classify({ ...spec, settings: {}, extraArgs: Object.fromEntries(running) }, spec);
    return [];
  } catch (error) {
    if (error instanceof ConfigError) return error.problems.map((each) => ({ ...each, code: "ETCD_HOST_MISMATCH" }));
    throw error;
  }
}
