import { copyFileSync, rmSync } from "node:fs";
import { describeStack } from "./harness/stack";

describeStack("a stack is destroyed, lost or mistaken, one test after the other", (stack) => {
  const isActive = (host) => host.inside("systemctl is-active etcd.service || true").trim() === "active";

  test("fixed keys are refused by their names, also before the certificates are known", async () => {
    await stack.create();
    const [first, second, third] = stack.hostList();
    const changes = [
      { service: "etcd2" },
      { configDir: "/etc/other" },
      { hosts: [first, second, { ...third, name: "renamed" }] },
      { hosts: [second, first, third] },
      { hosts: stack.hostList().map((host, i) => ({ ...host, address: `127.0.0.${i + 1}` })) },
    ];
    for (const change of changes)
      for (const early of [false, true])
        for (const line of (await stack.refusal(change, early)).split("\n"))
          expect(line).toMatch(new RegExp(`^etcd:${Object.keys(change)[0]}.* cannot be changed`));
    await stack.preview({ tls: {} }, true);
    expect(stack.printed).toMatch(/^ *tls: absent => files on the hosts/m);
  });

  test("an update starts from the data that a destroy has kept, also with TLS", async () => {
    await stack.destroy();
    expect(stack.hosts.some(isActive)).toBe(false);
    await stack.up({ tls: {} });
    await stack.expectWhole();
    await stack.destroy();
    expect(await stack.refusal({ tls: undefined })).toMatch(/^ETCD_HOST_MISMATCH: etcd:tls: .* https URLs/);
    expect(await stack.refusal({ name: "other" })).toMatch(
      /^ETCD_HOST_MISMATCH: etcd:name = "other": etcd-0 has the data of/,
    );
    expect(await stack.refusal({ version: "3.5.30" })).toMatch(/^ETCD_HOST_MISMATCH: etcd:version/);
    expect(await stack.refusal({ hosts: stack.hostList().slice(0, 1) })).toMatch(/^ETCD_HOST_MISMATCH: etcd:hosts/);
    await stack.up();
    await stack.expectWhole();
  });

  test("after a lost state, adopt takes the cluster back, and the previous owner no longer destroys it", async () => {
    const { state, owner } = stack;
    const [, adopt] = owner.split(" ");
    stack.loseState();
    for (const early of [false, true])
      expect(await stack.refusal({ adopt: true }, early)).toContain(`set adopt to "${adopt}"`);
    for (const [key, value] of Object.entries({
      service: "etcd2",
      dataDir: "/srv/etcd",
      configDir: "/etc/other",
      name: "other",
      hosts: stack.hostList().slice(0, 1),
    }))
      expect(await stack.refusal({ adopt, [key]: value })).toMatch(
        new RegExp(`^ETCD_HOST_MISMATCH: etcd:${key} = .* cannot be changed`),
      );
    expect(await stack.up({ adopt })).toMatchObject({ steps: [`take the cluster over from ${owner}`], restarts: [] });
    await stack.destroy(state);
    await stack.up({ adopt: undefined });
    await stack.expectWhole();
  });

  test("a destroy changes no host while one is off, until that is given up", async () => {
    await stack.create();
    const [off, ...others] = stack.hosts;
    await off.stop();
    try {
      await expect(stack.destroy()).rejects.toThrow(/^ETCD_HOST_UNREACHABLE: etcd-0: .*No host was changed/s);
      await stack.up({ hosts: stack.hostList({ 1: { gone: true } }) });
      await expect(stack.destroy()).rejects.toThrow(/^ETCD_HOST_UNREACHABLE: etcd-0: /);
      expect(others.every(isActive)).toBe(true);
      await stack.up({ hosts: stack.hostList({ 0: { gone: true } }) });
      await stack.destroy();
      expect(others.some(isActive)).toBe(false);
    } finally {
      await off.start();
    }
    const [, adopt] = /set adopt to "(.*?)"/.exec(await stack.refusal({ hosts: stack.hostList() }));
    await stack.up({ hosts: stack.hostList(), adopt });
    await stack.expectWhole();
  });

  test("a destroy uses the SSH settings of the last update", async () => {
    const [{ ssh }] = stack.hostList();
    const privateKeyFile = `${ssh.privateKeyFile}.previous`;
    copyFileSync(ssh.privateKeyFile, privateKeyFile);
    await stack.create({ hosts: stack.hostList({ 0: { ssh: { ...ssh, privateKeyFile } } }) });
    rmSync(privateKeyFile);
    stack.loseData(2);
    const { access } = await stack.up({ hosts: stack.hostList() });
    expect(access.hosts[0].privateKeyFile).toBe(ssh.privateKeyFile);
    await stack.destroy();
    expect(stack.hosts.some(isActive)).toBe(false);
  });
});
