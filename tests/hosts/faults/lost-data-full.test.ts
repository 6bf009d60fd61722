import { setTimeout as sleep } from "node:timers/promises";
import { BOOTSTRAP } from "../ssh/stack";
import { describeStack } from "./harness/stack";

/** Several attempts of systemd to start a member. */
const ATTEMPTS_MS = 16_000;

const discardValue = (refusal) => /set discardData to "(.*?)"/.exec(refusal)?.[1];

describeStack("machines lose their data, one test after the other", (stack) => {
  const clusterId = (ordinal) =>
    BigInt(/"cluster_id":(\d+)/.exec(stack.etcdctl(ordinal, "endpoint", "status", "-w", "json"))[1]).toString(16);

  test("a preview names a member without data, and an update keeps the settings that admit the new one", async () => {
    await stack.create();
    stack.loseData(1);
    expect((await stack.preview()).hasChanges).toBe(true);
    expect(stack.printed).toMatch(/^etcd-1: its data is gone.* set etcd:rollout.replace to etcd-1 /);
    await stack.admit(1, 0);
    await stack.up();
    expect(stack.printed).toMatch(/^etcd-1: is down \(its service etcd is/);
    await stack.expectWhole();
  });

  test("after TLS was added and a member replaced by hand, two empty members form no cluster", async () => {
    await stack.up({ tls: {} });
    await stack.replace(1, 0);
    stack.loseData(0, 2);
    await expect(stack.up()).rejects.toThrow(/^ETCD_HOST_DATA_LOST: etcd-0, etcd-2: no data .* The data is on etcd-1/);
    await sleep(ATTEMPTS_MS);
    expect([0, 1, 2].map((ordinal) => stack.hasData(ordinal))).toEqual([false, true, false]);
  });

  test("install scripts found a cluster only together, and not again while the survivor is off", async () => {
    stack.reset({ tls: {} });
    stack.runScripts(0, 1);
    await stack.hosts[0].reboot();
    stack.runScripts(2);
    await stack.serving(0);
    stack.etcdctl(0, "put", "key", "precious");
    await stack.up();
    stack.reimage(0, 1);
    stack.hosts[2].inside("systemctl stop etcd.service");
    stack.runScripts(0, 1);
    await sleep(ATTEMPTS_MS);
    expect([stack.hasData(0), stack.hasData(1)]).toEqual([false, false]);
    stack.hosts[2].inside("systemctl start --no-block etcd.service");
    await sleep(ATTEMPTS_MS);
    await expect(stack.up()).rejects.toThrow(/The data is on etcd-2/);
    await stack.change({ rollout: { recover: "etcd-2" } });
    await stack.expectWhole();
  });

  test("a preview names a member of another cluster", async () => {
    await stack.create();
    const [host] = stack.hosts;
    host.inside(`echo ETCD_INITIAL_CLUSTER=etcd-0=http://${host.address}:2380 >${BOOTSTRAP}`);
    stack.loseData(0);
    await stack.serving(0);
    const [own, others] = [0, 1].map(clusterId);
    expect(await stack.refusal()).toContain(
      `etcd-0 has the cluster ID ${own} (revision 1), etcd-1 has the cluster ID ${others} (revision 2)`,
    );
  });

  test("if all data is gone, each loss must be given up by itself", async () => {
    const previous = clusterId(1);
    stack.reimage(0, 1, 2);
    const first = discardValue(await stack.refusal());
    expect(first).toMatch(/^lost-/);
    await stack.up({ discardData: first });
    await stack.expectWhole("");
    expect(clusterId(0)).not.toBe(previous);

    stack.loseData(0, 1, 2);
    const second = discardValue(await stack.refusal());
    expect(second).not.toBe(first);
    await stack.up({ discardData: second, tls: {} });
    await stack.expectWhole("");

    stack.reimage(0, 1, 2);
    stack.runScripts(0, 1, 2);
    for (const ordinal of [0, 1, 2]) await stack.serving(ordinal);
    const refusal = await stack.refusal({ discardData: first });
    expect(refusal).toMatch(/install scripts have reinstalled all hosts/);
    await stack.up({ discardData: discardValue(refusal) });
    await stack.expectWhole("");
  });
});
