import { posix } from "node:path";
import { DEFINES_PROCESS } from "../../manifests";
import type { RunningEtcd } from "../ports";

/* Reads a member's unit file and its drop-ins, as systemd does. */

/** A line of a unit file, such as `LimitNOFILE=40000`. */
export interface Setting {
  section: string;
  name: string;
  value: string;
  /** The file that has it. */
  path: string;
  /** Whether that file stays in effect after the adoption. */
  stays: boolean;
}

/** An earlier adoption may have left it. The next one overwrites it. */
const OWN_DROP_IN = /\/10-pulumi-etcd-mounts\.conf$/;

function definesProcess(text: string): boolean {
  return new RegExp(DEFINES_PROCESS.replaceAll("[[:space:]]", "[ \\t]"), "m").test(text);
}

/** These drop-ins would break the new unit file, and are set aside like the old one. */
export function replacedDropIns({ dropIns }: RunningEtcd): string[] {
  return Object.keys(dropIns).filter((path) => definesProcess(dropIns[path]!));
}

/** systemd applies drop-ins in the order of their names, whichever directory they are in. */
export function byFileName(one: string, other: string): number {
  const [a, b] = [posix.basename(one), posix.basename(other)];
  return Number(a > b) - Number(a < b);
}

/** In the order in which they apply. Only `systemctl enable` reads [Install], and the links that it has made stay. */
export function settingsOf(etcd: RunningEtcd): Setting[] {
  const paths = Object.keys(etcd.dropIns).filter((path) => !OWN_DROP_IN.test(path));
  return [
    ...settingsIn(etcd.unit, etcd.unitPath, false),
    ...paths
      .sort(byFileName)
      .flatMap((path) => settingsIn(etcd.dropIns[path]!, path, !definesProcess(etcd.dropIns[path]!))),
  ].filter(({ section, name }) => name === ".include" || (/^(Unit|Service)$/.test(section) && !name.startsWith("X-")));
}

function settingsIn(text: string, path: string, stays: boolean): Setting[] {
  let section = "";
  return text
    .replace(/^[ \t]*[#;].*\r?\n/gm, "")
    .replace(/\\\r?\n/g, " ")
    .split(/\r?\n/)
    .flatMap((line) => {
      section = /^\s*\[(.*)\]/.exec(line)?.[1] ?? section;
      const [, name, value] = /^\s*([\w-]+(?=\s*=)|\.include)\s*=?\s*(.*?)\s*$/.exec(line) ?? [];
      return name ? [{ section, name, value: value!, path, stays }] : [];
    });
}

/** The variables that the drop-ins which stay will go on setting. Escapes and specifiers are not expanded. */
export function stayingVariables(etcd: RunningEtcd): Map<string, string> {
  const lines = settingsOf(etcd).filter(({ name, stays }) => stays && name === "Environment");
  const words = lines.flatMap(({ value }) => value.match(/("(\\.|[^"\\])*"|'[^']*'|\\.|[^\s"'\\])+/g) ?? []);
  const unquoted = words.map((word) => word.replace(/"((?:\\.|[^"\\])*)"|'([^']*)'/g, "$1$2"));
  return new Map(unquoted.map((word) => word.split(/=(.*)/s) as [string, string]));
}
