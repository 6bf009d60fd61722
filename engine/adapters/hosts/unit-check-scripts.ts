import { posix } from "node:path";
import { type HostsSpec, METRICS_PORT, type RuleAndFix } from "../../../config";
import {
  DEFINES_PROCESS,
  dropInOf,
  filesOfUnit,
  flagsIn,
  layoutOf,
  ownDropIns,
  PUT,
  putFile,
  quote,
  rootFile,
  shellScript,
} from "../../../manifests";
import { ownership } from "./activation-scripts";
import { stampOf } from "./copied-binary";
import { isOwn } from "./scripts";

/*
 * Tries a unit file without starting etcd. systemd loads it under another name, and runs a script instead of etcd, with the
 * member's user and sandbox. All files of the trial are in /run, and are gone afterwards.
 */

/** The settings of drop-ins that limit what a process may do. Others could affect the running member, or other units. */
const SANDBOX = [
  "User|Group|SupplementaryGroups|WorkingDirectory|Root(Directory|Image)|TemporaryFileSystem|NoNewPrivileges",
  "(Protect|Private|Restrict|SystemCall|Limit|CPUScheduling|IOScheduling)[A-Za-z]*|Nice|UMask|AppArmorProfile",
  "(ReadWrite|ReadOnly|Inaccessible|Exec|NoExec|Bind|BindReadOnly)(Paths|Directories)|CapabilityBoundingSet|AmbientCapabilities",
].join("|");

/** systemd makes these directories writable. In the trial, it would also change their owner. */
const MANAGED = { State: "/var/lib", Logs: "/var/log", Cache: "/var/cache" };

export interface Trial {
  unit: string;
  /** The drop-in with the settings of an adopted unit, if the host does not have it yet. */
  adopted?: string | undefined;
  /** Whether the update has written the member's binary and certificates already. */
  isWritten: boolean;
}

/** Shell functions that add a test to the script of the trial. Each prints `KIND PATH` if it fails. */
const TESTS = [
  `quoted() { printf "'%s'" "$(printf %s "$1" | sed "s/'/'\\\\\\\\''/g")"; }`,
  `want() { printf '%s %s || echo %s %s\\n' "$1" "$(quoted "$2")" "$3" "$(quoted "\${4:-$2}")" >>"$room/tests"; }`,
  'existing() { path=$1; until [ -e "$path" ]; do path=$(dirname "$path"); done; echo "$path"; }',
  // What the update creates or hands over needs only a way there.
  'reachable() { want "test -x" "$(existing "$(dirname "$(readlink -m "$1")")")" "$2" "$1"; }',
];

const IN_SANDBOX = [
  'runs() { "$1" --version; } >/dev/null 2>&1',
  'enters() { [ -x "$1" ] && [ -w "$1" ]; }',
  'mounted_rw() { [ -e "$1" ] && ! findmnt -no OPTIONS -T "$1" 2>/dev/null | tail -n 1 | grep -qE "^ro(,|$)"; }',
];

function fileTests(hosts: HostsSpec, { unit, isWritten }: Trial): string[] {
  const { binary, dataDir, configDir } = hosts;
  const { read, logs } = filesOfUnit(unit);
  const [data, member] = [quote(dataDir), quote(`${dataDir}/member`)];
  const isComing = stampOf(binary) !== undefined && !isWritten;
  const readable = (path: string): string => {
    const test = `want "test -r" ${quote(path)} read`;
    if (!path.startsWith(`${layoutOf(hosts).tls}/`)) return test;
    const isFinal = `[ "$former" = ${quote(hosts.user)} ] && [ -e ${quote(path)} ]`;
    const missing = isWritten ? `elif [ ! -e ${quote(path)} ]; then ${test}; ` : "";
    return `if ${isFinal}; then ${test}; ${missing}else reachable ${quote(configDir)} read; fi`;
  };
  const writable = (path: string): string => {
    const [file, folder] = [quote(path), posix.dirname(path)];
    const inFolder = folder === dataDir ? ":" : `want enters ${quote(folder)} log ${file}`;
    return `if [ -e ${file} ]; then want "test -w" ${file} log; else ${inFolder}; fi`;
  };
  return [
    `${isComing ? `[ ! -e ${quote(binary)} ] || ` : ""}want runs ${quote(binary)} binary`,
    `if [ ! -d ${data} ]; then reachable ${data} data`,
    `elif moves; then reachable ${data} data; want mounted_rw ${data} data`,
    // Changing the owner does not follow links, because etcd's user could point them anywhere.
    `  find ${member}/. -type l -printf 'link %p\\n' 2>/dev/null | head -n 1 || true`,
    `else want enters ${data} data; [ ! -d ${member} ] || want enters ${member} data; fi`,
    ...read.map(readable),
    ...logs.map(writable),
  ];
}

