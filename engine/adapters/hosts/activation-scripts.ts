import type { HostsSpec } from "../../../config";
import {
  DEFINES_PROCESS,
  dropInOf,
  layoutOf,
  leafFolder,
  makeUser,
  ownDropIns,
  PUT,
  putFile,
  quote,
  rootFile,
  shellScript,
} from "../../../manifests";
import { stampOf } from "./copied-binary";
import { ANY_FOREIGN, isOwn, otherData, PROGRAM, RUNNING } from "./scripts";

/* Moves a member to its next unit file, and back. */

/**
 * Sets `pid` and `former`, the user that the member has run as, and defines `moves`: whether the data must pass to the
 * spec's user. Root needs no file of its own.
 */
export function ownership({ service, dataDir, user }: HostsSpec): string[] {
  const owned = `"$(stat -c %U ${quote(`${dataDir}/member/.`)} 2>/dev/null || stat -c %U ${quote(`${dataDir}/.`)} 2>/dev/null)"`;
  return [
    `shown() { systemctl show ${quote(`${service}.service`)} --property="$1" | sed -n "s/^$1=//p"; }`,
    "pid=$(shown MainPID)",
    'former=$(stat -c %U "/proc/$pid/task" 2>/dev/null) || former=$(shown User)',
    `moves() { [ ${quote(user)} != root ] && { [ "$former" != ${quote(user)} ] || [ ${owned} != ${quote(user)} ]; }; }`,
  ];
}

/** The files that an activation creates or replaces. */
function replacedFiles(hosts: HostsSpec): string[] {
  const { unit, replaced, installed, adopted } = layoutOf(hosts);
  const enabled = `/etc/systemd/system/multi-user.target.wants/${hosts.service}.service`;
  // The unit comes first here, and last when it is put back: until then, the member still counts as ours.
  return [unit, replaced, installed, adopted, enabled, ...Object.values(ownDropIns(hosts))];
}

function leafFolders(hosts: HostsSpec): { path: string; owner: string }[] {
  return ["server", "peer"].map((name) => leafFolder(hosts, name));
}

/** Keeps what the activation replaces. A member that is down keeps the record of the unit that has last served. */
function keepPrevious(hosts: HostsSpec): string[] {
  const { previous, unadopted, installed, dropIns } = layoutOf(hosts);
  const [both, part] = [`${quote(previous)} ${quote(unadopted)}`, quote(`${previous}.new`)];
  const member = quote(`${hosts.dataDir}/member/.`);
  const folders = leafFolders(hosts).map(({ path }) => quote(path));
  return [
    "serves=",
    `case $now:$(shown ActiveState) in absent:* | ${ANY_FOREIGN}:*) rm -rf ${both} ;; process-* | *:active) serves=yes ;; esac`,
    'if [ "$serves" = yes ]; then',
    `  rm -rf ${both} ${part}; mkdir ${part}`,
    ...replacedFiles(hosts)
      .map(quote)
      .map((path, index) => `  if [ -e ${path} ] || [ -L ${path} ]; then cp -a ${path} ${part}/${index}; fi`),
    `  case $now in process-*) grep -lsE ${quote(DEFINES_PROCESS)} ${dropIns}/*.conf || true ;; esac >${part}/renamed`,
    `  if moves; then stat -c %u:%g ${member} >${part}/data-owner; fi`,
    "  {",
    `    if moves; then find ${quote(`${hosts.dataDir}/.`)} -maxdepth 0 -printf '%U:%G %p\\n'; find ${member} -printf '%U:%G %p\\n'; fi`,
    `    find ${folders.join(" ")} -printf '%U:%G %p\\n'`,
    `  } >${part}/owners 2>/dev/null || true`,
    `  case $now in process-*) [ -e ${quote(installed)} ] || mv -T ${part} ${quote(unadopted)} ;; esac`,
    `  if [ -d ${part} ]; then mv -T ${part} ${quote(previous)}; fi`,
    "fi",
  ];
}

/** Sets `now` to the member's template hash, or to one of the placeholders. */
function readHash(hosts: HostsSpec, expected: string): string[] {
  const { nextUnit, unit } = layoutOf(hosts);
  const service = quote(`${hosts.service}.service`);
  const stamp = stampOf(hosts.binary);
  return [
    `now=$(running ${service} | sed -n "s/^PULUMI_ETCD_TEMPLATE_HASH=//p")`,
    "other=",
    ...(stamp === undefined
      ? []
      : [`if [ "$now" != "" ]; then case $(program ${service}) in '' | ${stamp}) ;; *) other=yes ;; esac; fi`]),
    ...ownership(hosts),
    `if [ "$now" = "" ] && ! own && [ ${quote(expected)} = ${ANY_FOREIGN} ]; then now=${ANY_FOREIGN}`,
    `elif [ "$now" = "" ] && ! own && [ "\${pid:-0}" != 0 ]; then now=process-$pid`,
    `elif [ ! -e ${unit} ]; then now=absent`,
    'elif [ "$now" = "" ]; then',
    `  now=$(sed -n 's/^Environment="PULUMI_ETCD_TEMPLATE_HASH=\\(.*\\)"$/\\1/p' ${unit})`,
    // The same rule as in `isIdle`.
    `  case $(systemctl show ${service} --property=ActiveState,Job) in`,
    "    *Job=[1-9]*) ;;",
    "    *ActiveState=inactive* | *ActiveState=failed*) now=stopped ;;",
    "  esac",
    "fi",
    // The same rule as for `edited` in `readState`.
    `if [ "$now" != stopped ] && grep -qF "_TEMPLATE_HASH=$now" ${quote(nextUnit)}; then`,
    `  if [ -e ${unit} ] && ! cmp -s ${unit} ${quote(nextUnit)}; then now=edited; fi`,
    '  if [ "$other" != "" ]; then now=edited; fi',
    "fi",
  ];
}

