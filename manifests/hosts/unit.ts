import { flags, flagsByName } from "../flags";
import { revocationsOn } from "../revocations";
import type { MemberSpec, Stage } from "../types";
import { hostPlace, layoutOf } from "./layout";

/** Prefix of the environment variables that carry the template's annotations. */
const VARIABLE_PREFIX = "PULUMI_ETCD_";

/** How many files and connections a member may have open. */
export const OPEN_FILES = 65536;

export interface UnitOptions {
  stage: Stage;
  trustRevision: string | undefined;
  /** The template's annotations. The engine reads them from the environment of the running process. */
  annotations: Record<string, string>;
}

/**
 * The systemd unit file of a member.
 *
 * `Type=notify` because etcd reports when it serves requests, which needs a quorum of members. Any change to the text,
 * even to a comment, changes the template's hash and so restarts all members.
 */
export function renderUnit(spec: MemberSpec, ordinal: number, options: UnitOptions): string {
  const { user, binary, service } = spec.hosts!;
  const place = hostPlace(spec, ordinal, options.trustRevision);
  const args = flags(spec, options.stage, place).map(quoted);
  const environment = [
    ...spec.extraEnv.map(({ name, value }) => [name, value] as const),
    ...Object.entries(options.annotations).map(([name, value]) => [variableOf(name), value] as const),
  ];
  return [
    "# Made by pulumi-etcd; what is changed here by hand is overwritten.",
    "[Unit]",
    `Description=etcd member ${place.name} of ${spec.name}`,
    "Documentation=https://etcd.io/docs",
    "Wants=network-online.target",
    "After=network-online.target",
    // etcd would start without its list, and refuse everybody.
    ...(revocationsOn(spec, options.stage) ? [`AssertFileNotEmpty=${place.crlFile}`] : []),
    "",
    "[Service]",
    "Type=notify",
    `User=${user}`,
    `Group=${user}`,
    ...environment.map(([name, value]) => `Environment=${quotedAlways(`${name}=${value}`)}`),
    `EnvironmentFile=${layoutOf(spec.hosts!).bootstrap}`,
    `ExecStart=${binary} \\`,
    ...args.map((arg, index) => `  ${arg}${index < args.length - 1 ? " \\" : ""}`),
    "Restart=on-failure",
    "RestartSec=5",
    "# A member waits for the others, or reads a large database: no restart helps it.",
    "TimeoutStartSec=infinity",
    "TimeoutStopSec=60",
    `LimitNOFILE=${OPEN_FILES}`,
    "# If memory is short, the kernel ends other processes first.",
    "OOMScoreAdjust=-900",
    "# A member that waits for the disk loses its leadership.",
    "IOSchedulingClass=best-effort",
    "IOSchedulingPriority=0",
    "# For journalctl: the name of the binary may contain its digest.",
    `SyslogIdentifier=${service}`,
    "NoNewPrivileges=true",
    "ProtectSystem=full",
    "",
    "[Install]",
    "WantedBy=multi-user.target",
    "",
  ].join("\n");
}

/** The values of a member's etcd flags, by name. */
export function hostFlags(
  spec: MemberSpec,
  ordinal: number,
  { stage, trustRevision }: Omit<UnitOptions, "annotations">,
): Record<string, string> {
  return flagsByName(flags(spec, stage, hostPlace(spec, ordinal, trustRevision)));
}

/** `pulumi-etcd/peer-stage` is `PULUMI_ETCD_PEER_STAGE`. */
function variableOf(annotation: string): string {
  return (
    VARIABLE_PREFIX +
    annotation
      .replace(/^pulumi-etcd\//, "")
      .replaceAll("-", "_")
      .toUpperCase()
  );
}

/** The template's annotations in an environment, which has lines of `NAME=value`. */
export function annotationsIn(environment: string[]): Record<string, string> {
  const own = environment.filter((line) => line.startsWith(VARIABLE_PREFIX));
  return Object.fromEntries(
    own.map((line) => {
      const [name = "", ...value] = line.slice(VARIABLE_PREFIX.length).split("=");
      return [`pulumi-etcd/${name.toLowerCase().replaceAll("_", "-")}`, value.join("=")];
    }),
  );
}

/** The environment in a unit file, as lines of `NAME=value`. */
export function environmentOf(unit: string): string[] {
  const lines = unit.match(/^Environment="(.*)"$/gm) ?? [];
  return lines.map((line) => line.slice("Environment=".length)).map(unquoted);
}

/** The values of etcd's flags in a unit file of this package, by name. */
export function flagsIn(unit: string): Record<string, string> {
  const args = [...unit.matchAll(/^ +("--.*"|--\S+)(?: \\)?$/gm)].map(([, arg]) => unquoted(arg!));
  return flagsByName(args.map((arg) => arg.replaceAll("$$", () => "$")));
}

/** Whether two unit files differ at most in their hash, which also covers the files of the other hosts. */
export function isSameUnit(a: string, b: string): boolean {
  const hash = /^Environment="PULUMI_ETCD_TEMPLATE_HASH=.*$/m;
  return a.replace(hash, "") === b.replace(hash, "");
}

/** Escapes an argument for ExecStart, in which systemd expands `%` and `$`. */
function quoted(arg: string): string {
  const escaped = arg.replaceAll("%", "%%").replaceAll("$", "$$$$");
  return /^[A-Za-z0-9_./:=,@%$+-]*$/.test(escaped) ? escaped : inQuotes(escaped);
}

/** One word of a setting in which systemd expands only `%`. */
export function quotedAlways(text: string): string {
  return inQuotes(text.replaceAll("%", "%%"));
}

/** A raw line break would end the setting, and make the rest of the value another one. */
function inQuotes(text: string): string {
  return `"${text.replace(/[\\"]/g, "\\$&").replaceAll("\n", "\\n").replaceAll("\r", "\\r")}"`;
}

function unquoted(word: string): string {
  const breaks: Record<string, string> = { n: "\n", r: "\r" };
  const text = word.startsWith('"') ? word.slice(1, -1) : word;
  return text.replace(/\\(.)/g, (_, next: string) => breaks[next] ?? next).replaceAll("%%", "%");
}
