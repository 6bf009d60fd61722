import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Scenario } from "../harness";

/** Limits what a member's container writes to the disk of the volumes. Returns a function that ends this. */
export async function slowDown(scenario: Scenario, member: string, bytesPerSecond: number): Promise<() => void> {
  const { status } = (await scenario.kube.get("v1", "Pod", member, scenario.namespace)) as never as {
    status: { containerStatuses: { containerID: string }[] };
  };
  const id = status.containerStatuses[0]!.containerID.replace("containerd://", "");
  const v1 = existsSync("/sys/fs/cgroup/blkio");
  const cgroup = run("find", v1 ? "/sys/fs/cgroup/blkio/" : "/sys/fs/cgroup", "-type", "d", "-name", id);
  const device = diskOf(scenario.environment.variables.PULUMI_ETCD_LOCAL_STATE!);
  const limit = (rate: number) =>
    v1
      ? writeFileSync(join(cgroup, "blkio.throttle.write_bps_device"), `${device} ${rate}`)
      : writeFileSync(join(cgroup, "io.max"), `${device} wbps=${rate || "max"}`);
  limit(bytesPerSecond);
  return () => limit(0);
}

/** The kernel limits whole disks, not their partitions. */
function diskOf(folder: string): string {
  const device = run("findmnt", "--noheadings", "--output=MAJ:MIN", "--target", folder);
  const isPartition = existsSync(`/sys/dev/block/${device}/partition`);
  return isPartition ? readFileSync(`/sys/dev/block/${device}/../dev`, "utf8").trim() : device;
}

const run = (command: string, ...args: string[]) => execFileSync(command, args, { encoding: "utf8" }).trim();
