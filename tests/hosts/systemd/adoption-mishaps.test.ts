import { eventually, findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { HostsCluster } from "../ssh/cluster";
import { setUpByHand, write } from "../ssh/hand-made";
import { describeWithMachines, machines } from "./machine";

jest.setTimeout(600_000);

const UNIT = "/etc/systemd/system/etcd.service";

/** Kills etcd each time it has served on this package's unit for a few seconds. */
const CRASHES = `while sleep 1; do
  grep -q pulumi-etcd ${UNIT} && systemctl --quiet is-active etcd && sleep 5 && grep -q pulumi-etcd ${UNIT} && systemctl kill -s KILL etcd
done`;

describeWithMachines("three machines whose etcd was set up by hand", () => {
  const cluster = new HostsCluster(machines(3), { adopt: true, settings: { autoCompaction: { retention: 0 } } });
  const { hosts } = cluster;
  const [first] = hosts;
  const units = () => hosts.map((host) => host.inside(`cat ${UNIT}; stat -c %U /var/lib/etcd/member`));
  const database = () => first.inside("systemctl show database --value --property=MainPID");
  const serving = () =>
    eventually(async () => {
      for (const host of hosts) host.inside("systemctl is-active etcd");
    }, 60_000);
  const failure = (work: Promise<unknown>) => work.then(String, ({ message }: Error) => message);
  let running: string;

  beforeAll(async () => {
    for (const host of hosts) host.install("/usr/local/bin/etcd", findEtcd()!);
    await cluster.start();
    setUpByHand(hosts);
    await serving();
  });
  afterEach(() => cluster.close());
  afterAll(() => cluster.remove());

  test("a unit that requires the previous name of etcd's unit is named, and runs through the renaming", async () => {
    const file = "/etc/systemd/system/database.service";
    first.inside(`systemctl disable --now etcd; mv ${UNIT} /etc/systemd/system/store.service`);
    write(first, file, "[Unit]\nRequires=store.service\n[Service]\nExecStart=/bin/sleep infinity");
    first.inside("systemctl daemon-reload; systemctl start store database");
    running = database();

    const refusal = await failure(cluster.preview(cluster.request({})));
    expect(refusal).toContain(`database.service has Requires=store.service (${file})`);
    const wanted = /add the line (\S+) below it/.exec(refusal)![1];
    first.inside(`sed -i 's/^Requires=store.service/Requires=\\n${wanted}/' ${file}; systemctl daemon-reload`);
    first.inside(/rename the unit.*?`(.*?)`/.exec(refusal)![1]);
    await serving();
    expect([wanted, database()]).toEqual(["Wants=etcd.service", running]);
  });

  test.each([
    ["the first member", true],
    ["the last member", false],
  ])("%s gets its unit back if it serves and then crashes", async (_, isFirst) => {
    const before = units();
    const request = cluster.request({ user: "etcd" });
    const order = (await cluster.preview(request)).steps.filter(({ kind }) => kind === "restart");
    const victim = hosts.find(({ name }) => name === order.at(isFirst ? 0 : -1)!.member)!;
    write(victim, "/run/crashes", CRASHES);
    victim.inside("systemd-run --unit=crashes --collect sh /run/crashes");

    expect(await failure(cluster.up(request))).toContain(`previous unit, drop-ins and file owners of ${victim.name}`);
    await serving();
    expect(hosts.filter((__, index) => units()[index] === before[index])).toEqual(isFirst ? hosts : [victim]);
    victim.inside("systemctl stop crashes");
  });

  test("the adoption is final once all members have kept running", async () => {
    await cluster.up(cluster.request({ user: "etcd" }));
    for (const host of hosts) expect(host.inside("ls /etc/etcd/pulumi-etcd")).not.toMatch(/unadopted|previous/);
    expect(units()).toEqual(hosts.map(() => expect.stringContaining("Made by pulumi-etcd")));
    expect(database()).toBe(running);
  });
});
