import { annotationsIn, quote, shellScript } from "../../../../manifests";
import { flagsOfProcess } from "../../../adoption";
import type { RunningEtcd } from "../../../ports";
import { SECTION, sectionsOf } from "../scripts";

const DROP_IN = "drop-in ";

/**
 * A member without a quorum never reports that it has started, so systemd keeps restarting it. The script waits this
 * long for the pause between two starts to end.
 */
const RESTART_PAUSE_SECONDS = 15;

export function section(name: string, command: string): string[] {
  return [`echo ${quote(SECTION + name)}`, `{ ${command}; } 2>/dev/null || true`];
}

/** A shell function. A process with a different root directory is in a container. */
const IS_ETCD =
  'is_etcd() { case $(readlink "/proc/$1/exe" 2>/dev/null) in */etcdctl* | */etcdutl*) false ;; *) readlink "/proc/$1/exe" 2>/dev/null | grep -q "/etcd[^/]*$" && [ "/proc/$1/root" -ef / ] ;; esac; }';

/** Prints the input for `readRunning`. `asksProgram`: whether to run etcd for its version and its flags, which is slow. */
export function runningScript(service: string, asksProgram = false): string {
  const unit = quote(`${service}.service`);
  return shellScript([
    IS_ETCD,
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
    '  if is_etcd "$each"; then pid=$each; found=yes; break; fi',
    "done",
    // The binary may belong to etcd's user, so it gets no more rights than it has.
    'etcd() { [ "$found" = yes ] && timeout 10 env -i "$(command -v chroot)" --userspec="$(stat -c %u:%g "/proc/$pid")" / /proc/self/fd/7 "$1" 7<"/proc/$pid/exe"; }',
    ...section("pid", 'echo "$main"'),
    // Values may have several lines.
    ...section("command", 'base64 <"/proc/$pid/cmdline"'),
    ...section("environment", 'base64 <"/proc/$pid/environ"'),
    ...section("program", 'readlink "/proc/$pid/exe"'),
    ...section(
      "link",
      'link=$(tr "\\0" "\\n" <"/proc/$pid/cmdline" | head -n 1); [ "$link" -ef "/proc/$pid/exe" ] && echo "$link"',
    ),
    ...(asksProgram
      ? [
          ...section("version", "etcd --version"),
          ...section("flags", "etcd --help 2>&1 | sed -n 's/^ *--\\([a-z0-9-]*\\).*/\\1/p'"),
        ]
      : []),
    ...section("user", 'stat -c %U "/proc/$pid"'),
    ...section("group", 'stat -c %G "/proc/$pid"'),
    ...section("folder", 'readlink "/proc/$pid/cwd"'),
    ...section("now", "date +%s"),
    ...section(
      "age",
      'echo $(($(cut -d. -f1 /proc/uptime) - $(sed "s/.*) //" "/proc/$pid/stat" 2>/dev/null | cut -d" " -f20 | grep . || echo 0) / $(getconf CLK_TCK || echo 100)))',
    ),
    ...section("cpus", "nproc"),
    ...section("files", 'sed -n "s/^Max open files  *[^ ]*  *\\([0-9]*\\).*/\\1/p" "/proc/$pid/limits"'),
    ...section("path", 'echo "$path"'),
    ...section("unit", 'grep "" "$path"'),
    // The reload during an adoption also brings in the drop-ins that systemd has not read yet.
    `for each in $(ask DropInPaths) $(ls /etc/systemd/system/${unit}.d/*.conf 2>/dev/null); do echo "${SECTION}${DROP_IN}$each"; grep -s "" "$each" || true; done`,
  ]);
}

/** Prints the names of the services that run etcd. */
export function etcdServicesScript(): string {
  return shellScript([
    IS_ETCD,
    "for pid in $(grep -ls ^etcd /proc/[0-9]*/comm | cut -d/ -f3); do",
    `  if is_etcd "$pid"; then sed -n 's|.*/\\([^/]*\\)[.]service$|\\1|p' "/proc/$pid/cgroup" 2>/dev/null || true; fi`,
    "done | sort -u",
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

function wordsIn(base64 = ""): string[] {
  return Buffer.from(base64, "base64").toString().split("\0").slice(0, -1);
}

/** Undefined if etcd is not running, or if this program started it. Does not include the flags from a config file. */
export function readRunning(output: string): RunningEtcd | undefined {
  const sections = sectionsOf(output);
  const line = (name: string): string => sections[name]?.trim() ?? "";
  const environment = wordsIn(sections.environment);
  if (!isEtcd(programIn(sections)) || Object.keys(annotationsIn(environment)).length > 0) return undefined;
  const variables = environment.flatMap((each) => (each.includes("=") ? [/^(.*?)=(.*)$/s.exec(each)!.slice(1)] : []));
  const dropIns = Object.entries(sections).filter(([name]) => name.startsWith(DROP_IN));
  const program = {
    version: /^etcd Version: (\S+)/.exec(line("version"))?.[1],
    listedFlags: line("flags").split("\n"),
    folder: line("folder"),
  };
  const now = Number(line("now")) * 1000;
  return {
    ...program,
    ...flagsOfProcess(program, wordsIn(sections.command).slice(1), Object.fromEntries(variables)),
    pid: line("pid"),
    program: line("link").startsWith("/") ? line("link") : programIn(sections),
    user: line("user"),
    group: line("group"),
    now,
    startedAt: now - Number(line("age")) * 1000,
    cpus: line("cpus"),
    openFiles: Number(line("files")),
    unitPath: line("path"),
    unit: sections.unit ?? "",
    dropIns: Object.fromEntries(dropIns.map(([name, text]) => [name.slice(DROP_IN.length), text])),
  };
}
