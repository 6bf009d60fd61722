import { get } from "node:https";
import { describeWithMachines } from "../systemd/machine";
import { LAYOUTS, TUTORIAL, UNIT } from "./layouts";
import { SIGN_WITH_CA, STORY_MS, upWithLocks, withLayout } from "./story";

jest.setTimeout(STORY_MS);

function askPeerPort(address: string, cert: string, key: string) {
  return new Promise((resolve, reject) => {
    const options = { cert, key, rejectUnauthorized: false, agent: false };
    get(`https://${address}:2380/members`, options, (answer) =>
      answer.toArray().then((chunks) => resolve(chunks.join("")), reject),
    ).on("error", reject);
  });
}

describeWithMachines("after an adoption", () => {
  test(
    "the units that an installer overwrites are put back, before and after a CA rotation",
    withLayout(LAYOUTS.Kubespray!, async (story) => {
      const { cluster, operator } = story;
      const [first, second, third] = cluster.machines;
      const expectRepaired = async () => {
        for (const machine of cluster.machines) {
          expect(machine.inside(`cat ${UNIT}`)).toContain("Made by pulumi-etcd");
          expect(machine.inside("find /var/lib/etcd ! -user etcd")).toBe("");
        }
        await operator.expectNoChanges();
      };
      const identity = await cluster.identity(cluster.files);
      cluster.lendCa(operator.folder);
      operator.lines.push(SIGN_WITH_CA);
      await operator.pasteBlock();
      await operator.up();

      // The installer's members work beside ours, so they restart in turn. One has not been restarted.
      cluster.runInstaller(first);
      await cluster.expectServing(cluster.files);
      cluster.runInstaller(second);
      await cluster.expectServing(cluster.files);
      cluster.runInstaller(third, false);
      await upWithLocks(story, cluster.files, "delete args.adopt");
      await expectRepaired();

      await operator.up('delete args.caKey; Object.assign(args.tls, { ca: {}, clients: [{ name: "orders" }] })');
      const files = await operator.clientFiles("orders");
      const release = await cluster.holdLocks(files, 20);
      cluster.runInstaller(third);
      expect(await operator.up()).toContain("somebody has replaced its unit");
      expect(await release()).toEqual([]);
      await expectRepaired();

      for (const machine of cluster.machines) cluster.runInstaller(machine);
      await cluster.expectServing(cluster.files);
      expect(await operator.up()).toContain("Writes pause");
      await cluster.expectServing(files);
      expect(await cluster.identity(files)).toEqual(identity);
      await expectRepaired();
    }),
  );

  test(
    "a member that cannot start on its new unit stops the adoption, and the corrected program finishes it",
    withLayout(LAYOUTS["Percona's guide"]!, async (story) => {
      const { cluster, operator } = story;
      await operator.pasteBlock();
      operator.edits = 'args.extraArgs = { "log-outputs": "/missing/etcd.log" };';
      expect(await operator.pulumi(["up", "--yes", "--skip-preview"], true)).toContain("cannot start");
      expect(
        await cluster
          .etcdctl(1, undefined, "put", "other", "key")
          .catch(() => cluster.etcdctl(0, undefined, "put", "other", "key")),
      ).toBe("OK\n");
      await operator.up("delete args.extraArgs");
      await cluster.expectServing(undefined);
      await operator.expectNoChanges();
    }),
  );

  test(
    "a layout of no installer keeps its settings, its local plaintext, and the CAs of its ports apart",
    withLayout(TUTORIAL, async (story) => {
      const { cluster, operator } = story;
      const [machine] = cluster.machines;
      expect(await operator.refusal()).toContain("to the file of --trusted-ca-file, and restart one member");
      for (const each of cluster.machines)
        each.inside("cat /opt/pki/peer-ca.pem >>/opt/pki/ca.pem; systemctl restart etcd");
      for (const each of cluster.machines) each.inside("chmod 700 /srv");
      expect(await operator.pasteBlock()).toContain('user: "root"');
      const output = await upWithLocks(story, cluster.files);
      expect(output).toContain("stops serving metrics at http://0.0.0.0:2381");
      // etcd also compares a peer's address with its certificate, so this one names the address of the tests.
      const [, memberName] = /--peer-cert-allowed-hostname=(\S+)/.exec(machine.inside(`cat ${UNIT}`))!;
      cluster.pki.issue("member", { by: "peer-ca", names: [memberName, "10.213.0.1"] });
      const askAs = (name: string) =>
        askPeerPort(machine.address, cluster.pki.read(name), cluster.pki.read(`${name}-key`));
      expect(await askAs("member")).toContain("peerURLs");
      await expect(askAs("app")).rejects.toThrow();
      expect(machine.inside("/usr/local/bin/etcdctl get order")).toBe("order\npaid\n");
      await cluster.expectRefused(undefined);
      expect(machine.inside("systemctl show etcd --value --property=Nice,RequiresMountsFor")).toMatch(
        /^-3\n.*\/srv\/default.etcd/,
      );
      await operator.pulumi(["preview", "--expect-no-changes"]);
    }),
  );
});
