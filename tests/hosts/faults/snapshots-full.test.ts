import { eventually } from "../../integration/adapters/etcd/etcd-process";
import { describeStack } from "./harness/stack";
import { whileWriting } from "./harness/writing";

const FOLDER = "/var/backups/etcd";
const backup = { schedule: "0 0 1 1 *", retention: { count: 2 } };

describeStack(
  "members with TLS are saved, restored and recovered, one test after the other",
  (stack) => {
    const snapshots = (machine) => stack.hosts[machine].inside(`ls ${FOLDER} || true`).split("\n").filter(Boolean);
    const take = (machine) => {
      stack.hosts[machine].inside("sleep 1; systemctl start etcd-backup.service");
      return snapshots(machine).findLast((name) => !name.includes("before-restore"));
    };
    const restore = (snapshot, more = {}) => ({ backup: { ...backup, restore: { snapshot, ...more } } });
    const revision = () => Number(/"revision":(\d+)/.exec(stack.etcdctl(0, "get", "key", "-w", "json"))[1]);

    test("the timer takes snapshots, and keeps the newest of its own", async () => {
      await stack.create({ tls: {} });
      expect(await stack.change({ backup: { ...backup, schedule: "* * * * *" } })).toEqual([
        "backup: set the timer on etcd-0, etcd-1, etcd-2",
      ]);
      await eventually(async () => expect(snapshots(2)[0]).toMatch(/^etcd-\d{8}T\d{6}Z-\w{8}\.db$/), 90_000);
      await stack.change({ backup });
      const other = "etcd-20200101T000000Z-00000000.db";
      stack.hosts[2].inside(`touch ${FOLDER}/${other}`);
      const taken = [take(2), take(2)];
      expect(snapshots(2)).toEqual([other, ...taken]);
      await stack.expectWhole();
    });

    test("a preview finds a stopped timer, a failed snapshot, and missing tools", async () => {
      const [host] = stack.hosts;
      host.inside(
        "systemctl stop etcd-backup.timer; mv /usr/local/bin/etcdutl /root; systemctl start etcd-backup || true",
      );
      expect(await stack.refusal()).toMatch(
        /^ETCD_PREREQUISITE_MISSING: etcd:backup: needs etcdctl and etcdutl, but etcd-0 has no /,
      );
      host.inside("mv /root/etcdutl /usr/local/bin");
      expect(await stack.change({})).toEqual(["backup: set the timer on etcd-0"]);
      expect(stack.printed).toMatch(/etcd-0: its last snapshot has failed \(.*etcdutl: not found\)/);
      expect(snapshots(0).filter((name) => !name.endsWith(".db"))).toEqual([]);
      take(0);
      await stack.expectWhole();
    });

    test("a snapshot that is missing or damaged stops no member", async () => {
      const good = take(1);
      expect(await stack.refusal(restore("none.db"))).toMatch(
        new RegExp(`no host has this snapshot.*${good}.* on etcd-1`),
      );
      stack.hosts[1].inside(`cd ${FOLDER}; cp ${good} bad.db; echo x | dd of=bad.db bs=1 seek=9000 conv=notrunc`);
      await expect(stack.up(restore("bad.db"))).rejects.toThrow(/the snapshot is damaged.* No member was touched/);
      stack.hosts[1].inside(`rm ${FOLDER}/bad.db`);
      await stack.up({ backup });
      await stack.expectWhole();
    });

    test("a running cluster gets a snapshot, but only once", async () => {
      const snapshot = take(2);
      stack.etcdctl(0, "put", "key", "newer");
      const before = revision();
      await stack.change(restore(snapshot));
      await stack.expectWhole();
      expect(revision()).toBeGreaterThan(before);
      await stack.change({ backup });
      // A reverted commit.
      expect(await stack.change(restore(snapshot))).toEqual([]);
      await stack.change({ backup });
    });

    test("all three machines are reimaged, and get the data that was saved before that restore", async () => {
      const saved = stack.listed.flatMap(snapshots).find((name) => name.includes("before-restore"));
      stack.reimage(0, 1, 2);
      expect(await stack.refusal()).toContain("set backup.restore.snapshot");
      await stack.change(restore(saved));
      await stack.expectWhole("newer");
      stack.etcdctl(0, "put", "key", "precious");
      await stack.change({ backup });
    });

    test("two lost machines are recovered from the third, one at a new address", async () => {
      const fault = "one machine is reimaged, and another one is dead and gets a new address";
      await whileWriting(stack, { during: "`rollout.recover`", fault, restarts: 3, pauses: true }, async () => {
        await new Promise((resolve) => setTimeout(resolve, 6000));
        stack.reimage(0);
        await stack.hosts[1].stop();
        const hosts = stack.hostList({ 1: stack.entry(3, 1) });
        expect(await stack.refusal({ hosts, rollout: { recover: "etcd-0" } })).toMatch(/Write etcd-2 instead/);
        await stack.change({ hosts, rollout: { recover: "etcd-2" } });
        expect(stack.printed).toMatch(/deletes the data directory of etcd-2, after a test restore has succeeded/);
      });
    });

    test("a destroy removes the timers and keeps the snapshots, from which a new stack starts", async () => {
      const snapshot = take(0);
      await stack.destroy();
      expect(stack.hosts[0].inside("ls /etc/systemd/system /etc/systemd/system/timers.target.wants")).not.toContain(
        "etcd",
      );
      stack.reimage(0, 2, 3);
      await stack.up({ hosts: [stack.entry(0)], tls: undefined, rollout: {}, ...restore(snapshot) });
      await stack.expectWhole();
    });
  },
  4,
);
