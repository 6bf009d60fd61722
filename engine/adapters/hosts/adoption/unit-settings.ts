import { posix } from "node:path";
import { layoutOf, OPEN_FILES } from "../../../../manifests";
import type { AdoptionProblem } from "../../../ports";
import { DEFINES_PROCESS } from "../scripts";
import { type Candidate, mismatch, nameOf } from "./candidate";
import type { RunningEtcd } from "./running";

/** A line of a unit file, such as `LimitNOFILE=40000`. */
interface Setting {
  section: string;
  name: string;
  value: string;
}

/** Settings that the adoption reads from the process instead, or that only describe the service. */
const READ =
  /^(Description|Documentation|Type|NotifyAccess|User|ExecStart|Environment|EnvironmentFile|PassEnvironment)$/;

/** Settings that the new unit file determines, and settings that would run or need files from the old installation. */
const NOT_KEPT =
  /^(Restart|RestartSec|Group|DynamicUser|Timeout(Start|Stop)?Sec|StartLimit\w+|(Working|Root)Directory|Standard(Output|Error)|SyslogIdentifier|KillMode|PermissionsStartOnly|PIDFile|Exec\w+|Condition\w+|Assert\w+)$/;

/** Settings that are not carried over, but that the new unit file has anyway. */
const SAME = ["Restart=on-failure", "RestartSec=5", "RestartSec=5s", "WantedBy=multi-user.target"];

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
  const texts = [etcd.unit, ...replacedDropIns(etcd).map((path) => etcd.dropIns[path]!)];
  return texts.flatMap(settingsIn).filter(matters);
}

function isKept({ section, name }: Setting): boolean {
  return section !== "Install" && !NOT_KEPT.test(name);
}

function lineOf({ name, value }: Setting): string {
  return `${name}=${value}`;
}

/** The settings that move to a drop-in, and the settings that the member loses. */
export function unitChanges({ spec, etcd }: Candidate): { kept: string[]; lost: string[] } {
  const all = replacedSettings(etcd);
  const same = [...SAME, ...[spec.hosts!.user, etcd.user].map((user) => `Group=${user}`)];
  const lost = all.filter((setting) => !isKept(setting)).map(lineOf);
  return { kept: all.filter(isKept).map(lineOf), lost: lost.filter((line) => !same.includes(line)) };
}

/** The drop-in with the kept settings, or undefined if there are none. */
export function adoptedDropIn(etcd: RunningEtcd): string | undefined {
  const kept = replacedSettings(etcd).filter(isKept);
  if (kept.length === 0) return undefined;
  const lines = [...new Set(kept.map(({ section }) => section))].flatMap((section) => [
    `[${section}]`,
    ...kept.filter((each) => each.section === section).map(lineOf),
  ]);
  return [
    "# Settings of the previous unit file. pulumi-etcd has written them once, and you may change them.",
    ...lines,
  ].join("\n");
}

/** A drop-in in another directory belongs to a package, or also applies to other services. */
export function unitProblems(member: Candidate): AdoptionProblem[] {
  const hosts = member.spec.hosts!;
  const { dropIns } = layoutOf(hosts);
  return replacedDropIns(member.etcd)
    .filter((path) => posix.dirname(path) !== dropIns)
    .map((path) => {
      const rule = `the drop-in ${path} on ${nameOf(member)} would also change how the new unit file starts etcd`;
      return mismatch("service", hosts.service, rule, `Move it to ${dropIns}, and run \`systemctl daemon-reload\``);
    });
}

function matters({ name, value }: Setting): boolean {
  if (name === "LimitNOFILE") return !(Number(value.split(":")[0]) <= OPEN_FILES);
  if (DEPENDENCY.test(name)) return !value.split(/\s+/).every((unit) => COMMON.test(unit));
  return !READ.test(name);
}

function settingsIn(text: string): Setting[] {
  let section = "";
  return text
    .replace(/\\\r?\n/g, " ")
    .split(/\r?\n/)
    .flatMap((line) => {
      section = /^\s*\[(\w+)\]/.exec(line)?.[1] ?? section;
      const [, name, value] = /^\s*(\w+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
      // An empty value only resets a list.
      return name && value ? [{ section, name, value }] : [];
    });
}
