import { posix } from "node:path";
import type { HostsSpec } from "../../../config";
import {
  backupUnits,
  foldersOf,
  foundingService,
  type HostFile,
  type HostFolder,
  layoutOf,
  leafFiles,
  leafFolder,
  makeFolder,
  makeUser,
  ownDropIns,
  PUT,
  putFile,
  quote,
  shellScript,
  trialService,
} from "../../../manifests";
import type { SecretMaterial } from "../../ports";
import { putTogether } from "./atomic-write";

/** Begins a section in a script's output. */
export const SECTION = "pulumi-etcd-section ";

/**
 * Placeholder for the template hash of whatever runs under a unit file that somebody else wrote, even if nothing is
 * running.
 */
export const ANY_FOREIGN = "foreign";

/** Shell function that prints the environment of a running service; nothing if it does not run. */
export const RUNNING = [
  "running() {",
  '  pid=$(systemctl show "$1" --property=MainPID | sed -n "s/^MainPID=//p")',
  "  case $pid in '' | 0) ;; *)",
  '    tr "\\0" "\\n" <"/proc/$pid/environ" 2>/dev/null ;; esac',
  "}",
];

/** Shell function that prints the modification time of a running service's program, even if it has been deleted. */
export const PROGRAM = [
  "program() {",
  '  pid=$(systemctl show "$1" --property=MainPID | sed -n "s/^MainPID=//p")',
  '  stat -L -c %Y "/proc/$pid/exe" 2>/dev/null || true',
  "}",
];

/** Prints the state of a host, read at one moment. */
export function inspectScript(hosts: HostsSpec): string {
  const {
    bootstrap,
    formerFiles,
    installed,
    kept,
    log,
    nextUnit,
    notes,
    previous,
    record,
    replaced,
    staging,
    state,
    tls,
    unadopted,
    unit,
  } = layoutOf(hosts);
  const service = quote(`${hosts.service}.service`);
  const show = (name: string, path: string) => [`section ${name}`, `cat ${quote(path)} 2>/dev/null || true`];
  const lastLines = `journalctl --quiet --lines=60 --output=cat _SYSTEMD_UNIT=${service} 2>/dev/null || true`;
  return shellScript([
    `section() { echo "${SECTION}$1"; }`,
    ...RUNNING,
    ...PROGRAM,
    "section service",
    `systemctl show ${service} --property=ActiveState,SubState,Result,ExecMainStatus,MainPID,NRestarts,Job,LoadState,FragmentPath`,
    "section process",
    `running ${service} | grep "^PULUMI_ETCD_" || true`,
    "section binary",
    `stat -c %Y ${quote(hosts.binary)} 2>/dev/null || true`,
    "section program",
    `program ${service}`,
    // An installer may omit the trailing newline.
    "section unit",
    `grep -s "" ${quote(unit)} || true`,
    "section marks",
    `ls ${quote(installed)} ${quote(replaced)} 2>/dev/null || true`,
    "section previous",
    `if [ -d ${quote(previous)} ] && ! cmp -s ${quote(`${previous}/0`)} ${quote(unit)}; then echo kept; fi`,
    "section unadopted",
    `ls -d ${quote(unadopted)} 2>/dev/null || true`,
    "section mounts",
    `member=$(readlink -m ${quote(hosts.dataDir)})/member`,
    `cut -d" " -f5 /proc/self/mountinfo | while read -r path; do case $path in "$member" | "$member"/*) echo "$path" ;; esac; done`,
    ...show("next", nextUnit),
    ...show("record", record),
    ...show("notes", notes),
    ...show("former", formerFiles),
    ...scheduleLines(hosts),
    "section copies",
    `ls ${quote(staging)} 2>/dev/null || true`,
    ...show("leaf", `${tls}/server/tls.crt`),
    // Users write these two files by hand, possibly without a trailing newline.
    "section bootstrap",
    `grep -s "" ${quote(bootstrap)} || true`,
    "section kept",
    `grep -s "" ${quote(kept)} || true`,
    "section lease",
    `ls ${quote(`${state}/lease.json`)} 2>/dev/null || true`,
    "section head",
    // An unreadable directory may contain data.
    `if logs=$(LC_ALL=C ls ${quote(log)} 2>&1); then`,
    '  last=$(echo "$logs" | grep "[.]wal$" | tail -n 1)',
    `  if [ "$last" != "" ]; then echo; od -An -v -tx1 -N 96 ${quote(log)}/"$last" 2>/dev/null || true; fi`,
    'else case $logs in *"No such file"*) ;; *) echo ;; esac; fi',
    "section files",
    `find ${quote(tls)} -type f 2>/dev/null || true`,
    "section data",
    // A new file system has `lost+found`. The other names are directories that updates have set aside.
    `ls -A ${quote(hosts.dataDir)} 2>/dev/null | grep -vxE "lost[+]found|member[.](left[.].*|without-log[.].*|restore)" | head -n 4 || true`,
    "section free",
    // The number of blocks available to non-root users, and the block size.
    `stat -f -c "%a %S" ${quote(hosts.dataDir)} 2>/dev/null || true`,
    "section log",
    // Omits systemd's own lines about the service.
    ...afterFailure(service, lastLines),
    "section foreignFiles",
    // This program creates its state directory before it writes any certificate.
    `if [ ! -e ${quote(state)} ]; then find ${quote(tls)} ! -type d 2>/dev/null | head -n 4; fi`,
    "section private",
    `[ -e ${quote(state)} ] || find ${quote(hosts.configDir)} -maxdepth 0 ! -empty ! -perm -o=x 2>/dev/null || true`,
  ]);
}

