import type { HostsSpec } from "../../../config";
import {
  backupUnits,
  DATABASE,
  databaseSnapshotLines,
  type HostFile,
  layoutOf,
  PUT,
  putFile,
  quote,
  shellScript,
  type Tool,
  type TrialPlace,
  toolPath,
  trialMember,
  trialService,
} from "../../../manifests";
import type { HostTrial } from "../../ports";
import { removeSchedule, removeServices, removeUnit, SECTION, uninstallLines } from "./scripts";

/** A script keeps running when its update is killed, so the next script waits for it. */
function lockData({ dataDir }: HostsSpec): string[] {
  return [`if [ -d ${quote(dataDir)} ]; then exec 8<${quote(dataDir)}; flock 8; fi`];
}

function setAside({ dataDir }: HostsSpec): string {
  const member = quote(`${dataDir}/member`);
  return `if [ -d ${member} ]; then mv -T ${member} "$(mktemp -d ${member}.left.XXXXXX)"; fi`;
}

/**
 * Removes the member's service and its data. The data is moved before it is deleted, so that partial data is never
 * mistaken for complete data.
 */
export function wipeScript(hosts: HostsSpec, keeps: boolean): string {
  const { staging, kept } = layoutOf(hosts);
  const [member, toDelete] = [quote(`${hosts.dataDir}/member`), quote(`${staging}/.deleted`)];
  const deletion = [
    `rm -rf ${toDelete}`,
    `if [ -d ${member} ]; then mkdir -p ${quote(staging)}; mv ${member} ${toDelete}; rm -rf ${toDelete}; fi`,
    `rmdir ${quote(staging)} 2>/dev/null || true`,
  ];
  return shellScript([
    ...lockData(hosts),
    ...removeServices(hosts),
    ...(keeps ? [setAside(hosts)] : deletion),
    `rm -f ${quote(kept)}`,
  ]);
}

export function releaseScript(hosts: HostsSpec): string {
  return shellScript([...uninstallLines(hosts), setAside(hosts)]);
}

/** Prints the paths of the missing tools. */
export function toolsScript(hosts: HostsSpec, tools: Tool[]): string {
  return shellScript(tools.map((tool) => quote(toolPath(hosts, tool))).map((path) => `[ -x ${path} ] || echo ${path}`));
}

export function listScript(directory: string): string {
  return shellScript([`ls ${quote(directory)} 2>/dev/null | grep "[.]db$" || true`]);
}

/** Installs and starts the timer, or removes it if there are no files. */
export function scheduleScript(hosts: HostsSpec, files: HostFile[]): string {
  if (files.length === 0) return shellScript([...removeSchedule(hosts), "systemctl daemon-reload"]);
  const timer = quote(backupUnits(hosts).timer);
  return shellScript([
    ...PUT,
    ...files.flatMap(putFile),
    "systemctl daemon-reload",
    `systemctl enable ${timer} >/dev/null 2>&1`,
    `systemctl restart ${timer}`,
  ]);
}

/** A shell function that runs etcdutl. If etcdutl fails, the script prints the `code` and `reason` sections and exits. */
function etcdutl(hosts: HostsSpec): string[] {
  return [
    "etcdutl() {",
    `  said=$(GOTRACEBACK=none ${quote(toolPath(hosts, "etcdutl"))} "$@" 2>&1) && return 0`,
    `  printf '${SECTION}code\\n%s\\n${SECTION}reason\\n' "$?"`,
    '  echo "$said" | grep -E "^(Error|panic|fatal error): " || echo "$said" | tail -n 1',
    "  exit 0",
    "}",
  ];
}

/** Only a snapshot ends with a checksum. */
function sourceOf(hosts: HostsSpec, from: HostTrial["from"]): string[] {
  if (from && "snapshot" in from) return [from.snapshot];
  return [`${from ? `${layoutOf(hosts).staging}/${from.copy}` : hosts.dataDir}/${DATABASE}`, "--skip-hash-check"];
}