/**
 * Installs the next unit file and restarts the member, if the member's template hash is still `expected`. systemd
 * completes the restart even if the SSH connection breaks. `expected` can also be:
 *
 * - `absent`: no unit file is installed.
 * - `stopped`: the member is not running.
 * - `edited`: somebody has edited the unit file, or replaced the copied etcd.
 * - `process-ID` or `foreign`: somebody else wrote the unit file.
 */
export function activateScript(hosts: HostsSpec, expected: string): string {
  const { adopted, dropIns, installed, nextDropIn, nextUnit, replaced, unadopted, unit } = layoutOf(hosts);
  const own = ownDropIns(hosts);
  const service = quote(`${hosts.service}.service`);
  const [data, member] = [quote(`${hosts.dataDir}/.`), quote(`${hosts.dataDir}/member/.`)];
  const owner = quote(`${hosts.user}:${hosts.user}`);
  return shellScript([
    ...PUT,
    ...RUNNING,
    ...PROGRAM,
    isOwn(unit),
    ...readHash(hosts, expected),
    `if [ "$now" != ${quote(expected)} ]; then echo gone; return 0; fi`,
    ...makeUser(hosts),
    ...keepPrevious(hosts),
    // Keep an adopted member's old unit file, so that the user can go back to it.
    `if [ -e ${unit} ] && ! own; then cp -a --remove-destination ${unit} ${replaced}; fi`,
    `mkdir -p -m 0755 ${dropIns}`,
    // The next unit file may have no drop-in beside it: install scripts write none.
    `if [ -e ${quote(nextDropIn)} ]; then put ${own.paths} 0644 root:root <${quote(nextDropIn)}; else`,
    ...putFile(rootFile(own.paths, dropInOf(hosts, ""))),
    "fi",
    `if [ -e ${quote(adopted)} ]; then mv -f ${quote(adopted)} ${own.adopted}; fi`,
    `put ${unit} 0644 root:root <${quote(nextUnit)}`,
    `: >${quote(installed)}`,
    `case $now in process-* | ${ANY_FOREIGN})`,
    `  for each in $(grep -lsE ${quote(DEFINES_PROCESS)} ${dropIns}/*.conf); do mv -f "$each" "$each.replaced"; done ;;`,
    "esac",
    `systemctl enable --no-reload ${service} >/dev/null 2>&1`,
    // Other programs may keep files in the data directory, too.
    "if moves; then",
    `  systemctl stop ${service} >/dev/null 2>&1 || true`,
    `  chown ${owner} ${data}`,
    `  if [ -d ${member} ]; then chown -R ${owner} ${member}; fi`,
    "fi",
    `if [ "$now" = absent ] && [ "$(${otherData(hosts)})" = "" ]; then chmod 0700 ${data}; fi`,
    ...leafFolders(hosts).map(
      ({ path, owner }) => `if [ -d ${quote(path)} ]; then chown -R ${quote(owner)} ${quote(path)}; fi`,
    ),
    // Only the crashes on the new unit count.
    `if [ -d ${quote(unadopted)} ]; then systemctl reset-failed ${service} 2>/dev/null || true; fi`,
    // Run these two back to back. Otherwise systemd could start a failed member from the new file, only for the restart
    // to stop it.
    "systemctl daemon-reload",
    `systemctl restart --no-block ${service}`,
    "echo evicted",
  ]);
}

/** Undoes the last activation, unless it has become final. It can run again if it was interrupted. */
export function putBackScript(hosts: HostsSpec): string {
  const { previous, unadopted, dropIns, unit } = layoutOf(hosts);
  const [kept, service] = ['"$kept"', quote(`${hosts.service}.service`)];
  const member = quote(`${hosts.dataDir}/member/.`);
  const restore = (path: string, index: number): string =>
    `if [ -e ${kept}/${index} ] || [ -L ${kept}/${index} ]; then cp -aT ${kept}/${index} ${path}.previous; mv -fT ${path}.previous ${path}; else rm -f ${path}; fi`;
  return shellScript([
    isOwn(unit),
    `kept=${quote(unadopted)}; [ -d ${kept} ] || kept=${quote(previous)}`,
    `if [ ! -d ${kept} ] || ! own; then return 0; fi`,
    `systemctl stop ${service}`,
    // The member has become ready after all.
    `if [ ! -d ${kept} ]; then systemctl start --no-block ${service}; return 0; fi`,
    `if [ -s ${kept}/data-owner ]; then chown -R "$(cat ${kept}/data-owner)" ${member}; fi`,
    `while read -r owner path; do chown -h "$owner" "$path" 2>/dev/null || true; done <${kept}/owners`,
    `while read -r path; do if [ -e "$path.replaced" ]; then mv -n "$path.replaced" "$path"; fi; done <${kept}/renamed`,
    ...replacedFiles(hosts).map(quote).map(restore).reverse(),
    `rmdir ${dropIns} 2>/dev/null || true`,
    "systemctl daemon-reload",
    `systemctl reset-failed ${service} 2>/dev/null || true`,
    `systemctl start --no-block ${service}`,
    `rm -rf ${kept}`,
  ]);
}
