import { fittingQuota } from "../capacity";
import { durationSeconds, quantityValue } from "../formats";
import { goInteger } from "../go-values";
import type { ClusterConfig } from "../input";
import { fixedPorts } from "../names";
import { type ConfigProblem, joinPath, problem } from "../problems";
import { chosenFlags, settingFlags } from "../setting-flags";
import { keyName } from "../terms";
import type { EtcdSpec, SettingsSpec } from "../types";
import { diskSpaceWarnings } from "./disk-space";
import { optionsOf } from "./etcd-flags";
import { hasReference } from "./spellings";

/** From etcd's documentation ("System limits") and its source: etcd warns about larger values at startup. */
const SUGGESTED_QUOTA = "8Gi";
const SUGGESTED_REQUEST = "10Mi";

/** etcd's defaults and limits, in milliseconds. */
const HEARTBEAT = 100;
const ELECTION = 1000;
const LONGEST_ELECTION = 50_000;

/** Rules for `settings` that need more than one key. */
export function* settingsProblems(settings: ClusterConfig["settings"], spec: EtcdSpec): Iterable<ConfigProblem> {
  yield* doubledSettings(spec);
  yield* compactionProblems(settings?.autoCompaction ?? {});
  yield* electionProblems(spec);
  yield* quotaProblems(spec);
  yield* httpPortProblems(spec);
}

function* httpPortProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  const port = spec.settings?.httpPort;
  if (port === undefined || !fixedPorts(spec).includes(port)) return;
  yield problem("settings.httpPort", port, "is a port that the members already use", "Choose another, such as `2383`");
}

/** etcd exits if certain options are set twice; for the rest, the last value silently wins. */
function* doubledSettings(spec: EtcdSpec): Iterable<ConfigProblem> {
  for (const [flag, value] of Object.entries(spec.extraArgs)) {
    const options = optionsOf(flag, value);
    const double = settingFlags(spec).find((set) =>
      optionsOf(set.flag, set.value).some((one) => options.includes(one)),
    );
    if (!double) continue;
    const key = `${keyName("settings")}.${double.key}`;
    const what = flag === "feature-gates" ? `${optionsOf(double.flag, double.value)} from it` : "it";
    yield problem(
      joinPath("extraArgs", flag),
      value,
      `sets the same option as ${key}`,
      `Remove ${what}, and keep ${key}`,
    );
  }
}

function* compactionProblems({
  mode,
  retention,
}: NonNullable<NonNullable<ClusterConfig["settings"]>["autoCompaction"]>): Iterable<ConfigProblem> {
  const path = "settings.autoCompaction.retention";
  if (retention === "0") return;
  if (retention === undefined) {
    const fix = `Write how much history to keep, such as \`${mode === "revision" ? "10000" : "1h"}\`, or remove mode`;
    if (mode) yield problem(path, undefined, "is required with mode, because without it etcd compacts nothing", fix);
  } else if (mode === "revision") {
    const fix = "Write a number such as `10000`, or set mode to periodic";
    if (!/^[1-9]\d*$/.test(retention))
      yield problem(path, retention, "must be a number of revisions, because mode is revision", fix);
  } else if (!/^[1-9]\d*$/.test(retention) && !((durationSeconds(retention) ?? 0) >= 1)) {
    const rule = "must be a Go duration of at least 1s, or a number of hours, because mode is periodic";
    yield problem(path, retention, rule, "Write a duration such as `1h` or `30m`. To keep all history, write `0`");
  }
}

/**
 * The heartbeat interval and election timeout in milliseconds, from `settings` or `extraArgs`. A stored spec
 * may have a value that etcd cannot parse. The timeout is then 0, which no member can run with either.
 */