/** Runs a command only if systemd has restarted the service after a failure, or is about to. */
function afterFailure(service: string, command: string): string[] {
  return [
    `case $(systemctl show ${service} --property=ActiveState,Result,NRestarts) in`,
    "  *ActiveState=active*) ;;",
    `  *NRestarts=[1-9]*) ${command} ;;`,
    "  *Result=success*) ;;",
    `  *) ${command} ;;`,
    "esac",
  ];
}

/**
 * Prints the end of a failed member's log file, unless its last process has not written to it. The member's user owns
 * the file, so root follows no link, and prints only lines in etcd's format.
 */
export function logFileScript(hosts: HostsSpec, file: string): string {
  const service = quote(`${hosts.service}.service`);
  const lastLines = `find ${quote(file)} -maxdepth 0 -type f -newermt "$started" -exec tail -n 60 {} + 2>/dev/null`;
  return shellScript([
    `started=$(TZ=UTC systemctl show ${service} --property=ExecMainStartTimestamp | sed -n "s/^ExecMainStartTimestamp=//p")`,
    ...afterFailure(service, `${lastLines} | grep -a '^{"level"' || true`),
  ]);
}

function scheduleLines(hosts: HostsSpec): string[] {
  const { service, timer, paths } = backupUnits(hosts);
  return [
    "section schedule",
    `cat ${paths.map(quote).join(" ")} 2>/dev/null || true`,
    `if [ -e ${quote(paths[2])} ]; then`,
    "  section timer",
    `  systemctl show ${quote(timer)} --property=ActiveState`,
    `  if systemctl --quiet is-failed ${quote(service)}; then`,
    "    section failure",
    `    journalctl --quiet --lines=1 --output=cat _SYSTEMD_UNIT=${quote(service)} 2>/dev/null || true`,
    "  fi",
    "fi",
  ];
}

/** The sections of a script's output, by name. */
export function sectionsOf(output: string): Record<string, string> {
  const parts = output.split(new RegExp(`^${SECTION}`, "m")).slice(1);
  return Object.fromEntries(
    parts.map((part) => [part.slice(0, part.indexOf("\n")), part.slice(part.indexOf("\n") + 1)]),
  );
}

/**
 * Prints the host's time in seconds since 1970, and one line for each missing prerequisite. An adoption checks for a
 * missing etcd binary separately.
 */
export function lacksScript(hosts: HostsSpec, uploads: boolean, adopts = false): string {
  const isForeign = adopts ? `[ ! -e ${quote(layoutOf(hosts).nextUnit)} ] || ` : "";
  return shellScript([
    "date +%s",
    '[ "$(id -u)" = 0 ] || echo "commands do not run as root"',
    "for program in systemctl flock sha256sum useradd mktemp; do",
    '  command -v "$program" >/dev/null 2>&1 || echo "the program $program is missing"',
    "done",
    ...(uploads
      ? []
      : [
          `${isForeign}[ -x ${quote(hosts.binary)} ] || echo ${quote(`etcd is not at ${hosts.binary}: install it, or set binary.file`)}`,
        ]),
  ]);
}

/** Creates the user and the directories, then writes each file atomically. */
export function writeScript(hosts: HostsSpec, files: HostFile[]): string {
  return shellScript([...beforeWriting(hosts), ...files.flatMap(putFile)]);
}

export function writeLeafScript(hosts: HostsSpec, name: string, leaf: SecretMaterial): string {
  const folder = leafFolder(hosts, name);
  return shellScript([
    ...beforeWriting(hosts),
    ...makeFolder(folder),
    ...putTogether(folder.path, leafFiles(hosts, name, leaf)),
  ]);
}

function beforeWriting(hosts: HostsSpec): string[] {
  // An existing user may have a group of another name.
  const makeGroup = `getent group ${quote(hosts.user)} >/dev/null || groupadd --system ${quote(hosts.user)}`;
  return [...PUT, ...makeUser(hosts), makeGroup, ...foldersOf(hosts).flatMap((folder) => ensureFolder(hosts, folder))];
}

/**
 * Leaves directories alone that somebody else may have created: a member that is not adopted yet may be running on the
 * data as another user, and the config directory may contain other files.
 */
function ensureFolder({ dataDir, configDir }: HostsSpec, folder: HostFolder): string[] {
  const path = quote(folder.path);
  if (folder.path === dataDir) return [`if [ ! -d ${path} ]; then`, makeParents(dataDir), ...makeFolder(folder), "fi"];
  if (folder.path !== configDir) return makeFolder(folder);
  return [
    `case $(stat -c %a ${path} 2>/dev/null) in *[1357]) ;; *)`,
    makeParents(configDir),
    ...makeFolder(folder),
    ";; esac",
  ];
}

