import type { Machine } from "../../systemd/machine";
import { accessOf, follow } from "./clients";
import type { Cluster } from "./cluster";
import { tuningFlags } from "./installation";
import { logPathOf } from "./service";

export type State = Awaited<ReturnType<typeof stateOf>>;

export async function stateOf(cluster: Cluster) {
  const { machines, files, installation } = cluster;
  const onHosts = (read: (machine: Machine, index: number) => string[]) =>
    machines.flatMap((machine, index) => read(machine, index).map((line) => `${machine.name}: ${line}`));
  const data = machines.map(async (_, index) => {
    const { kvs } = JSON.parse(await cluster.etcdctl(index, files, "get", "order", "--write-out=json"));
    return JSON.stringify(kvs);
  });
  return {
    /** An adoption keeps these. */
    kept: {
      data: await Promise.all(data),
      identity: await cluster.identity(files),
      "failures of the follower": await follow(cluster),
      owners: onHosts((machine, index) => lines(machine, `stat -L -c "%n %a %U:%G" ${cluster.kept[index]!.join(" ")}`)),
      compaction: onHosts((machine) => [String(compacts(machine, logPathOf(installation)))]),
      "log file": onHosts((machine) => openFiles(machine).filter((path) => path === logPathOf(installation))),
    },
    /** An adoption may raise these. */
    fileLimits: machines.map((machine) =>
      Number(machine.inside("grep '^Max open files' /proc/$(pgrep -ox etcd)/limits").split(/ +/)[4]),
    ),
    access: await accessOf(cluster),
    /** A refusal keeps these as well. */
    hosts: onHosts((machine) => [...service(machine), ...disk(machine)]),
  };
}

/** The installer's flags that the members lack now. It expects them on the command line or in variables. */
export function lostFlags({ machines, installation }: Cluster): string[] {
  return machines.flatMap((machine, index) => {
    const words = machine.inside("cd /proc/$(pgrep -ox etcd) && cat cmdline environ").split("\0");
    const flags = words.map((word) =>
      word
        .toLowerCase()
        .replace(/^etcd_/, "--")
        .replaceAll("_", "-"),
    );
    const wanted = tuningFlags(installation.hosts[index]!.tuning);
    return wanted.filter((flag) => !flags.includes(flag)).map((flag) => `${machine.name}: ${flag}`);
  });
}

/** etcd logs the retention that it has arrived at. */
function compacts(machine: Machine, log = ""): boolean {
  const journal = "journalctl --output=cat _PID=$(pgrep -ox etcd)";
  const text = machine.inside(`${log ? `cat ${log}` : journal} | grep auto-compaction-retention | tail -n 1`);
  return /"auto-compaction-retention":"(.+?)"/.exec(text)![1] !== "0s";
}

function openFiles(machine: Machine): string[] {
  return [...new Set(lines(machine, "readlink /proc/$(pgrep -ox etcd)/fd/*"))];
}

function service(machine: Machine): string[] {
  const properties = "MainPID,InvocationID,ActiveState,UnitFileState,FragmentPath,DropInPaths";
  return lines(machine, `systemctl show etcd --property=${properties}`);
}

/** Without the sizes and times that change while etcd runs. */
function disk(machine: Machine): string[] {
  const folders = "/etc /opt /srv /home /root /usr/local /usr/lib/systemd/system /usr/bin/etcd* /var/*/etcd*";
  const owners = "%p %M %u:%g %l";
  const busy = `-name member -printf "${owners}\\n" -prune -o \\( -type d -o -name "*.log" \\) -printf "${owners}\\n"`;
  return lines(machine, `find ${folders} ${busy} -o -printf "${owners} %s %T@\\n" 2>/dev/null | sort -u`);
}

/** A missing file is a difference to report, so the command's failure is none of the test. */
function lines(machine: Machine, command: string): string[] {
  return machine.inside(`{ ${command}; } 2>&1 || true`).trim().split("\n");
}
