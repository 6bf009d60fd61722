import { describeWithMachines } from "../systemd/machine";
import { PASSWORD } from "./installed";
import { LAYOUTS } from "./layouts";
import { STORY_MS, withLayout } from "./story";

jest.setTimeout(STORY_MS);

describeWithMachines("a cluster with passwords", () => {
  test(
    "is adopted, gets TLS, replaces a member, and restores a snapshot with another password",
    withLayout(
      { ...LAYOUTS["Percona's guide"]!, release: "3.7", hasPasswords: true },
      async ({ cluster, operator }) => {
        const [first, , third] = cluster.machines;
        await operator.pasteBlock();
        await operator.setPassword("wrong");
        expect(await operator.refusal()).toMatch(/ETCD_AUTH_FAILED.*rootPassword: etcd refuses it/);
        await operator.setPassword(PASSWORD);
        await operator.up('args.backup = { schedule: "@yearly" }');
        await operator.up('args.backup.before = true; args.tls = { ca: {}, clients: [{ name: "orders" }] }');
        const files = await operator.clientFiles("orders");

        third.inside("systemctl stop etcd; rm -r /var/lib/etcd/member");
        await operator.up('args.rollout.replace = "node3"');
        await cluster.expectServing(files);

        const takeSnapshot = () => first.inside("systemctl start etcd-backup; ls -t /var/backups/etcd").split("\n")[0];
        const snapshot = takeSnapshot();
        await cluster.etcdctl(0, files, "put", "order", "lost");
        const next = "second-password-4f1c";
        third.inside(
          `cd /etc/etcd/tls; echo ${next} | /usr/bin/etcdctl --endpoints=https://127.0.0.1:2379 --cacert=ca/ca.crt --cert=client/tls.crt --key=client/tls.key user passwd root --interactive=false`,
        );
        cluster.signInWith(next);
        await operator.setPassword(next);
        await operator.up();
        expect(takeSnapshot()).not.toBe(snapshot);
        await operator.up(`args.backup.restore = { snapshot: "${snapshot}" }`);
        await cluster.expectServing(files);
        await operator.expectNoChanges();

        const everywhere = [
          operator.printed,
          await operator.pulumi(["preview", "--json"]),
          await operator.pulumi(["stack", "export"]),
          ...cluster.machines.map((machine) => machine.inside("journalctl; cat /etc/systemd/system/etcd*.service")),
        ];
        for (const text of everywhere) expect(text).not.toMatch(/k7 'Qz|second-password/);
        const holding = first.inside(`grep -rl ${next} /etc | xargs stat -c "%n %a %U"`);
        expect(holding).toBe("/etc/etcd/pulumi-etcd/backup.sh 600 root\n");
      },
    ),
  );
});