/** With the script's umask, etcd's user could not enter them. */
function makeParents(path: string): string {
  return `(umask 022; mkdir -p ${quote(posix.dirname(path))})`;
}

/** Shell function that tests whether this program wrote the unit file. */
export const isOwn = (unit: string) => `own() { grep -qs '^Environment="PULUMI_ETCD_TEMPLATE_HASH=' ${unit}; }`;

/** A command that prints the first entries of the data directory that are neither etcd's nor this program's. */
export function otherData({ dataDir }: Pick<HostsSpec, "dataDir">): string {
  return `ls -A ${quote(dataDir)} 2>/dev/null | grep -vxE "lost[+]found|pulumi-etcd[.]json|member([.].*)?" | head -n 4 || true`;
}

/** Prints the files in a directory, each as a section. */
export function readFolderScript(path: string): string {
  return shellScript([
    `for file in ${quote(path)}/*; do`,
    '  if [ -f "$file" ]; then',
    `    echo "${SECTION}$(basename "$file")"`,
    '    cat "$file"',
    "  fi",
    "done",
  ]);
}

/** Deletes all files in a directory except those in `keep`. */
export function pruneScript(folder: string, keep: string[]): string {
  const names = keep.map((name) => `! -name ${quote(name)}`).join(" ");
  return shellScript([`find ${quote(folder)} -type f ${names} -delete`]);
}

export function removeScript(paths: string[]): string {
  return shellScript([`rm -rf ${paths.map(quote).join(" ")}`]);
}

export function removeUnit(name: string): string[] {
  return [
    `  systemctl disable ${quote(name)} >/dev/null 2>&1 || true`,
    `  systemctl stop ${quote(name)} >/dev/null 2>&1 || true`,
    `  rm -f ${quote(`/etc/systemd/system/${name}`)}`,
  ];
}

export function removeSchedule(hosts: HostsSpec): string[] {
  const { service, timer, paths } = backupUnits(hosts);
  return [
    `if [ -e ${quote(paths[0])} ]; then`,
    ...[timer, service].flatMap(removeUnit),
    `  rm -f ${quote(paths[0])}`,
    "fi",
  ];
}

/** A service that somebody else set up keeps running if it has not been adopted yet. */
export function removeServices(hosts: HostsSpec): string[] {
  const service = `${hosts.service}.service`;
  const { dropIns, previous, unadopted } = layoutOf(hosts);
  return [
    ...RUNNING,
    isOwn(layoutOf(hosts).unit),
    `if own || running ${quote(service)} | grep -q "^PULUMI_ETCD_"; then`,
    ...removeUnit(foundingService(hosts)),
    ...removeUnit(service),
    `  rm -rf ${ownDropIns(hosts).paths} ${quote(previous)} ${quote(unadopted)}`,
    `  rmdir ${dropIns} 2>/dev/null || true`,
    "fi",
    "systemctl daemon-reload",
  ];
}

/** Stops the member permanently and removes its files, but not its data. */
export function uninstallScript(hosts: HostsSpec): string {
  return shellScript(uninstallLines(hosts));
}

export function restartMarksScript(hosts: HostsSpec): string {
  return shellScript([`ls -d ${quote(layoutOf(hosts).restarted)}* 2>/dev/null || true`]);
}

export function uninstallLines(hosts: HostsSpec): string[] {
  const { state, tls } = layoutOf(hosts);
  return [
    ...removeSchedule(hosts),
    ...removeUnit(trialService(hosts)),
    ...removeServices(hosts),
    `rm -rf ${quote(state)} ${quote(tls)}`,
  ];
}

/** Removes the member's service. Sets aside a database without a WAL, because etcd would mix it into a new cluster. */
export function retireScript(hosts: HostsSpec): string {
  const member = quote(`${hosts.dataDir}/member`);
  return shellScript([
    ...removeServices(hosts),
    `if [ -d ${member} ] && ! ls ${quote(layoutOf(hosts).log)}/*.wal >/dev/null 2>&1; then`,
    `  mv ${member} "$(mktemp -d ${member}.without-log.XXXXXX)"`,
    "fi",
  ]);
}

/** Writes a file if the digest of the old one is still `expected` (`none`: no file). Prints `written` or `conflict`. */
export function exchangeScript(folder: string, file: HostFile, expected: string): string {
  const path = quote(file.path);
  return shellScript([
    ...PUT,
    // Only the first write creates the directory. A later one must not bring it back after a destroy.
    ...(expected === "none"
      ? [makeParents(folder), `mkdir -p -m 0755 ${quote(folder)}`]
      : [`if [ ! -e ${path} ]; then echo conflict; return 0; fi`]),
    `exec 9>${quote(`${folder}/lock`)}`,
    "flock 9",
    "now=none",
    `if [ -e ${path} ]; then now=$(sha256sum <${path} | cut -c1-64); fi`,
    `if [ "$now" != ${quote(expected)} ]; then echo conflict; return 0; fi`,
    ...putFile(file),
    "echo written",
  ]);
}
