import "../../../simulation/world/quick";
import { EtcdAdapter } from "../../../../engine/adapters";
import { APP, JOB, PasswordStory, WEB } from "../../../simulation/world/password-story";
import { refresh, up } from "../../../simulation/world/program";
import { describeWithEtcd, eventually, TestCluster, type TestMember, testMembers } from "./etcd-process";
import { loopback } from "./plain-members";

jest.setTimeout(60_000);

describeWithEtcd("updates in the simulated world, with the auth store of a real etcd", () => {
  let member: TestMember;
  let cluster: TestCluster;
  let etcd: EtcdAdapter;
  let story: PasswordStory;

  const address = (user) => ({ namespace: member.namespace, pod: member.pod, host: member.host, scheme: "http", user });

  function withRealUsers(run) {
    return story.faults.run((ports) => {
      const get = (port, call) =>
        ["accounts", "changeAccounts", "authentication"].includes(call)
          ? ({ user }, ...rest) => etcd[call](address(user), ...rest)
          : port[call];
      return run({ ...ports, etcd: new Proxy(ports.etcd, { get }) });
    });
  }

  const update = (change) => withRealUsers((ports) => up(ports, story.spec(change), story.state));

  async function revision() {
    const metrics = await (await fetch(`http://127.0.0.1:${member.clientPort}/metrics`)).text();
    return Number(/^etcd_debugging_auth_revision (\d+)/m.exec(metrics)[1]);
  }

  /** How often an update changes the auth store. */
  async function changesBy(change) {
    const before = await revision();
    await update(change);
    return (await revision()) - before;
  }

  beforeEach(async () => {
    [member] = await testMembers(1);
    cluster = new TestCluster([member], ["--bcrypt-cost", "4"]);
    cluster.start();
    etcd = new EtcdAdapter(loopback([member]));
    await eventually(() => etcd.memberList(address(), 5000));
    story = new PasswordStory({ replicas: 1 });
    await update();
  });

  afterEach(() => cluster.stop());

  test("nothing but another password changes it", async () => {
    expect(await changesBy()).toBe(0);
    for (const name of ["app", "root"]) story.putPassword(name, "first", { formerPassword: "older" });
    expect(await changesBy()).toBe(0);
    await withRealUsers((ports) => refresh(ports, story.state));
    expect(await changesBy()).toBe(0);
    expect(story.state.dynamic.resources.delete("authentication ")).toBe(true);
    expect(await changesBy()).toBe(0);
    const unrelated = { rollout: { restart: "once" }, tls: { rotate: "1" } };
    expect(await changesBy(unrelated)).toBe(0);
    story.putPassword("app", "second");
    expect([await changesBy(unrelated), await changesBy(unrelated)]).toEqual([1, 0]);
  });

  test("a password that somebody has changed in etcd alone stays", async () => {
    const change = { kind: "set-password", user: "app", password: "by hand" };
    await etcd.changeAccounts(address({ name: "root", password: "first" }), change, 5000);
    expect(await changesBy()).toBe(0);
    expect(await changesBy({ rollout: { restart: "once" } })).toBe(0);
  });

  test("two permissions for the same keys add up, and do not replace each other in every update", async () => {
    const permissions = ["read", "write"].map((access) => ({ prefix: "/job/", access }));
    const change = { auth: { users: [APP, { ...JOB, permissions }, WEB] } };
    expect([await changesBy(change), await changesBy(change)]).toEqual([1, 0]);
    const { roles } = await etcd.accounts(address({ name: "root", password: "first" }), 5000);
    expect(roles.job).toMatchObject([{ access: "readwrite" }]);
  });

  test("a password that etcd would ignore gets a warning instead", async () => {
    story.putPassword("web", "first");
    const change = { auth: { users: [APP, JOB, { ...WEB, secretName: "etcd-web" }] } };
    expect(await changesBy(change)).toBe(0);
    expect((await update(change)).preview.warnings.join()).toContain("etcd:auth.users[web].secretName has no effect");
  });

  test("while authentication is off, a password is set once for each version of its Secret", async () => {
    const off = { auth: { enabled: false } };
    await update(off);
    story.putPassword("app", "second");
    expect([await changesBy(off), await changesBy(off)]).toEqual([1, 0]);
  });
});
