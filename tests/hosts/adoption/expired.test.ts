import { eventually } from "../../integration/adapters/etcd/etcd-process";
import { describeWithMachines } from "../systemd/machine";
import type { Installed } from "./installed";
import { LAYOUTS } from "./layouts";
import { SIGN_WITH_CA, STORY_MS, withLayout } from "./story";

jest.setTimeout(STORY_MS);

const HARD_WAY = LAYOUTS["Kubernetes the Hard Way, three members"]!;

/** Puts expired certificates in the place of those that these hosts have. A restart ends the connections between the members. */
function expire(cluster: Installed, hosts: number[], restarts: boolean): void {
  const { machines, pki, written } = cluster;
  pki.issue("expired", { by: "ca", seconds: -3600, names: [...machines.map(({ address }) => address), "127.0.0.1"] });
  for (const index of hosts) {
    for (const [path, text] of Object.entries(written[index]!)) {
      if (text.includes("PRIVATE KEY")) cluster.put(machines[index]!, path, pki.read("expired-key"));
      else if (text.includes("CERTIFICATE") && text !== pki.read("ca"))
        cluster.put(machines[index]!, path, pki.read("expired"));
    }
    if (restarts) machines[index]!.inside("systemctl restart --no-block etcd");
  }
}

describeWithMachines("a cluster that has expired", () => {
  test(
    "without a quorum, and with passwords: the block and one update that is killed and run again; clients keep their files",
    withLayout(LAYOUTS.Pigsty!, async ({ cluster, operator }) => {
      const identity = await cluster.identity(cluster.files);
      expire(cluster, [0, 1, 2], true);
      await cluster.expectRefused(cluster.files);
      expect(await operator.pasteBlock()).toContain("caKey");
      cluster.lendCa(operator.folder);
      const killed = operator.start("up", "--yes", "--skip-preview");
      const isOwn = () => cluster.machines[2]!.inside("cat /etc/systemd/system/etcd.service").includes("pulumi-etcd");
      await eventually(async () => expect(isOwn()).toBe(true), 120_000);
      killed.kill();
      await killed.code;
      await operator.pulumi(["cancel", "--yes"]);
      // No member could say that it needs a password. They serve again all the same.
      expect(await operator.pulumi(["up", "--yes"], true)).toContain("rootPassword: is required");
      await cluster.expectServing(cluster.files);
      operator.lines.push('rootPassword: new pulumi.Config().requireSecret("rootPassword"),');
      await operator.up();
      expect(await cluster.identity(cluster.files)).toEqual(identity);
      await operator.expectNoChanges();
    }),
  );

  test(
    "with its CA: a CA certificate with the same key brings back the clients' certificates",
    withLayout(HARD_WAY, async ({ cluster, operator }) => {
      const { pki, machines } = cluster;
      pki.issue("ca", { sameKey: true, seconds: -3600 });
      for (const machine of machines) {
        cluster.put(machine, "/etc/etcd/ca.pem", pki.read("ca"));
        machine.inside("systemctl restart --no-block etcd");
      }
      expect(await operator.refusal()).toMatch(/their CA has expired. Set tls.ca/);
      cluster.lendCa(operator.folder);
      operator.lines.push(SIGN_WITH_CA);
      await operator.pasteBlock();
      expect(await operator.refusal()).toContain("Renew it with the same key");
      pki.renewAsInGuide();
      cluster.lendCa(operator.folder);
      await operator.up();
      await cluster.expectServing(cluster.files);
      await operator.expectNoChanges();
    }),
  );

  test(
    "on one host, without the CA's key: data of another cluster is refused, and then a new CA repairs it",
    withLayout(LAYOUTS.etcdadm!, async ({ cluster, operator }) => {
      const last = cluster.machines[2]!;
      expire(cluster, [2], false);
      operator.lines.push('tls: { ca: {}, pauseCAChange: true, clients: [{ name: "orders" }] },');
      expect(await operator.pasteBlock()).not.toContain("pauseCAChange");
      const found = "timeout 3 /opt/bin/etcd --data-dir=/var/lib/etcd 2>/dev/null; systemctl start --no-block etcd";
      last.inside(`systemctl stop etcd; mv /var/lib/etcd /var/lib/kept; ${found}`);
      expect(await operator.refusal()).toContain("the hosts have the data of different clusters");
      last.inside(
        "systemctl stop etcd; rm -r /var/lib/etcd; mv /var/lib/kept /var/lib/etcd; systemctl start --no-block etcd",
      );
      await operator.up();
      await cluster.expectServing(await operator.clientFiles("orders"));
      await operator.expectNoChanges();
    }),
  );
});
