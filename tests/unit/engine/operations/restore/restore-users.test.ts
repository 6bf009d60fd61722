import "../../../../simulation/world/quick";
import { Stack } from "../../../../simulation/world/data";

const user = (name: string) => ({ name, secretName: name, permissions: [{ access: "read", prefix: `/${name}/` }] });
const auth = (...names: string[]) => ({ secretName: "root", enabled: true, users: names.map(user) });

function putSecret({ world }: Stack, username: string, password: string, former?: { formerPassword: string }): void {
  const fields = Object.entries({ username, password, ...former });
  const data = Object.fromEntries(fields.map(([key, text]) => [key, Buffer.from(text).toString("base64")]));
  const metadata = { name: username, resourceVersion: String(world.now()) };
  world.secrets.set(username, { apiVersion: "v1", kind: "Secret", type: "kubernetes.io/basic-auth", metadata, data });
}

let stack: Stack;
let restore: string;
beforeEach(async () => {
  stack = await Stack.running({ tls: true, replicas: 1 });
  for (const name of ["root", "app", "guest"]) putSecret(stack, name, "old");
  await stack.succeed({ auth: auth("app", "guest") });
  restore = stack.snapshot();
});
afterEach(() => stack.verifyHealthy());

test("a user keeps the password of its Secret", async () => {
  putSecret(stack, "app", "new");
  await stack.succeed();
  await stack.succeed({ restore });
  expect(stack.world.accounts.passwords.app).toBe("new");
});

test("nobody needs the password that root had at the time, and the way back stays open", async () => {
  putSecret(stack, "root", "new", { formerPassword: "old" });
  await stack.succeed();
  putSecret(stack, "root", "new");
  await stack.succeed({ restore });
  expect(stack.world.etcdUser?.password).toBe("new");
  await stack.succeed({ restore: stack.world.snapshots.saved!.name });
});

test.each(["an earlier", "the same"])("a user that %s update deletes does not come back", async (when) => {
  if (when === "an earlier") await stack.succeed({ auth: auth("app") });
  for (const value of [restore, `${restore}/2`]) {
    await stack.succeed({ auth: auth("app"), restore: value });
    expect(Object.keys(stack.world.accounts.known.users)).toEqual(["root", "app"]);
  }
});

test("a snapshot from before authentication does not turn it off", async () => {
  await stack.succeed({ auth: { secretName: "root" }, restore: stack.world.snapshots.ordinary[0] });
  expect(stack.world.etcdUser).toEqual({ name: "root", password: "old" });
});

test("a deleted user does not come back with a snapshot after the config has lost its list", async () => {
  await stack.succeed({ auth: auth("app") });
  await stack.succeed({ auth: undefined, restore });
  expect(Object.keys(stack.world.accounts.known.users)).toEqual(["root", "app"]);
});

test("a snapshot does not bring back a permission", async () => {
  const narrowed = { ...auth(), users: [user("app"), { ...user("guest"), permissions: [] }] };
  await stack.succeed({ auth: narrowed, restore });
  expect(stack.world.accounts.known.roles.guest).toEqual([]);
});

describe("with restore.from", () => {
  const from = (claim: string): object => {
    const object = { kind: "PersistentVolumeClaim", metadata: { name: claim }, spec: {}, status: { phase: "Bound" } };
    stack.world.surroundings.set(`PersistentVolumeClaim/${claim}`, object);
    const content = stack.world.snapshots.files.get(restore)!;
    content.accounts.users.legacy = ["guest"];
    content.passwords = { root: "theirs", app: "theirs", guest: "theirs", legacy: "theirs" };
    return { claim };
  };

  test.each([
    ["a list", { ...auth(), users: [user("app"), { name: "guest" }] }, ["root", "app", "guest"]],
    ["no list", { secretName: "root" }, ["root"]],
    ["no auth", undefined, ["root"]],
  ])("a clone with %s keeps no user or password of its source", async (_, config, users) => {
    const changes = { auth: config, restore, from: from("production-backups") };
    expect((await stack.preview(changes)).notes.join()).toContain("its users and passwords are removed");
    await stack.succeed(changes);
    const { known, passwords } = stack.world.accounts;
    expect(Object.keys(known.users)).toEqual(users);
    expect(users.map((name) => passwords[name])).not.toContain("theirs");
  });

  test("the cluster's own snapshots keep the users that somebody has created by hand", async () => {
    await stack.succeed({ restore, from: from("db-backups") });
    expect(stack.world.accounts.passwords).toMatchObject({ legacy: "theirs", app: "old" });
    expect(stack.world.accounts.known.users.legacy).toEqual(["guest"]);
  });
});
