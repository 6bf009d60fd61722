import { replaceMember } from "./harness/replace-member";
import { describeHostFaults } from "./harness/suite";

const GROUP = "Disks";

/** Each on a file system of its own, as many operators have it. The config folder is small. */
const DISKS = `tmpfs /var/lib/etcd tmpfs size=400M,mode=0700 0 0
tmpfs /etc/etcd tmpfs size=1M,mode=0755 0 0
`;

const fill = (folder: string) => `dd if=/dev/zero of=${folder}/filler bs=4k 2>/dev/null || true`;

describeHostFaults(
  [
    {
      group: GROUP,
      during: "a restart of all members",
      fault: "the disk with a member's data is full until the update has ended",
      from: {},
      to: { restart: "data" },
      happens: async (run) => {
        const host = run.host("etcd-1");
        host.inside(fill("/var/lib/etcd"));
        await host.crashed("etcd.service");
        const update = run.start({ stepTimeout: "30s" });
        await update.end();
        if (!update.succeeded) expect(await update.fail()).toMatch(/etcd-1.* no space left on device/);
        host.inside("rm /var/lib/etcd/filler");
      },
      // The member may begin to serve again and again, and ends with its next write.
      restarts: [3, 20],
      takesTwoDown: "the member ends at any time",
    },
    {
      group: GROUP,
      during: "a restart of all members",
      fault: "the data of a member is deleted before the update",
      from: { restart: "data" },
      to: { restart: "deleted" },
      happens: async (run) => {
        const host = run.host("etcd-1");
        host.inside("systemctl stop etcd.service; rm -r /var/lib/etcd/member; systemctl start --no-block etcd.service");
        await host.crashed("etcd.service");
        const update = run.start({ stepTimeout: "30s" });
        expect(await update.fail()).toMatch(/etcd-1: .*its data is gone/);
        expect(update.done).toEqual([]);
        replaceMember(run.cluster, "etcd-1");
        run.fixedByHand();
      },
      // The new member starts, and restarts with the others.
      restarts: [4, 4],
    },
    {
      group: GROUP,
      during: "adding TLS",
      fault: "the disk with the config folder of a host is full until the update has failed",
      from: { restart: "deleted" },
      to: { restart: "deleted", ca: "first" },
      happens: async (run) => {
        const host = run.host("etcd-1");
        host.inside(fill("/etc/etcd"));
        const update = run.start({ stepTimeout: "30s" });
        expect(await update.fail()).toMatch(/etcd-1: .*No space left on device/);
        expect(update.done).toEqual([]);
        host.inside("rm /etc/etcd/filler");
      },
      restarts: [6, 6],
    },
  ],
  ({ hosts }) => hosts[1]!.write("/etc/fstab", DISKS),
);
