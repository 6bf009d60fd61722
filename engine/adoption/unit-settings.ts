import { posix } from "node:path";
import { DEFINES_PROCESS, layoutOf, OPEN_FILES } from "../../manifests";
import type { RunningEtcd } from "../ports";
import { type Candidate, type Difference, ONE_AT_A_TIME, RESTART } from "./difference";

/* Compares the settings of a member's unit. Those that the new unit file does not determine move to a drop-in. */

/** A line of a unit file, such as `LimitNOFILE=40000`. */
interface Setting {
  section: string;
  name: string;
  value: string;
}

/** Settings that the adoption reads from the process, that only describe the service, or that concern how it is started. */
const REPLACED =
  /^(Description|Documentation|Type|NotifyAccess|User|Group|Exec(Start|Reload)|Environment|EnvironmentFile|PassEnvironment|WorkingDirectory|Timeout(Start)?Sec|PermissionsStartOnly|PIDFile|DynamicUser)$/;

/** Commands may depend on the variables and files of the previous installation. */
const COMMAND = /^Exec(Condition|StartPre|StartPost|Stop|StopPost)$/;

const DEPENDENCY = /^(After|Before|Wants|Requires)$/;

/** Units that the service no longer needs, or that are always available when it starts. */
const COMMON =
  /^((network|network-online|network-pre|local-fs|nss-lookup|basic|sysinit|multi-user)\.target|(syslog|network|systemd-networkd|NetworkManager)\.service)$/;

function definesProcess(text: string): boolean {
  return new RegExp(DEFINES_PROCESS.replaceAll("[[:space:]]", "[ \\t]"), "m").test(text);
}

/** The drop-ins that stay in effect. The rest would break the new unit file, and are set aside like the old unit file. */
export function keptDropIns({ dropIns }: RunningEtcd): Record<string, string> {
  return Object.fromEntries(Object.entries(dropIns).filter(([, text]) => !definesProcess(text)));
}

export function replacedDropIns({ dropIns }: RunningEtcd): string[] {
  return Object.keys(dropIns).filter((path) => definesProcess(dropIns[path]!));
}

function replacedSettings(etcd: RunningEtcd): Setting[] {
  const all = [etcd.unit, ...replacedDropIns(etcd).map((path) => etcd.dropIns[path]!)].flatMap(settingsIn);
  // An empty value resets a setting.
  const isReset = ({ name }: Setting, index: number): boolean =>
    all.slice(index).some((later) => later.name === name && later.value === "");
  return all.filter((setting, index) => !isReset(setting, index));
}

/** `user`: the user that the member will run as. */
export function keptSettings(etcd: RunningEtcd, user: string): Setting[] {
  const kept = replacedSettings(etcd).filter(
    (setting) => setting.section !== "Install" && !COMMAND.test(setting.name) && matters(setting),
  );
  // The unit's group is named after its user, and the previous group may give access to files.
  const hasOtherGroup = user === etcd.user && user !== etcd.group;
  return [...kept, ...(hasOtherGroup ? [{ section: "Service", name: "SupplementaryGroups", value: etcd.group }] : [])];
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

export function* unitSettings({ spec, etcd }: Candidate): Iterable<Difference> {
  const { service } = spec.hosts!;
  const { dropIns } = layoutOf(spec.hosts!);
  const [settings, staying] = [replacedSettings(etcd), Object.values(keptDropIns(etcd)).flatMap(settingsIn)];
  const lost = settings.filter(({ name }) => COMMAND.test(name) && !staying.some((each) => each.name === name));
  // A command line may have a password.
  for (const name of new Set(lost.map((each) => each.name)))
    yield {
      name,
      path: "adopt",
      what: `has ${name}= in its unit, and would no longer run that command`,
      byHand: `To keep it, move it to a drop-in of its own (\`systemctl edit ${service}\`)`,
    };
  if (settings.some(({ name, value }) => name === "DynamicUser" && /^(1|yes|true|on)$/i.test(value)))
    yield {
      name: "DynamicUser",
      path: "adopt",
      what: "runs with DynamicUser=, so its user exists only while that unit runs",
      byHand: `${ONE_AT_A_TIME}, remove the setting, set User= to a system user, ${RESTART}`,
      mustStay: true,
    };
  // A drop-in in another directory belongs to a package, or also applies to other services.
  for (const path of replacedDropIns(etcd).filter((each) => posix.dirname(each) !== dropIns))
    yield {
      name: path,
      path: "service",
      value: service,
      what: `has the drop-in ${path}, which would also change how the new unit file starts etcd`,
      byHand: `Move it to ${dropIns}, and run \`systemctl daemon-reload\``,
      mustStay: true,
    };
}

function matters({ name, value }: Setting): boolean {
  if (name === "LimitNOFILE") return !(Number(value.split(":")[0]) <= OPEN_FILES);
  if (DEPENDENCY.test(name)) return !value.split(/\s+/).every((unit) => COMMON.test(unit));
  // A new member exits until it is added, so a unit must restart it at least after a failure.
  if (name === "Restart") return value === "always";
  if (name === "RestartSec") return !/^5s?$/.test(value);
  return !REPLACED.test(name);
}

function settingsIn(text: string): Setting[] {
  let section = "";
  return text
    .replace(/^[ \t]*[#;].*\n/gm, "")
    .replace(/\\\r?\n/g, " ")
    .split(/\r?\n/)
    .flatMap((line) => {
      section = /^\s*\[(\w+)\]/.exec(line)?.[1] ?? section;
      const [, name, value] = /^\s*(\w+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
      return name ? [{ section, name, value: value! }] : [];
    });
}
