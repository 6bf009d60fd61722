import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { HostsCluster } from "../ssh/cluster";
import { describeWithMachines, machines } from "./machine";

jest.setTimeout(600_000);

describeWithMachines("a new member", () => {
  const cluster = new HostsCluster(machines(1), { dataDir: "/usr/local/kv/etcd/data", configDir: "/opt/kv/etcd" });
  const [machine] = cluster.hosts;
  afterAll(() => cluster.remove());

  test("starts in directories whose parents are missing, also below /usr", async () => {
    machine.install("/usr/local/bin/etcd", findEtcd()!);
    await cluster.start();
    await cluster.up(cluster.request({}));
    expect(
      machine.inside("systemctl is-active etcd; stat -c '%U %a' /usr/local/kv/etcd /usr/local/kv/etcd/data /opt/kv"),
    ).toBe("active\nroot 755\netcd 700\nroot 755\n");
  });
});