/** etcd exits if it cannot listen. Hosts without `ip` or `ss` are not checked. */
function listenerTests({ service }: HostsSpec, unit: string): string[] {
  const urls = Object.entries(flagsIn(unit)).flatMap(([flag, value]) =>
    flag.startsWith("listen-") ? value.split(",") : [],
  );
  const places = new Set(
    urls.map((url) =>
      url
        .replace(/^.*:\/\//, "")
        .replace(/\[|\]/g, "")
        .replace(/:(?=\d+$)/, " "),
    ),
  );
  return [
    "listens() {",
    "  case $1 in 0.0.0.0 | ::) ;; *)",
    '    if command -v ip >/dev/null && ! grep -qs 1 /proc/sys/net/ipv[46]/ip_nonlocal_bind && ! ip route get "$1" 2>/dev/null | grep -q "^local "; then echo "address $1"; fi ;;',
    "  esac",
    `  ss -Hltnp "sport = :$2" 2>/dev/null | tr -d "[]" | while read -r _ _ _ at _ users; do`,
    `    case $1:\${at%:*} in 0.0.0.0:* | :::* | "$1:$1" | "$1:0.0.0.0" | "$1:*") ;; *) continue ;; esac`,
    "    holder=$(echo \"$users\" | sed -n 's/.*pid=\\([0-9]*\\).*/\\1/p')",
    `    if [ ! -e "/proc/\${holder:-none}/cgroup" ] || grep -qsE ${quote(`/${service}(-founding)?[.]service$`)} "/proc/$holder/cgroup"; then continue; fi`,
    // A roll call that has just ended has no cgroup any more.
    '    if ss -Hltnp "sport = :$2" 2>/dev/null | grep -q "pid=$holder,"; then echo "port $2"; fi',
    "  done",
    "}",
    ...[...places].map((place) => `listens ${place}`),
  ];
}

function underSystemd(hosts: HostsSpec, { unit, adopted }: Trial): string[] {
  const layout = layoutOf(hosts);
  const own = ownDropIns(hosts);
  const file = (name: string, content: string): string[] => putFile(rootFile(name, content));
  const managed = Object.entries(MANAGED).map(
    ([kind, root]) =>
      `-e '/^ *${kind}Directory=./{s|^[^=]*=|ReadWritePaths=-${root}/|;s|  *\\([^ ]\\)| -${root}/\\1|g;}'`,
  );
  return [
    'cd "$room"',
    // The trial must not wait for the network.
    ...file("unit", unit.replace(/^(Wants|After)=.*\n/gm, "")),
    ...file("paths", dropInOf(hosts, unit)),
    ...(adopted === undefined
      ? [`cat ${quote(layout.adopted)} >adopted 2>/dev/null || true`]
      : file("adopted", adopted)),
    'mkdir -p -m 0755 /run/systemd/system "$trial.d"',
    "{",
    '  echo "[Service]"',
    `  for each in paths adopted $({ ls ${layout.dropIns}/*.conf 2>/dev/null; shown DropInPaths | tr " " "\\n"; } | sort -u); do`,
    `    case $each in ${own.paths}) continue ;; esac`,
    `    if [ -e "$each" ] && { own || ! grep -qE ${quote(DEFINES_PROCESS)} "$each"; }; then`,
    `      tr -d '\\r' <"$each" | sed -e :a -e '/^[^#;].*\\\\$/{N;s/\\\\\\n/ /;ba;}' ${managed.join(" ")} | grep -E ${quote(`^ *(${SANDBOX}) *=`)} || true`,
    "    fi",
    "  done",
    '  printf "%s\\n" Type=oneshot Restart=no EnvironmentFile= TimeoutStartSec=30 SyslogIdentifier=pulumi-etcd-check "ReadWritePaths=$room" ExecStart= "ExecStart=/bin/sh $room/run"',
    '  { [ "$as" = "$user" ] && getent group "$user" >/dev/null; } || printf "%s\\n" "User=$as" Group=',
    '} >"$trial.d/trial.conf"',
    'chmod 0644 "$trial.d/trial.conf"; cp -p unit "$trial"',
    'name=$(basename "$trial")',
    'if ! systemctl start "$name" >/dev/null 2>&1; then',
    '  state=$(systemctl show "$name" --property=LoadState,ExecMainStatus)',
    '  systemctl reset-failed "$name" >/dev/null 2>&1 || true',
    "  case $state in",
    '    *LoadState=bad-setting* | *LoadState=error*) echo "unit $name" ;;',
    // A sandbox may keep out the shell, but not etcd. The statuses from 200 upward are systemd's own.
    "    *ExecMainStatus=203*) ;;",
    '    *ExecMainStatus=2[0-4][0-9]*) echo "sandbox $name" ;;',
    "  esac",
    "fi",
  ];
}

/** Prints the input for `readFaults`. */
export function unitCheckScript(hosts: HostsSpec, trial: Trial): string {
  return shellScript([
    ...PUT,
    ...TESTS,
    isOwn(layoutOf(hosts).unit),
    ...ownership(hosts),
    "room=$(mktemp -d /run/pulumi-etcd-check.XXXXXX)",
    'trial=/run/systemd/system/$(basename "$room" | tr . -).service',
    `trap 'rm -rf "$room" "$trial" "$trial.d"' EXIT`,
    // A user that the update creates has the rights of nobody.
    `user=${quote(hosts.user)} as=${quote(hosts.user)}`,
    'if ! id -u "$user" >/dev/null 2>&1; then as=65534; fi',
    `printf '%s\\n' ${IN_SANDBOX.map(quote).join(" ")} >"$room/tests"`,
    ...fileTests(hosts, trial),
    'echo ". $room/tests >$room/said; echo done >>$room/said" >"$room/run"',
    ': >"$room/said"; chown "$as" "$room/said"; chmod 0644 "$room/tests" "$room/run"; chmod 0711 "$room"',
    "if [ -d /run/systemd/system ]; then",
    ...listenerTests(hosts, trial.unit),
    ...underSystemd(hosts, trial),
    "fi",
    'grep -qx done "$room/said" || timeout 30 chroot --userspec="$as:$(id -g "$as" 2>/dev/null || echo 65534)" / /bin/sh "$room/run" || true',
    'grep -vx done "$room/said" || true',
  ]);
}

/** Why the unit would not run. Each rule continues a sentence about the member. */
export function readFaults({ user, service }: HostsSpec, output: string): RuleAndFix[] {
  const limits = `and that no drop-in hides it (\`systemctl cat ${service}\`)`;
  const access = (path: string): string =>
    `Make sure that it exists, that ${user} has access to it (\`namei -l ${quote(path)}\`), ${limits}`;
  const journal = (name: string): string =>
    `\`journalctl -u ${name}\` has the reason. Correct the program, or the drop-ins (\`systemctl cat ${service}\`)`;
  const texts: Record<string, (subject: string) => [rule: string, fix: string]> = {
    binary: (path) => [`could not run ${path} as ${user}`, `Install etcd there. ${access(path)}`],
    data: (path) => [`could not write to ${path} as ${user}`, access(path)],
    read: (path) => [`could not read ${path} as ${user}`, access(path)],
    log: (path) => [
      `could not write its log ${path} as ${user}`,
      `Run \`mkdir -p ${quote(posix.dirname(path))} && touch ${quote(path)} && chown ${user} ${quote(path)}\`, after creating that user if it is new. ${access(path)}`,
    ],
    link: (path) => [
      `could not pass its data to ${user}, because ${posix.normalize(path)} is a symbolic link`,
      "Set user to the owner of the data",
    ],
    address: (address) => [
      `could not listen on ${address}, which is no address of its host`,
      "Set listenAddress and clientListenAddresses to addresses of the host, or to 0.0.0.0",
    ],
    port: (port) => [
      `could not listen on port ${port}${Number(port) === METRICS_PORT ? " for metrics" : ""}, which another program uses`,
      `Find that program with \`ss -ltnp sport = :${port}\`, and give it another port or address`,
    ],
    unit: (name) => ["has a unit file that systemd rejects", journal(name)],
    sandbox: (name) => ["has a user or a sandbox that systemd cannot set up", journal(name)],
  };
  return [...new Set(output.split("\n"))].flatMap((line) => {
    const [, kind = "", subject = ""] = /^(\w+) (.*)$/.exec(line) ?? [];
    const [rule, fix] = texts[kind]?.(subject) ?? [];
    return rule && fix ? [{ rule, fix }] : [];
  });
}
