import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { Cluster } from "../../../engine/cluster";
import { verifyMembership } from "../../../engine/update";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { type Leaf, TestAuthority } from "../../integration/adapters/etcd/tls-material";
import { HostsCluster } from "../ssh/cluster";
import { expectUndisturbed, expectWritesKept, overTls, Writer } from "../ssh/writer";
import { describeWithMachines, machines } from "./machine";

jest.setTimeout(600_000);

describeWithMachines("three machines with systemd", () => {
  const file = findEtcd()!;
  const sha256 = createHash("sha256").update(readFileSync(file)).digest("hex");
  const cluster = new HostsCluster(machines(3), { binary: { file, sha256 } });
  const addresses = cluster.hosts.map(({ address }) => address);
  const authority = new TestAuthority("ca");
  let server: Leaf;

  beforeAll(() => cluster.start());
  afterEach(() => cluster.close());
  afterAll(async () => {
    await cluster.remove();
    authority.remove();
  });

  /** What systemd says about the member of each machine. */
  function services(property: string): Record<string, string> {
    const ask = `systemctl show etcd.service --value --property=${property}`;
    return Object.fromEntries(cluster.hosts.map((host) => [host.name, host.inside(ask).trim()]));
  }

  /** The members in the order in which systemd has started them last. The machines have the same monotonic clock. */
  function order(): string[] {
    const times = Object.entries(services("ExecMainStartTimestampMonotonic"));
    return times.sort(([, a], [, b]) => Number(a) - Number(b)).map(([name]) => name);
  }

  async function expectHealthy(): Promise<void> {
    const { spec } = cluster.earlier!;
    await verifyMembership(new Cluster(cluster.ports(spec), spec));
  }

  test("members are installed through sudo, and start when a machine starts", async () => {
    const { preview, outcome } = await cluster.up(cluster.request({}));
    expect(outcome.steps).toEqual(preview.plan);
    expect(await cluster.plan(cluster.request({}))).toEqual([]);
    const all = (value: string) => ({ "etcd-0": value, "etcd-1": value, "etcd-2": value });
    expect(services("ActiveState")).toEqual(all("active"));
    expect(services("UnitFileState")).toEqual(all("enabled"));
    expect(services("User")).toEqual(all("etcd"));
    expect(services("NRestarts")).toEqual(all("0"));
  });

  test("TLS is added without a failed write, and systemd restarts the members in the planned order", async () => {
    server = cluster.leaf(authority, "server");
    const writer = new Writer(addresses, [{ scheme: "http" }, overTls(authority, server)], "add/").start();
    const { preview, outcome } = await cluster.up(cluster.request({ tls: {} }, [authority], { server }));
    expectUndisturbed(await writer.stop());
    expect(preview.operation).toBe("add");
    expect(outcome.steps).toEqual(preview.plan);
    const restarted = outcome.restarts.map(({ member }) => member);
    expect(restarted).toHaveLength(6);
    expect(order()).toEqual(restarted.slice(3));
    await expectHealthy();
  });

  test("new certificates of the same CA are served without a restart", async () => {
    const before = services("InvocationID");
    server = cluster.leaf(authority, "rotated");
    const { outcome } = await cluster.up(cluster.request({ tls: {} }, [authority], { server }));
    expect(outcome.steps).toEqual(["install the certificate server on every host"]);
    expect(services("InvocationID")).toEqual(before);
    await expectHealthy();
  });

  test("a member serves again after its machine has rebooted", async () => {
    const writer = new Writer(addresses, [overTls(authority, server)], "reboot/").start();
    await cluster.hosts[1]!.reboot();
    await expectHealthy();
    expectWritesKept(await writer.stop());
    expect(await cluster.plan(cluster.request({ tls: {} }, [authority], { server }))).toEqual([]);
  });

  test("the cluster serves again after a power cut of all machines, with its data", async () => {
    const writer = new Writer(addresses, [overTls(authority, server)], "power/").start();
    await new Promise((resolve) => setTimeout(resolve, 5000));
    await Promise.all(cluster.hosts.map((host) => host.stop()));
    await cluster.start();
    await expectHealthy();
    expect((await writer.stop()).lost).toEqual([]);
  });

  test("TLS is removed without a failed write, and no key stays on the machines", async () => {
    const writer = new Writer(addresses, [overTls(authority, server), { scheme: "http" }], "remove/").start();
    const { preview, outcome } = await cluster.up(cluster.request({}));
    expectUndisturbed(await writer.stop());
    expect(preview.operation).toBe("remove");
    expect(outcome.steps).toEqual(preview.plan);
    const restarted = outcome.restarts.map(({ member }) => member);
    expect(restarted).toHaveLength(6);
    expect(order()).toEqual(restarted.slice(3));
    await expectHealthy();
    expect(await cluster.plan(cluster.request({}))).toEqual([]);
    expect(cluster.hosts.map((host) => host.inside("ls /etc/etcd/tls"))).toEqual(["", "", ""]);
  });
});