function restoration(source: string[], into: string, flags: string[]): string {
  return ["etcdutl", "snapshot", "restore", ...source, `--data-dir=${into}`, ...flags].map(quote).join(" ");
}

export function trialScript(hosts: HostsSpec, from: HostTrial["from"], place: TrialPlace, files: HostFile[]): string {
  const staging = quote(layoutOf(hosts).staging);
  return shellScript([
    ...PUT,
    ...etcdutl(hosts),
    ...lockData(hosts),
    `rm -rf ${quote(place.dataDir)}; mkdir -p ${staging}`,
    restoration(sourceOf(hosts, from), place.dataDir, trialMember(place)),
    `etcdutl snapshot status ${quote(`${place.dataDir}/${DATABASE}`)}`,
    `chown -R ${quote(`${hosts.user}:${hosts.user}`)} ${staging}`,
    ...files.flatMap(putFile),
    "systemctl daemon-reload",
    `systemctl restart ${quote(trialService(hosts))} 8<&-`,
  ]);
}

export function readerScript(hosts: HostsSpec, unit: HostFile): string {
  return shellScript([
    ...PUT,
    ...lockData(hosts),
    ...putFile(unit),
    "systemctl daemon-reload",
    `systemctl restart ${quote(trialService(hosts))} 8<&-`,
  ]);
}

export function saveDataScript(hosts: HostsSpec, directory: string, name: string): string {
  return shellScript([...lockData(hosts), ...databaseSnapshotLines(hosts, directory, name)]);
}

/** Prints nothing while the test restore's etcd is running. Otherwise prints the `code` and `reason` sections. */
export function trialExitScript(hosts: HostsSpec): string {
  const service = quote(trialService(hosts));
  return shellScript([
    `state=$(systemctl show ${service} --property=ActiveState,ExecMainCode,ExecMainStatus)`,
    "case $state in *ActiveState=activ*) return 0 ;; esac",
    `echo "${SECTION}code"`,
    // An ExecMainCode above 1 means that a signal killed the process.
    'case $state in *ExecMainCode=[2-9]*) echo 128 ;; *) echo "$state" | sed -n "s/^ExecMainStatus=//p" ;; esac',
    `echo "${SECTION}reason"`,
    `journalctl --quiet --lines=60 --output=cat _SYSTEMD_UNIT=${service} 2>/dev/null || true`,
  ]);
}

export function endTrialScript(hosts: HostsSpec, copies: string[]): string {
  const { staging, state } = layoutOf(hosts);
  const service = trialService(hosts);
  return shellScript([
    ...lockData(hosts),
    `if [ -e ${quote(`/etc/systemd/system/${service}`)} ]; then`,
    ...removeUnit(service),
    "  systemctl daemon-reload",
    `  systemctl reset-failed ${quote(service)} >/dev/null 2>&1 || true`,
    "fi",
    `rm -rf ${[`${state}/trial-ca.crt`, ...copies.map((copy) => `${staging}/${copy}`)].map(quote).join(" ")}`,
    `rmdir ${quote(staging)} 2>/dev/null || true`,
  ]);
}

/** The data appears atomically, and only if the member has none. */
export function writeDataScript(hosts: HostsSpec, copy: string, flags: string[]): string {
  const written = `${layoutOf(hosts).staging}/.written`;
  return shellScript([
    ...etcdutl(hosts),
    ...lockData(hosts),
    `rm -rf ${quote(written)}`,
    restoration(sourceOf(hosts, { copy }), written, flags),
    `chown -R ${quote(`${hosts.user}:${hosts.user}`)} ${quote(written)}`,
    `mv -T ${quote(`${written}/member`)} ${quote(`${hosts.dataDir}/member`)}`,
    `rm -rf ${quote(written)}`,
    `sync ${quote(hosts.dataDir)}`,
  ]);
}
