import { createHash } from "node:crypto";
import { type BackupSpec, CLIENT_PORT, calendarOf, clientAddress, type EtcdSpec, type HostsSpec } from "../../config";
import { APPEND_CHECKSUM, CHECKSUM, IN_VOLUME } from "../backup-scripts";
import { DATABASE } from "../restore";
import { namesWithSuffix, retentionLines } from "../snapshot-retention";
import { type HostFile, layoutOf, metricsAddress, toolPath } from "./layout";
import { quote, shellScript } from "./script";

/** A snapshot that takes longer is aborted, so that the next one can start. */
export const SNAPSHOT_SECONDS = 3600;

/** Names of the units that take snapshots, and the paths of their files. */
export function backupUnits(hosts: HostsSpec): { service: string; timer: string; paths: [string, string, string] } {
  const [service, timer] = [`${hosts.service}-backup.service`, `${hosts.service}-backup.timer`];
  const script = `${layoutOf(hosts).state}/backup.sh`;
  return { service, timer, paths: [script, `/etc/systemd/system/${service}`, `/etc/systemd/system/${timer}`] };
}

/** The script, the service and the timer of one host. `password`: etcd's root password, stored only in the script. */
export function backupFiles(spec: EtcdSpec, backup: BackupSpec, ordinal: number, password?: string): HostFile[] {
  const hosts = spec.hosts!;
  const { paths } = backupUnits(hosts);
  const head = ["# Made by pulumi-etcd; what is changed here by hand is overwritten.", "[Unit]"];
  const service = [
    ...head,
    `Description=snapshot of ${hosts.service}.service`,
    `After=${hosts.service}.service`,
    // Otherwise the snapshots would fill the disk underneath a missing mount.
    `RequiresMountsFor=${backup.directory}`,
    "[Service]",
    "Type=oneshot",
    `ExecStart=/bin/sh ${paths[0]}`,
    `TimeoutStartSec=${SNAPSHOT_SECONDS}`,
    "IOSchedulingClass=best-effort",
    "IOSchedulingPriority=7",
  ];
  const timer = [
    ...head,
    `Description=schedule of the snapshots of ${hosts.service}.service`,
    "[Timer]",
    ...calendarOf(backup.schedule).map((moments) => `OnCalendar=${moments}`),
    "AccuracySec=1s",
    "Persistent=true",
    "[Install]",
    "WantedBy=timers.target",
  ];
  const script = snapshotScript(spec, backup, ordinal, { password });
  const contents = [script, `${service.join("\n")}\n`, `${timer.join("\n")}\n`];
  return paths.map((path, index) => {
    const mode = index === 0 && password !== undefined ? "0600" : "0644";
    return { path, mode, owner: "root:root", content: contents[index]! };
  });
}

/**
 * Takes a snapshot of the host's own member, verifies it, and deletes old ones. With `keptAs`, the snapshot is exempt
 * from retention and nothing is deleted.
 */
export function snapshotScript(
  spec: EtcdSpec,
  backup: BackupSpec,
  ordinal: number,
  { keptAs, password }: { keptAs?: string | undefined; password?: string | undefined } = {},
): string {
  const hosts = spec.hosts!;
  const { name, address } = hosts.members[ordinal]!;
  const [etcdctl, etcdutl] = [toolPath(hosts, "etcdctl"), toolPath(hosts, "etcdutl")].map(quote);
  // Hosts may share the directory, even with other clusters. Each deletes only its own snapshots.
  const suffix = `-${createHash("sha256").update(`${name} ${address}`).digest("hex").slice(0, 8)}`;
  const retention = [
    `IN_USE=$(cat ${quote(layoutOf(hosts).inUse)} 2>/dev/null || true)`,
    ...(backup.retention ? retentionLines(backup.retention, IN_VOLUME) : []),
  ];
  return shellScript([
    `mkdir -p ${quote(backup.directory!)}`,
    `cd ${quote(backup.directory!)}`,
    `exec 9>${quote(`${layoutOf(hosts).state}/backup.lock`)}`,
    "flock 9",
    ...connection(spec, hosts, ordinal),
    // In the environment, because every user of the host can read a command line.
    ...(password === undefined ? [] : [`export ETCDCTL_USER=root ETCDCTL_PASSWORD=${quote(password)}`]),
    `suffix=${suffix}`,
    `file="${spec.name}$suffix.unverified"`,
    `trap 'rm -f "$file" "$file.part"' EXIT; trap 'exit 1' TERM`,
    // Only a member with quorum responds. A partitioned member's stale snapshots would displace newer data.
    `${etcdctl} member list >/dev/null`,
    `${etcdctl} snapshot save "$file" >/dev/null`,
    ...CHECKSUM,
    `${etcdutl} snapshot status "$file" >/dev/null`,
    ...(keptAs === undefined ? namesWithSuffix(spec) : [`new=${quote(keptAs)}`]),
    IN_VOLUME.store,
    "sync .",
    'echo "saved $new"',
    ...(keptAs === undefined ? retention : []),
  ]);
}

/** Stores the database of the host's stopped member as the snapshot `name`. */
export function databaseSnapshotLines(hosts: HostsSpec, directory: string, name: string): string[] {
  return [
    `mkdir -p ${quote(directory)}`,
    `cd ${quote(directory)}`,
    `new=${quote(name)}; file="$new.unverified"`,
    `trap 'rm -f "$file"' EXIT; trap 'exit 1' TERM`,
    `cp ${quote(`${hosts.dataDir}/${DATABASE}`)} "$file"`,
    ...APPEND_CHECKSUM,
    `${quote(toolPath(hosts, "etcdutl"))} snapshot status "$file" >/dev/null`,
    IN_VOLUME.store,
    'sync "$new" .',
  ];
}

/** Read from the member's unit file, so that it is correct at every stage of a TLS change. */
function connection(spec: EtcdSpec, hosts: HostsSpec, ordinal: number): string[] {
  const { unit, tls, trust } = layoutOf(hosts);
  const host = spec.tls?.qualifiedNamesOnly ? clientAddress(spec, ordinal) : metricsAddress(hosts.members[ordinal]!);
  const endpoint = `${host}:${CLIENT_PORT}`;
  return [
    `export ETCDCTL_ENDPOINTS=http://${endpoint}`,
    `if grep -q -e '--listen-client-urls=https:' ${quote(unit)}; then`,
    `  leaf=${quote(`${tls}/client`)}; [ -e "$leaf/tls.key" ] || leaf=${quote(`${tls}/server`)}`,
    `  export ETCDCTL_ENDPOINTS=https://${endpoint} ETCDCTL_CACERT=${quote(`${trust}/ca.crt`)}`,
    '  export ETCDCTL_CERT="$leaf/tls.crt" ETCDCTL_KEY="$leaf/tls.key"',
    "fi",
  ];
}
