import { posix } from "node:path";
import { annotationsIn, quote, shellScript } from "../../../../manifests";
import { SECTION, sectionsOf } from "../scripts";

/** An etcd that runs as a systemd service, and was set up by hand, by an installer or by a package. */
export interface RunningEtcd {
  /** The PID of the service's main process, which may be a shell that started etcd. */
  pid: string;
  program: string;
  /** Absent if the program does not print it. */
  version?: string | undefined;
  user: string;
  /** Its working directory. */
  folder: string;
  /** The host's time, in milliseconds since 1970. */
  now: number;
  cpus: string;
  /** Its flags by name, including those set through its environment or config file. Paths are absolute. */
  flags: Record<string, string>;
  /** Its other environment variables. */
  variables: Record<string, string>;
  /** The path of its unit file. */
  unitPath: string;
  /** The content of its unit file. */
  unit: string;
  /** The content of the drop-ins, by path. systemd applies them to every unit file with this name. */
  dropIns: Record<string, string>;
}

const DROP_IN = "drop-in ";

/**
 * A member without a quorum never reports that it has started, so systemd keeps restarting it. The script waits this
 * long for the pause between two starts to end.
 */
const RESTART_PAUSE_SECONDS = 15;

/** Prints the input for `readRunning`. */
export function runningScript(service: string): string {
  const unit = quote(`${service}.service`);
  const section = (name: string, command: string): string[] => [
    `echo "${SECTION}${name}"`,
    `${command} 2>/dev/null || true`,
  ];
  return shellScript([
    `ask() { systemctl show ${unit} --property="$1" | sed -n "s/^$1=//p"; }`,
    "path=$(ask FragmentPath)",
    // A member of ours that keeps failing must not slow down the update that repairs it.
    'if ! grep -qs PULUMI_ETCD_TEMPLATE_HASH "$path"; then',
    `  for _ in $(seq ${RESTART_PAUSE_SECONDS}); do [ "$(ask SubState)" = auto-restart ] || break; sleep 1; done`,
    "fi",
    "main=$(ask MainPID)",
    'children() { for each; do cat "/proc/$each"/task/*/children 2>/dev/null || true; done; }',
    "pid=$main found=",
    "for each in $main $(children $main) $(children $(children $main)); do",
    // A process with a different root directory is in a container.
    '  case $(readlink "/proc/$each/exe" 2>/dev/null) in */etcd*) if [ "/proc/$each/root" -ef / ]; then pid=$each; found=yes; break; fi ;; esac',
    "done",
    ...section("pid", 'echo "$main"'),
    ...section("command", `tr "\\0" "\\n" <"/proc/$pid/cmdline"`),
    ...section("environment", `tr "\\0" "\\n" <"/proc/$pid/environ"`),
    ...section("program", 'readlink "/proc/$pid/exe"'),
    ...section("version", '[ "$found" = yes ] && env -i "/proc/$pid/exe" --version'),
    ...section("user", 'stat -c %U "/proc/$pid"'),
    ...section("folder", 'readlink "/proc/$pid/cwd"'),
    ...section("now", "date +%s"),
    ...section("cpus", "nproc"),
    ...section("path", 'echo "$path"'),
    ...section("unit", 'grep "" "$path"'),
    `for each in $(ask DropInPaths); do echo "${SECTION}${DROP_IN}$each"; grep -s "" "$each" || true; done`,
  ]);
}

/** The program that a service runs if it is not etcd, such as a container runtime. */
export function otherProgram(output: string): string | undefined {
  const program = programIn(sectionsOf(output));
  return program === "" || isEtcd(program) ? undefined : program;
}

function programIn({ program = "" }: Record<string, string>): string {
  return program.trim().replace(/ \(deleted\)$/, "");
}

function isEtcd(program: string): boolean {
  return /\/etcd[^/]*$/.test(program);
}

/** Undefined if etcd is not running, or if this program started it. Does not include the flags from a config file. */
export function readRunning(output: string): RunningEtcd | undefined {
  const sections = sectionsOf(output);
  const { command = "", environment = "", version = "", unit = "" } = sections;
  const line = (name: string): string => sections[name]?.trim() ?? "";
  const lines = environment.split("\n");
  const program = programIn(sections);
  if (!isEtcd(program) || Object.keys(annotationsIn(lines)).length > 0) return undefined;
  const variables = Object.fromEntries(
    lines.flatMap((each) =>
      each.includes("=") ? [[each.slice(0, each.indexOf("=")), each.replace(/^.*?=/, "")]] : [],
    ),
  );
  const flags = { ...flagsInEnvironment(variables), ...flagsInCommand(command.split("\n").slice(1, -1)) };
  const dropIns = Object.entries(sections).filter(([name]) => name.startsWith(DROP_IN));
  return {
    pid: line("pid"),
    program,
    version: /^etcd Version: (\S+)/.exec(version)?.[1],
    user: line("user"),
    folder: line("folder"),
    now: Number(line("now")) * 1000,
    cpus: line("cpus"),
    flags: normalized(flags, line("folder")),
    variables: Object.fromEntries(Object.entries(variables).filter(([name]) => !name.startsWith("ETCD_"))),
    unitPath: line("path"),
    unit,
    dropIns: Object.fromEntries(dropIns.map(([name, text]) => [name.slice(DROP_IN.length), text])),
  };
}

/** Drops empty values, which etcd treats as unset, and makes paths absolute. */
export function normalized(flags: Record<string, string>, folder: string): Record<string, string> {
  const set = Object.entries(flags).filter(([, value]) => value !== "");
  const all = { "data-dir": `${flags.name || "default"}.etcd`, ...Object.fromEntries(set) };
  return Object.fromEntries(
    Object.entries(all).map(([name, value]) => [
      name,
      /-(dir|file)$/.test(name) ? posix.resolve("/", folder, value) : value,
    ]),
  );
}

/** Parses flags like Go's `flag` package: `--name=value`, `--name value`, or `--name` for `true`. */
function flagsInCommand(args: string[]): Record<string, string> {
  const flags: Record<string, string> = {};
  for (let i = 0; i < args.length; i++) {
    const [, name, , value] = /^--?([^=]+)(=(.*))?$/s.exec(args[i]!) ?? [];
    if (name === undefined) continue;
    const next = args[i + 1];
    const isApart = value === undefined && next !== undefined && !/^-\D/.test(next);
    flags[name] = isApart ? next : (value ?? "true");
    if (isApart) i += 1;
  }
  return flags;
}

/** etcd reads `ETCD_DATA_DIR` as `--data-dir`. Container images also set variables that are not flags. */
function flagsInEnvironment(variables: Record<string, string>): Record<string, string> {
  const own = Object.entries(variables).filter(([name]) => /^ETCD_(?!UNSUPPORTED_ARCH$|VERSION$)/.test(name));
  return Object.fromEntries(own.map(([name, value]) => [name.slice(5).toLowerCase().replaceAll("_", "-"), value]));
}