export function electionTimes(spec: EtcdSpec): { heartbeat: number; election: number } {
  const flags = chosenFlags(spec);
  const read = (text: string | undefined, usual: number): number =>
    text === undefined || hasReference(text, spec) ? usual : Number(goInteger(text));
  const [heartbeat, election] = [
    read(flags["heartbeat-interval"], HEARTBEAT),
    read(flags["election-timeout"], ELECTION),
  ];
  return heartbeat > 0 && election > 0 ? { heartbeat, election } : { heartbeat: HEARTBEAT, election: 0 };
}

/** Timings that make etcd exit: the first member to restart would stay down. */
function* electionProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  const { heartbeat, election } = electionTimes(spec);
  const [path, value] = electionKey(spec);
  const isUnknown = ["heartbeat-interval", "election-timeout"].some((flag) =>
    hasReference(spec.extraArgs[flag] ?? "", spec),
  );
  // An unparsable value is reported as a problem with its flag.
  if (isUnknown || election === 0) return;
  if (5 * heartbeat > election) {
    const rule = `leads to an election timeout of ${election}ms and a heartbeat interval of ${heartbeat}ms, and etcd exits if the timeout is less than 5 times the interval`;
    const fix = "Set the interval to about the round-trip time between members, and the timeout to 10 times as much";
    yield problem(path, value, rule, fix);
  }
  if (election > LONGEST_ELECTION) {
    yield problem(path, value, "must be at most 50s, or etcd exits", "Write a time such as `5s`");
  }
}

/** The config key to name in a message about the heartbeat interval and election timeout, and its value. */
export function electionKey(spec: EtcdSpec): [path: string, value: unknown] {
  const set = placeOf(spec, "election-timeout") ?? placeOf(spec, "heartbeat-interval");
  return set ?? ["settings.electionTimeout", undefined];
}

/** The config key with which the user set a flag, and its value; undefined if the flag has its default. */
function placeOf({ settings, extraArgs, version }: EtcdSpec, name: string): [path: string, value: unknown] | undefined {
  const key = settingFlags({ settings, version }).find(({ flag }) => flag === name)?.key;
  if (key) return [`settings.${key}`, settings?.[key as keyof SettingsSpec]];
  return Object.hasOwn(extraArgs, name) ? [joinPath("extraArgs", name), extraArgs[name]] : undefined;
}

/** On hosts, the size of the disk is not known. */
function* quotaProblems({ settings, defaulted, storage: { size } }: EtcdSpec): Iterable<ConfigProblem> {
  const quota = defaulted?.includes("quota") ? undefined : settings?.quota;
  if (quota === undefined || !(quantityValue(quota)! > quantityValue(size)!)) return;
  const rule = `must not be more than ${keyName("storage.size")}, which is ${size}: the volume would be full first, and members would stop`;
  const fix = `Raise ${keyName("storage.size")}, or lower the quota to ${fittingQuota(size) ?? "2Gi"}. If you have enlarged the volumes of a running cluster by hand, set \`quota-backend-bytes\` in ${keyName("extraArgs")} instead, in bytes`;
  yield problem("settings.quota", quota, rule, fix);
}

/** Valid settings that etcd advises against, or that the volume is too small for. */
export function* settingsWarnings(spec: EtcdSpec): Iterable<ConfigProblem> {
  const { quota = "0", maxRequestSize = "0" } = spec.settings ?? {};
  yield* diskSpaceWarnings(spec);
  if (quantityValue(quota)! > quantityValue(SUGGESTED_QUOTA)!) {
    const rule = `is more than ${SUGGESTED_QUOTA}, the maximum that etcd suggests: members with a larger database start and recover slowly`;
    yield problem(
      "settings.quota",
      quota,
      rule,
      `Keep fewer revisions (${keyName("settings.autoCompaction")}), or less data`,
    );
  }
  if (quantityValue(maxRequestSize)! > quantityValue(SUGGESTED_REQUEST)!) {
    const rule = `is more than ${SUGGESTED_REQUEST}, the maximum that etcd suggests: one large request delays all others`;
    yield problem("settings.maxRequestSize", maxRequestSize, rule, "Split large values, or store them elsewhere");
  }
}
