import { setTimeout as sleep } from "node:timers/promises";
import { firstBootScript, installScript } from "../../../manifests";
import { HostsStack } from "./stack";
import { describeWithHosts, testHosts } from "./test-host";

jest.setTimeout(600_000);

/** A single host that founds a cluster has data by then. */
const FOUNDING_MS = 15_000;

describeWithHosts("a new machine runs user data that is out of date; a small supervisor instead of systemd", () => {
  const stack = new HostsStack(testHosts("127.0.71.1", "127.0.71.2", "127.0.71.3", "127.0.71.4"));
  beforeAll(() => stack.cluster.start(), 60_000);
  afterAll(() => stack.remove());

  /** Founds a cluster with the scripts of these hosts, and returns the scripts. */
  async function found(size: number, args: object, render = firstBootScript): Promise<string[]> {
    stack.reset({ hosts: stack.hostList().slice(0, size), ...args });
    const scripts = stack.listed.map((ordinal) => stack.scriptOf(ordinal, render));
    for (const [ordinal, script] of scripts.entries()) stack.run(ordinal, script);
    await stack.serving(0);
    stack.etcdctl(0, "put", "key", "precious");
    await stack.up();
    return scripts;
  }

  test.each([
    ["with TLS", { tls: {} }, {}],
    ["that has got TLS since", {}, { tls: {} }],
  ])("the first host of a cluster %s founds no other after two have joined", async (_, first, later) => {
    const [script] = await found(1, first);
    await stack.up(later);
    await stack.up({ hosts: stack.hostList() });
    stack.reimage(0);
    stack.run(0, script);
    await sleep(FOUNDING_MS);
    expect(stack.hasData(0)).toBe(false);
    await stack.up({ rollout: { replace: "etcd-0" } });
    await stack.expectWhole();
  });

  test.each([
    ["this release", firstBootScript],
    ["0.7.0", installScript],
  ])("with the scripts of %s, a member can be replaced, moved, and added again", async (_, render) => {
    const scripts = await found(3, { tls: {} }, render);
    stack.newAuthority();
    await stack.up({ settings: { quota: "3Gi" } });

    stack.reimage(0);
    stack.run(0, scripts[0]);
    await stack.up({ rollout: { replace: "etcd-0" } });
    await stack.expectWhole();

    stack.reimage(1);
    stack.run(3, scripts[1]);
    const moved = stack.hostList({ 1: stack.entry(3, 1) });
    await stack.up({ hosts: moved, rollout: { replace: "etcd-1" } });
    await stack.expectWhole();

    await stack.up({ hosts: moved.slice(0, 2) });
    stack.reimage(2);
    stack.run(2, scripts[2]);
    await stack.up({ hosts: moved });
    await stack.expectWhole();
    for (const ordinal of stack.listed)
      expect(stack.hosts[ordinal].inside("cat /etc/etcd/tls/ca/ca.crt").trim()).toBe(stack.authority.ca.trim());
  });
});
