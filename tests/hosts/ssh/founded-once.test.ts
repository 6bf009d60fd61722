import { Client } from "ssh2";
import { BOOTSTRAP, HostsStack } from "./stack";
import { describeWithHosts, testHosts } from "./test-host";

describeWithHosts("a cluster is founded once; a small supervisor instead of systemd", () => {
  const stack = new HostsStack(testHosts("127.0.0.61", "127.0.0.62", "127.0.0.63"));
  beforeAll(() => stack.cluster.start(), 60_000);
  afterAll(() => stack.remove());

  test("from install scripts, through a destroy, to a recovery and the loss of all data", async () => {
    stack.runScripts(0, 1, 2);
    await stack.serving(0);
    stack.etcdctl(0, "put", "key", "precious");
    await stack.up();
    await stack.destroy();
    await stack.up();
    const [commands, tunnels] = ["exec", "forwardOut"].map((method) => jest.spyOn(Client.prototype, method));
    await stack.expectWhole();
    // Each costs round trips.
    expect(commands.mock.calls.length).toBeLessThanOrEqual(10);
    expect(tunnels.mock.calls.length).toBeLessThanOrEqual(12);

    stack.hosts[1].inside(`echo '# edited' >>${BOOTSTRAP}`);
    stack.loseData(0, 2);
    await expect(stack.up()).rejects.toThrow(/^ETCD_HOST_DATA_LOST: etcd-0, etcd-2: no data .* The data is on etcd-1/);
    for (const host of stack.hosts) expect(host.inside(`cat ${BOOTSTRAP}`)).toContain('STATE="existing"');
    await stack.change({ rollout: { recover: "etcd-1" } });
    await stack.expectWhole();

    stack.loseData(0, 1, 2);
    expect(await stack.refusal()).toMatch(/no host has data .* set discardData to "lost-/);
  }, 240_000);
});
