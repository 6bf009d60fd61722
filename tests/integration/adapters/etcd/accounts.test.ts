import { Etcd3 } from "etcd3";
import { EtcdAdapter } from "../../../../engine/adapters";
import type { AccountChange, EtcdUser, MemberAddress } from "../../../../engine/ports";
import { prefixRange } from "../../../../engine/ports/etcd";
import { accountSteps } from "../../../../engine/users/steps";
import { describeWithEtcd, eventually, TestCluster, type TestMember, testMembers } from "./etcd-process";
import { loopback } from "./plain-members";

jest.setTimeout(60_000);

const DEADLINE_MS = 5_000;
const root: EtcdUser = { name: "root", password: "correct-horse-battery" };
const app = { name: "app", password: "only-my-own-keys", isNew: false };

describeWithEtcd("users and roles in a real etcd", () => {
  let member: TestMember;
  let cluster: TestCluster;
  let etcd: EtcdAdapter;

  const address = (user?: EtcdUser): MemberAddress => {
    const { namespace, pod, host } = member;
    return { namespace, pod, host, scheme: "http", ...(user && { user }) };
  };

  /** Carries out all steps to the wanted accounts, and returns their kinds. */
  async function settle(wanted: Partial<Parameters<typeof accountSteps>[1]>, user?: EtcdUser): Promise<string[]> {
    const live = await etcd.accounts(address(user), DEADLINE_MS);
    const steps = accountSteps(live, { root, accounts: [], dropped: [], ...wanted });
    for (const step of steps) await etcd.changeAccounts(address(user), step, DEADLINE_MS);
    return steps.map(({ kind }) => kind);
  }

  /** Whether the user app may write a key. */
  async function mayWrite(key: string): Promise<boolean> {
    const client = new Etcd3({
      hosts: `http://127.0.0.1:${member.clientPort}`,
      auth: { username: app.name, password: app.password },
    });
    try {
      await client.put(key).value("1");
      return true;
    } catch (error) {
      expect((error as Error).message).toContain("permission denied");
      return false;
    } finally {
      client.close();
    }
  }

  beforeAll(async () => {
    [member] = (await testMembers(1)) as [TestMember];
    cluster = new TestCluster([member], ["--bcrypt-cost", "4"]);
    cluster.start();
    etcd = new EtcdAdapter(loopback([member]));
    await eventually(() => etcd.memberList(address(), DEADLINE_MS));
  });

  afterAll(() => cluster.stop());

  test("a new etcd has none", async () => {
    expect(await etcd.accounts(address(), DEADLINE_MS)).toEqual({ on: false, users: {}, roles: {} });
  });

  test("are created before authentication is turned on, and nothing is left to do afterwards", async () => {
    const permissions = [{ access: "readwrite" as const, ...prefixRange("/app/") }];
    const wanted = { enabled: true, accounts: [{ ...app, permissions }] };
    expect((await settle(wanted)).at(-1)).toBe("enable");
    expect(await etcd.accounts(address(root), DEADLINE_MS)).toMatchObject({
      on: true,
      users: { root: ["root"], app: ["app"] },
      roles: { app: [{ access: "readwrite", key: "/app/", rangeEnd: "/app0" }] },
    });
    expect(await settle(wanted, root)).toEqual([]);
    expect([await mayWrite("/app/1"), await mayWrite("/other")]).toEqual([true, false]);
  });

  test("a permission for every key replaces those for some", async () => {
    const permissions = [{ access: "readwrite" as const, ...prefixRange("") }];
    const wanted = { accounts: [{ ...app, permissions }] };
    expect(await settle(wanted, root)).toEqual(["grant", "revoke"]);
    expect(await mayWrite("/other")).toBe(true);
    expect(await settle(wanted, root)).toEqual([]);
  });

  test("a change whose answer was lost can be repeated", async () => {
    const changes: AccountChange[] = [
      { kind: "add-role", role: "job" },
      { kind: "add-user", user: "job" },
      { kind: "give-role", user: "job", role: "job" },
    ];
    for (const change of [...changes, ...changes]) await etcd.changeAccounts(address(root), change, DEADLINE_MS);
    expect((await etcd.accounts(address(root), DEADLINE_MS)).users.job).toEqual(["job"]);
  });

  test("the previous password of root counts until the new one is set", async () => {
    const strict = { name: "root", password: "another-one" };
    const renewed = { ...strict, formerPassword: root.password };
    expect(await etcd.authentication(address(renewed), DEADLINE_MS)).toEqual({ on: true });
    expect((await etcd.authentication(address(strict), DEADLINE_MS)).denied).toContain("invalid user ID or password");
    const change = (password: string) => ({ kind: "set-password", user: "root", password }) as const;
    await etcd.changeAccounts(address(renewed), change(strict.password), DEADLINE_MS);
    expect(await etcd.authentication(address(renewed), DEADLINE_MS)).toEqual({ on: true });
    await etcd.changeAccounts(address(strict), change(root.password), DEADLINE_MS);
  });

  test("are deleted, and authentication is turned off", async () => {
    expect(await settle({ enabled: false, dropped: ["job", "app"] }, root)).toEqual([
      "disable",
      ...["delete-user", "delete-role", "delete-user", "delete-role"],
    ]);
    const { on, users } = await etcd.accounts(address(), DEADLINE_MS);
    expect({ on, users }).toEqual({ on: false, users: { root: ["root"] } });
  });
});
