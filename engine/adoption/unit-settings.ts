import { posix } from "node:path";
import { layoutOf, OPEN_FILES, ownDropIns } from "../../manifests";
import type { RunningEtcd } from "../ports";
import { type Candidate, type Difference, ONE_AT_A_TIME, RESTART } from "./difference";
import { isCommand, isDependency, isLost, isManagedDirectory, isPortable, isReplaced } from "./unit-directives";
import { byFileName, replacedDropIns, type Setting, settingsOf } from "./unit-file";

/* Compares the settings of a member's unit. Those that the new unit file does not determine move to a drop-in. */

type Line = Pick<Setting, "section" | "name" | "value">;

/** The dependencies that the new unit file has, or that follow from them. */
const IMPLIED: Record<string, RegExp> = {
  After: /^(network(-online|-pre)?|local-fs|basic|sysinit)\.target$/,
  Wants: /^network-online\.target$/,
};

/** Of these, only the last line counts. */
const SINGLE = /^(Restart|RestartSec|DynamicUser|WatchdogSec|RemainAfterExit|User|LimitNOFILE)$/;

const RELOAD = "run `systemctl daemon-reload`";

/** The later lines that cancel a setting. */
function overriders(setting: Setting, later: Setting[]): Setting[] {
  const same = later.filter(({ section, name }) => section === setting.section && name === setting.name);
  return isDependency(setting) ? [] : same.filter(({ value }) => value === "" || SINGLE.test(setting.name));
}

/** The settings that apply now, and those that will once other drop-ins are set aside. */
function inEffect(etcd: RunningEtcd): Setting[] {
  const all = settingsOf(etcd);
  const isOverridden = (setting: Setting, index: number): boolean =>
    overriders(setting, all.slice(index + 1)).some(({ stays }) => stays || !setting.stays);
  // An empty set of capabilities is the strictest one.
  const isReset = ({ name, value }: Setting): boolean => value === "" && name !== "CapabilityBoundingSet";
  return all.filter((setting, index) => !isReset(setting) && !isOverridden(setting, index));
}

function moves(setting: Setting, all: Setting[]): boolean {
  const { name, value, stays } = setting;
  if (stays || isReplaced(setting) || isCommand(setting) || isLost(setting)) return false;
  if (Object.hasOwn(IMPLIED, name)) return !value.split(/\s+/).every((unit) => IMPLIED[name]!.test(unit));
  // A new member exits until it is added, so a unit must restart it at least after a failure.
  if (name === "Restart") return value === "always";
  if (name === "RestartSec") return !/^5s?$/.test(value);
  return name !== "PermissionsStartOnly" || all.some((each) => each.stays && isCommand(each));
}

function movedSettings(etcd: RunningEtcd): Setting[] {
  const all = inEffect(etcd);
  return all.filter((setting) => moves(setting, all));
}

/** `user`: the user that the member will run as. */
export function keptSettings(etcd: RunningEtcd, user: string): Line[] {
  const line = (name: string, value: string): Line => ({ section: "Service", name, value });
  // The unit's group is named after its user, and the previous group may give access to files.
  const hasOtherGroup = user === etcd.user && user !== etcd.group;
  return [
    // A timeout for the start would kill a member that waits for its quorum.
    ...movedSettings(etcd).map((each) => (each.name === "TimeoutSec" ? line("TimeoutStopSec", each.value) : each)),
    ...(etcd.openFiles > OPEN_FILES ? [line("LimitNOFILE", String(etcd.openFiles))] : []),
    ...(hasOtherGroup ? [line("SupplementaryGroups", etcd.group)] : []),
  ];
}

/** The drop-in with the kept settings, or undefined if there are none. */
export function adoptedDropIn(etcd: RunningEtcd, user: string): string | undefined {
  const kept = keptSettings(etcd, user);
  if (kept.length === 0) return undefined;
  const lines = [...new Set(kept.map(({ section }) => section))].flatMap((section) => [
    `[${section}]`,
    ...kept.filter((each) => each.section === section).map(({ name, value }) => `${name}=${value}`),
  ]);
  return [
    "# Settings of the previous unit file. pulumi-etcd has written them once, and you may change them.",
    ...lines,
  ].join("\n");
}

/** No difference quotes a value: a command line may have a password. */
export function* unitSettings(member: Candidate): Iterable<Difference> {
  const all = [
    ...settingsOf(member.etcd).flatMap(environmentDifference),
    ...inEffect(member.etcd).flatMap((setting) => {
      const found = differenceOf(setting, member) ?? revived(setting, member) ?? reordered(setting, member);
      return found ? [{ name: setting.name, path: "adopt", ...found }] : [];
    }),
  ];
  yield* new Map(all.map((each) => [each.what, each])).values();
  const { service } = member.spec.hosts!;
  const { dropIns } = layoutOf(member.spec.hosts!);
  // A drop-in in another directory belongs to a package, or also applies to other services.
  for (const path of replacedDropIns(member.etcd).filter((each) => posix.dirname(each) !== dropIns))
    yield {
      name: path,
      path: "service",
      value: service,
      what: `has the drop-in ${path}, which would also change how the new unit file starts etcd`,
      byHand: `Move it to ${dropIns}, and ${RELOAD}`,
      mustStay: true,
    };
}

type Finding = Pick<Difference, "what" | "byHand" | "mustStay">;

