import { carryOutHosts } from "../../../engine/update";
import { HostsCluster } from "../ssh/cluster";
import { describeWithMachines, machines } from "./machine";

jest.setTimeout(300_000);

describeWithMachines("a machine that others use, too", () => {
  const etcd = { path: "/usr/bin/true" };
  const cluster = new HostsCluster(machines(1), { binary: etcd });
  const machine = cluster.hosts[0]!;

  beforeAll(() => cluster.start());
  afterEach(() => cluster.close());
  afterAll(() => cluster.remove());

  /** Preview and update must refuse, and leave the machine as it is. Returns the error. */
  async function refused(): Promise<string> {
    const request = cluster.request({});
    const before = machine.changes;
    const planned = await cluster.plan(request).then(String, ({ message }: Error) => message);
    const updated = carryOutHosts(cluster.ports(request.spec), request);
    await expect(updated).rejects.toThrow(planned);
    expect(machine.changes).toBe(before);
    return planned;
  }

  test("a service that a package has installed is refused", async () => {
    const unit = "/usr/lib/systemd/system/etcd.service";
    machine.inside(`printf '[Service]\\nExecStart=/usr/bin/sleep 1000\\n' >${unit}; systemctl daemon-reload`);
    expect(await refused()).toMatch(/^etcd:service = "etcd": etcd-0 has a service .*\/systemd\/system\/etcd.service/);
    machine.inside("systemctl mask etcd.service");
    expect(await refused()).toMatch(/^etcd:service = "etcd"/);
    machine.inside(`systemctl unmask etcd.service; rm ${unit}; systemctl daemon-reload`);
  });

  test("a service that is an alias of another one is refused", async () => {
    const units = "/etc/systemd/system";
    machine.inside(`printf '[Service]\\nExecStart=/usr/bin/true\\n' >${units}/store.service`);
    machine.inside(`ln -s store.service ${units}/etcd.service; systemctl daemon-reload`);
    expect(await refused()).toContain("/etc/systemd/system/store.service");
    machine.inside(`rm ${units}/etcd.service ${units}/store.service; systemctl daemon-reload`);
  });

  test("data of another program is refused", async () => {
    machine.inside("mkdir -p /var/lib/etcd/default/member");
    expect(await refused()).toMatch(/^etcd:dataDir = "\/var\/lib\/etcd": etcd-0 has files in this directory: default/);
    machine.inside("rm -r /var/lib/etcd");
  });

  test("a user whose sudo asks for a password is refused, and the error says what to allow", async () => {
    machine.user = "clerk";
    expect(await refused()).toMatch(
      /^etcd-0: ssh.user clerk must be allowed .* without a password \(sudo: a password is/,
    );
  });
});
