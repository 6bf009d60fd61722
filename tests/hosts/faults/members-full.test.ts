import { describeStack } from "./harness/stack";
import { whileWriting } from "./harness/writing";

describeStack(
  "members with TLS get other machines, one test after the other",
  (stack) => {
    const lead = (machine) => {
      const id = BigInt(/"member_id":(\d+)/.exec(stack.etcdctl(machine, "endpoint", "status", "-w", "json"))[1]);
      const leader = stack.listed.find((each) => /, true, false,/.test(stack.etcdctl(each, "endpoint", "status")));
      stack.etcdctl(leader, "move-leader", id.toString(16));
    };

    test("one member grows to three", async () => {
      await stack.create({ tls: {}, hosts: [stack.entry(0)] });
      await whileWriting(stack, { during: "one member grows to three", fault: "none", restarts: 2 }, async () => {
        expect(await stack.change({ hosts: stack.hostList() })).toEqual([
          ...["etcd-1", "etcd-2"].flatMap((name) => [
            `grow: add ${name} as a learner`,
            `grow: start ${name}`,
            `grow: promote ${name} to a voter`,
          ]),
          "install the certificate server on every host",
        ]);
      });
    });

    test("the first machine is reimaged; the wrong name is declined, and stays so", async () => {
      const row = { during: "`rollout.replace`", fault: "the first machine is reimaged", restarts: 1 };
      await whileWriting(stack, row, async () => {
        stack.reimage(0);
        await expect(stack.up()).rejects.toThrow(/^ETCD_HOST_DATA_LOST: etcd-0: its data is gone/);
        await expect(stack.up({ rollout: { replace: "etcd-1" } })).rejects.toThrow(/name etcd-0 instead/);
        await stack.change({ rollout: { replace: "etcd-0" } });
      });
      expect(await stack.change({ rollout: { replace: "etcd-1" } })).toEqual([]);
      expect(stack.printed).toContain("a previous update declined this value");
    });

    test("a dead machine is replaced by one with another address", async () => {
      const hosts = stack.hostList({ 1: stack.entry(3, 1) });
      const row = { during: "`rollout.replace` with a new address", fault: "the machine is dead", restarts: 1 };
      await whileWriting(stack, row, async () => {
        await stack.hosts[1].stop();
        expect(await stack.refusal()).toMatch(/^ETCD_HOST_UNREACHABLE: etcd-1: .*\nIf a machine is gone for good/);
        expect(await stack.refusal({ hosts })).toMatch(/^etcd:hosts\[etcd-1\].address .* etcd:rollout.replace/);
        expect(await stack.refusal({ hosts, rollout: { replace: "etcd-1/new" } }, true)).toBe("the preview has passed");
        await stack.change({ hosts, rollout: { replace: "etcd-1/new" } });
      });
      // The revert of that commit.
      await stack.hosts[1].start();
      const reverted = await stack.refusal({ hosts: stack.hostList(), rollout: { replace: "etcd-1" } });
      expect(reverted).toMatch(/no request to move it is due/);
    });

    test("the leader moves back to its previous machine, which still has its old data", async () => {
      lead(3);
      const row = { during: "`rollout.replace` with a new address", fault: "the member leads", restarts: 1 };
      await whileWriting(stack, row, async () => {
        const steps = await stack.change({ hosts: stack.hostList(), rollout: { replace: "etcd-1/back" } });
        expect(steps[0]).toBe("replace: move leadership from etcd-1 to etcd-0");
      });
      expect(stack.hosts[3].inside("ls /etc/etcd /etc/systemd/system/etcd* /var/lib/etcd 2>/dev/null || true")).toMatch(
        /^\/etc\/etcd:\s+\/var\/lib\/etcd:\s+member.left.\w+\s*$/,
      );
    });

    test("three members shrink to the second one", async () => {
      lead(2);
      const row = { during: "three members shrink to one", fault: "one that leaves is dead, the other leads" };
      await whileWriting(stack, { ...row, restarts: 0 }, async () => {
        await stack.hosts[0].stop();
        const steps = await stack.change({ hosts: [stack.entry(1)], rollout: {} });
        expect(steps.slice(0, 3)).toEqual([
          "shrink: remove etcd-0 from the cluster",
          "shrink: move leadership from etcd-2 to etcd-1",
          "shrink: remove etcd-2 from the cluster",
        ]);
      });
      await stack.hosts[0].start();
    });

    test("the removal is reverted", async () => {
      expect(await stack.change({ hosts: stack.hostList() })).toContain(
        "grow: set aside what etcd-0 has in its data directory",
      );
      await stack.expectWhole();
    });
  },
  4,
);