function differenceOf(setting: Setting, member: Candidate): Finding | undefined {
  const { etcd, spec } = member;
  const { name, value, path, stays } = setting;
  const has = `has ${name}= in ${path}`;
  const remove = `Remove it, and ${RELOAD}`;
  if (name === "LimitNOFILE" && stays && Number(value.split(":").at(-1)) < etcd.openFiles)
    return { what: `may open ${etcd.openFiles} files, but ${has}, which would lower that limit`, byHand: remove };
  if (isReplaced(setting)) return undefined;
  if (isCommand(setting)) return commandDifference(setting, member);
  if (name === "DynamicUser")
    return {
      what: "runs with DynamicUser=, so its user exists only while that unit runs",
      byHand: `${ONE_AT_A_TIME}, remove the setting, set User= to a system user, ${RESTART}`,
      mustStay: true,
    };
  if (isLost(setting) && !stays) return { what: `${has}, and would lose it` };
  if (name === "WatchdogSec")
    return {
      what: `${has}, but etcd does not answer a watchdog, so systemd would keep killing it`,
      byHand: remove,
      mustStay: true,
    };
  const { user } = spec.hosts!;
  if (isManagedDirectory(setting) && (user !== etcd.user || user !== etcd.group))
    return { what: `${has}, so systemd would give all files in that directory to ${user}:${user}` };
  if (isDependency(setting) || isPortable(setting)) return undefined;
  return {
    what: `${has}, and would keep it, but pulumi-etcd does not know its effect on the new unit`,
    byHand: `If the member does not need it, remove it, and ${RELOAD}`,
  };
}

/** These programs read no variables, and do not depend on the working directory if they get an absolute path. */
const SELF_CONTAINED = /^[-+!]*(\/usr)?(\/bin\/)?((mkdir|chown|chmod|touch|test)( [\w:=+-]+)*( \/[^\s$]*)+|sleep \w+)$/;

/** A command that fails takes the member with it. */
function commandDifference({ name, value, path, stays }: Setting, { etcd, spec }: Candidate): Finding | undefined {
  const { service, user } = spec.hosts!;
  const all = inEffect(etcd);
  const replaced = all.filter((each) => !each.stays);
  const needs = (pattern: RegExp): boolean =>
    !SELF_CONTAINED.test(value) && replaced.some((each) => pattern.test(each.name));
  const how = [
    ...(needs(/^(Pass)?Environment(File)?$/) ? ["without the variables of the previous unit"] : []),
    ...(needs(/^WorkingDirectory$/) ? ["in another directory"] : []),
    ...((replaced.find((each) => each.name === "User")?.value ?? "root") === user ? [] : [`as ${user}`]),
  ].join(" and ");
  if (stays)
    return how === ""
      ? undefined
      : {
          what: `has ${name}= in ${path}, and would run that command ${how}`,
          byHand: "Make sure that it works that way, or remove it: if it fails, the member may not start",
        };
  if (all.some((each) => each.stays && each.name === name && each.value === value)) return undefined;
  const move = `To keep it, move it to a drop-in of its own (\`systemctl edit ${service}\`)`;
  return {
    what: `has ${name}= in its unit, and would no longer run that command`,
    byHand: how === "" ? move : `${move}. It then runs ${how}, which you must accept, too`,
  };
}

/** The new unit file has variables of its own, and etcd exits if a variable repeats one of its flags. */
function environmentDifference({ name, value, path, stays }: Setting): Difference[] {
  const clears = name === "Environment" && value === "";
  if (!stays || !(clears || (/^(Pass)?Environment$/.test(name) && /\bETCD_/.test(value)))) return [];
  return [
    {
      name,
      path: "adopt",
      what: `has ${name}= in ${path}, which would ${clears ? "clear the variables of" : "add etcd's variables to"} the new unit`,
      byHand: `Move that line to the end of [Service] in the unit file, and ${RELOAD}`,
      mustStay: true,
    },
  ];
}

function revived(setting: Setting, { etcd }: Candidate): Finding | undefined {
  const { name, value, path, stays } = setting;
  const later = settingsOf(etcd).filter((each) => each.path !== etcd.unitPath && byFileName(path, each.path) < 0);
  const other = overriders(setting, later).at(-1);
  // The limit of open files is compared with the process's.
  if (!stays || !other || other.value === value || name === "LimitNOFILE") return undefined;
  return {
    what: `has ${name}= in ${path}, which would apply again, because ${other.path} is set aside`,
    byHand: `Remove it, and ${RELOAD}`,
  };
}

/** A setting that moves takes another place among the drop-ins that stay, and the last one wins. */
function reordered(setting: Setting, { etcd, spec }: Candidate): Finding | undefined {
  const all = inEffect(etcd);
  if (setting.section !== "Service" || !moves(setting, all)) return undefined;
  const { adopted } = ownDropIns(spec.hosts!);
  const wasBefore = (path: string): boolean => setting.path === etcd.unitPath || byFileName(setting.path, path) < 0;
  const other = settingsOf(etcd).find(
    ({ name, value, path, stays }) =>
      stays && name === setting.name && value !== setting.value && wasBefore(path) !== byFileName(adopted, path) < 0,
  );
  return (
    other && {
      what: `has ${setting.name}= in ${setting.path} and in ${other.path}, which would apply in the opposite order`,
      byHand: `Keep it in only one of these files, and ${RELOAD}`,
    }
  );
}
