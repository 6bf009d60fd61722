import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { Cluster } from "../../../engine/cluster";
import { verifyMembership } from "../../../engine/update";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { TestAuthority } from "../../integration/adapters/etcd/tls-material";
import { HostsCluster } from "../ssh/cluster";
import { setUpByHand, write } from "../ssh/hand-made";
import { expectUndisturbed, overTls, Writer } from "../ssh/writer";
import { describeWithMachines, machines } from "./machine";

jest.setTimeout(600_000);

describeWithMachines("a machine whose etcd was set up by hand", () => {
  const cluster = new HostsCluster(machines(1), { adopt: true, settings: { autoCompaction: { retention: 0 } } });
  const machine = cluster.hosts[0]!;
  const [old, next] = [new TestAuthority("old-ca"), new TestAuthority("new-ca")];
  const previous = cluster.leaf(old, "kubernetes");
  const server = cluster.leaf(next, "server");
  const request = () => cluster.request({ tls: {}, acceptChanges: ["clients"] }, [next], { server });

  beforeAll(async () => {
    const folder = join(machine.folder, "written/usr/local/bin");
    mkdirSync(folder, { recursive: true });
    copyFileSync(findEtcd()!, join(folder, "etcd"));
    await cluster.start();
    machine.inside("mkdir -p /etc/systemd/system/etcd.service.d");
    write(machine, "/etc/systemd/system/etcd.service.d/override.conf", "[Service]\nNice=-5");
    setUpByHand([machine], { authority: old, leaf: previous, clientsOnly: true });
  });
  afterEach(() => cluster.close());
  afterAll(async () => {
    await cluster.remove();
    for (const authority of [old, next]) authority.remove();
  });

  function property(name: string): string {
    return machine.inside(`systemctl show etcd.service --value --property=${name}`).trim();
  }

  test("is refused for a drop-in that systemd has not read yet, until that is removed", async () => {
    const path = "/etc/systemd/system/etcd.service.d/site.conf";
    const limit = machine.inside(`prlimit --pid ${property("MainPID")} --nofile --output HARD --noheadings`).trim();
    write(machine, path, "[Service]\nWatchdogSec=5\nLimitNOFILE=1000");
    const refusal = await cluster.plan(request()).catch((error) => error.message);
    machine.inside(`rm ${path}; systemctl daemon-reload`);
    expect(refusal).toContain(`has WatchdogSec= in ${path}`);
    expect(refusal).toContain(`may open ${limit} files`);
  });

  test("is adopted, and its drop-in stays in force", async () => {
    const writer = new Writer([machine.address], [overTls(old, previous), overTls(next, server)], "adoption/");
    writer.ways = writer.ways.map((way) => ({ ...way, ca: old.ca + next.ca }));
    writer.start();
    const { preview, outcome } = await cluster.up(request());
    expectUndisturbed(await writer.stop());
    expect(outcome.steps).toEqual(preview.plan);
    expect(await cluster.plan(request())).toEqual([]);
    expect([property("User"), property("Nice"), property("NRestarts")]).toEqual(["etcd", "-5", "0"]);
    expect(property("UnitFileState")).toBe("enabled");
  });

  test("serves again after its machine has rebooted", async () => {
    await machine.reboot();
    const { spec } = request();
    await verifyMembership(new Cluster(cluster.ports(spec), spec));
  });
});
