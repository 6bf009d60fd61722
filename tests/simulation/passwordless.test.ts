import "./world/quick";
import { Refusal } from "../../engine/cluster";
import { Scenario, tlsSpec } from "./world";
import { CA_A } from "./world/client-story";
import { GitOpsStory } from "./world/gitops";

const TLS = { ...CA_A, clients: [{ name: "orders" }] };
const user = (name, hasPassword) => ({
  name,
  ...(hasPassword && { secretName: `etcd-${name}` }),
  permissions: [{ prefix: "/orders/" }],
});
const config = (tls, users, enabled = true) => ({
  tls,
  auth: { secretName: "etcd-root", enabled, users },
  // These tests remove TLS in one update.
  ...(!tls && { acceptChanges: ["client/orders"] }),
});
const spec = (...args) => tlsSpec(1, config(...args));
const REFUSED = /auth\.users\[orders\].*could not sign in.*replace it with a user that has another name/s;

function putSecrets({ world }) {
  for (const username of ["root", "orders", "orders2"]) {
    const data = { username: btoa(username), password: btoa("example") };
    const metadata = { name: `etcd-${username}`, namespace: "data", resourceVersion: "1" };
    world.secrets.set(metadata.name, { apiVersion: "v1", kind: "Secret", metadata, data });
  }
}

async function begin(hasPassword = false, enabled = true) {
  const scenario = await Scenario.settled(tlsSpec(1, { tls: TLS }));
  putSecrets(scenario);
  await scenario.once(spec(TLS, [user("orders", hasPassword)], enabled));
  return scenario;
}

test.each([
  ["TLS is removed", undefined, [user("orders", true)]],
  ["TLS is removed with the list of users", undefined, undefined],
  ["members stop asking for certificates", { ...TLS, client: { auth: "none" } }, [user("orders", true)]],
  ["its certificate is removed", CA_A, [user("orders", true)]],
  [
    "its certificate loses the name",
    { ...CA_A, clients: [{ name: "orders", commonName: "" }] },
    [user("orders", true)],
  ],
])("a user that was created without a password is not cut off if %s", async (_, tls, users) => {
  const scenario = await begin();
  const error = await scenario.once(spec(tls, users)).catch((error) => error);
  expect(error).toBeInstanceOf(Refusal);
  expect(error.message).toMatch(REFUSED);
  scenario.verify();
});

test("pulumi-etcd-update refuses too", async () => {
  const story = await GitOpsStory.running();
  putSecrets(story);
  await story.update(config(TLS, [user("orders")]));
  await expect(story.update(config(undefined, [user("orders", true)]))).rejects.toThrow(REFUSED);
}, 120_000);

test("the advice to add another user works", async () => {
  const scenario = await begin();
  expect(() => spec(undefined, [user("orders")])).toThrow("add a user with another name");
  await scenario.once(spec(TLS, [user("orders"), user("orders2", true)]));
  await scenario.once(spec(undefined, [user("orders2", true)]));
  expect(scenario.world.accounts.passwords.orders2).toBe("example");
});

test("the advice to delete the user works", async () => {
  const scenario = await begin();
  scenario.world.accounts.change({ kind: "delete-user", user: "orders" });
  await scenario.once(spec(undefined, [user("orders", true)]));
  expect(scenario.world.accounts.passwords.orders).toBe("example");
});

test("a user that once had a password gets it back", async () => {
  const scenario = await begin(true);
  await scenario.once(spec(TLS, [user("orders")]));
  await scenario.once(spec(undefined, [user("orders", true)]));
  expect(scenario.world.accounts.passwords.orders).toBe("example");
});

test("authentication stays off if it would lock such a user out", async () => {
  const scenario = await begin(false, false);
  const { world } = scenario;
  await scenario.once(spec(undefined, [user("orders", true)], false));
  const enabled = spec(undefined, [user("orders", true)]);
  await expect(scenario.once(enabled)).rejects.toThrow("etcdctl user delete orders");
  expect(world.etcdUser).toBeUndefined();
  world.accounts.change({ kind: "delete-user", user: "orders" });
  await scenario.once(enabled);
  expect([world.etcdUser.name, world.accounts.passwords.orders]).toEqual(["root", "example"]);
});
