import "./world/quick";
import type { EtcdSpec, UserSpec } from "../../config";
import { killEverywhere, plainSpec, Scenario, tlsSpec } from "./world";

const base64 = (text: string) => Buffer.from(text).toString("base64");

/** Somebody writes the Secret of a user. */
function putSecret({ world }: Scenario, username: string, password: string, formerPassword?: string): void {
  const name = `etcd-${username}`;
  const resourceVersion = String(Number(world.secrets.get(name)?.metadata.resourceVersion ?? 0) + 1);
  const former = formerPassword !== undefined && { formerPassword: base64(formerPassword) };
  const data = { username: base64(username), password: base64(password), ...former };
  const metadata = { name, namespace: "data", resourceVersion };
  world.secrets.set(name, { apiVersion: "v1", kind: "Secret", metadata, type: "kubernetes.io/basic-auth", data });
}

const APP: UserSpec = {
  name: "app",
  secretName: "etcd-app",
  permissions: [{ access: "readwrite", prefix: "/app/" }],
};

function specWith(auth: Partial<NonNullable<EtcdSpec["auth"]>>): EtcdSpec {
  return { ...tlsSpec(), auth: { secretName: "etcd-root", ...auth } };
}

async function settled(): Promise<Scenario> {
  const scenario = await Scenario.settled(tlsSpec());
  putSecret(scenario, "root", "first");
  putSecret(scenario, "app", "second");
  return scenario;
}

const PERMISSION = { access: "readwrite", key: "/app/", rangeEnd: "/app0" };

test("users and roles come before authentication is turned on, and an update without changes does nothing", async () => {
  const scenario = await settled();
  const spec = specWith({ enabled: true, users: [APP] });
  const { preview } = await scenario.once(spec);
  expect(preview.notes.filter((line) => line.startsWith("users: "))).toEqual([
    "users: create the role root",
    "users: create the user root",
    "users: give root the role root",
    "users: create the role app",
    "users: let app read and write keys that begin with /app/",
    "users: create the user app",
    "users: give app the role app",
    "users: turn authentication on",
  ]);
  const { world } = scenario;
  expect(world.etcdUser).toEqual({ name: "root", password: "first" });
  expect(world.accounts.known).toEqual({
    users: { root: ["root"], app: ["app"] },
    roles: { root: [], app: [PERMISSION] },
  });
  await scenario.checkQuiet(spec);
  scenario.verify();
});

test("a changed password is set, a changed permission replaced, and a user that is no longer listed deleted", async () => {
  const scenario = await settled();
  const job: UserSpec = { name: "job", permissions: [] };
  await scenario.once(specWith({ enabled: true, users: [APP, job] }));
  putSecret(scenario, "app", "third");
  const reader: UserSpec = {
    ...APP,
    permissions: [
      { access: "read", prefix: "/app/" },
      { access: "write", key: "/beat" },
    ],
  };
  const { planned } = await scenario.once(specWith({ enabled: true, users: [reader] }));
  expect(planned.filter((line) => line.startsWith("users: "))).toEqual([
    "users: delete the user job",
    "users: delete the role job",
    "users: let app read keys that begin with /app/",
    "users: let app write the key /beat",
    "users: set the password of app",
  ]);
  expect(scenario.world.accounts.passwords.app).toBe("third");
  scenario.verify();
});

const SET_ROOT = "users: set the password of root";

test("root's certificate sets a new password, before the snapshot that needs it", async () => {
  const scenario = await settled();
  const { backup } = tlsSpec(3, { backup: { schedule: "0 * * * *", before: true } });
  await scenario.once({ ...specWith({ enabled: true }), backup });
  putSecret(scenario, "root", "another");
  const { tls } = tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } });
  const spec = { ...specWith({ enabled: true }), backup, tls };
  const { planned, recorded } = await scenario.once(spec);
  expect([recorded[0], recorded]).toEqual([SET_ROOT, planned]);
  expect(recorded.join()).toContain("snapshot");
  expect(scenario.world.etcdUser).toEqual({ name: "root", password: "another" });
  await scenario.checkQuiet(spec, 1);
  scenario.verify();
});

test.each([
  ["without root's certificate", plainSpec(), "etcd-root"],
  ["in another Secret, which an older config may name", tlsSpec(), "etcd-old"],
])("a new password of root %s needs formerPassword", async (_, base, secretName) => {
  const scenario = await Scenario.settled(base);
  const put = (...passwords: [string, string?]): void => {
    putSecret(scenario, "root", ...passwords);
    scenario.world.secrets.set(secretName, scenario.world.secrets.get("etcd-root")!);
  };
  put("first");
  await scenario.once({ ...base, auth: { secretName: "etcd-root", enabled: true } });
  const spec = { ...base, auth: { secretName, enabled: true } };
  put("another");
  await expect(scenario.once(spec)).rejects.toThrow(/invalid user ID or password.*etcd still has as formerPassword/s);
  put("another", "first");
  expect((await scenario.once(spec)).recorded[0]).toBe(SET_ROOT);
  expect(scenario.world.etcdUser).toEqual({ name: "root", password: "another" });
  await scenario.checkQuiet(spec, 1);
  put("another");
  await scenario.checkQuiet(spec, 1);
  scenario.verify();
});

test("authentication is turned off, and the users stay", async () => {
  const scenario = await settled();
  await scenario.once(specWith({ enabled: true, users: [APP] }));
  const { preview } = await scenario.once(specWith({ enabled: false, users: [APP] }));
  expect(preview.notes).toContain("users: turn authentication off");
  expect(scenario.world.etcdUser).toBeUndefined();
  expect(Object.keys(scenario.world.accounts.known.users)).toEqual(["root", "app"]);
});

test("killed at every step, the next update finishes the rest", async () => {
  const spec = specWith({ enabled: true, users: [APP] });
  const steps = await killEverywhere(async (kill) => {
    const scenario = await settled();
    scenario.disturb([kill]);
    await scenario.until(spec);
    expect(scenario.world.etcdUser).toEqual({ name: "root", password: "first" });
    expect(scenario.world.accounts.known.roles.app).toEqual([PERMISSION]);
    await scenario.checkQuiet(spec);
    scenario.verify();
    return scenario;
  });
  expect(steps).toBeGreaterThan(8);
});

test("a Secret with another name, or another user than root, is refused in the preview", async () => {
  const scenario = await settled();
  const wrong = { ...APP, name: "other" };
  await expect(scenario.once(specWith({ users: [wrong] }))).rejects.toThrow(
    /etcd:auth\.users\[other\]\.secretName = "etcd-app": has the username app instead of other/,
  );
  const spec = {
    ...specWith({ enabled: true, users: [] }),
    auth: { secretName: "etcd-app", enabled: true, users: [] },
  };
  await expect(scenario.once(spec)).rejects.toThrow(/must have the user root to turn authentication on/);
});

test("without the list all users stay, also when a list without them comes later", async () => {
  const scenario = await settled();
  await scenario.once(specWith({ enabled: true, users: [APP] }));
  await scenario.once(specWith({ enabled: true }));
  await scenario.once(specWith({ enabled: true, users: [{ name: "reader", permissions: [] }] }));
  expect(Object.keys(scenario.world.accounts.known.users)).toEqual(["root", "app", "reader"]);
});

test("a wider prefix is granted before the narrower one is revoked", async () => {
  const scenario = await settled();
  await scenario.once(specWith({ enabled: true, users: [APP] }));
  const wider: UserSpec = { ...APP, permissions: [{ access: "readwrite", prefix: "/" }] };
  const { preview } = await scenario.once(specWith({ enabled: true, users: [wider] }));
  expect(preview.notes.filter((line) => line.startsWith("users: "))).toEqual([
    "users: let app read and write keys that begin with /",
    "users: no longer let app read and write keys that begin with /app/",
  ]);
});

test.each([
  ["the key", specWith({ users: [APP] })],
  ["the key and the users", specWith({})],
])("a revert that removes %s says once that authentication stays on, and how to turn it off", async (_, reverted) => {
  const scenario = await settled();
  await scenario.once(specWith({ enabled: true, users: [APP] }));
  const { preview, warnings } = await scenario.once(reverted);
  const told = [expect.stringMatching(/^authentication stays on.*etcd:auth.enabled: false/s)];
  expect([preview.warnings, warnings]).toEqual([told, told]);
  expect((await scenario.once(reverted)).preview.warnings).toEqual([]);
  expect(scenario.world.etcdUser).toBeDefined();
  await scenario.once(specWith({ enabled: false }));
  expect(scenario.world.etcdUser).toBeUndefined();
  expect((await scenario.once(specWith({}))).preview.warnings).toEqual([]);
});

test("the error for a missing Secret advises only what the config allows", async () => {
  const scenario = await Scenario.settled(tlsSpec());
  const spec = specWith({ enabled: true, users: [APP] });
  await expect(scenario.once(spec)).rejects.toThrow(/etcd-root does not exist.*or name a Secret that exists/s);
  putSecret(scenario, "root", "first");
  await expect(scenario.once(spec)).rejects.toThrow(
    /etcd-app does not exist.*username=app .*or name a Secret that exists/s,
  );
  putSecret(scenario, "app", "second");
  await scenario.once(spec);
  await scenario.checkQuiet(spec);
});

test("the preview of new users knows all that the workload is made from", async () => {
  const scenario = await settled();
  const { trustRevision, spec } = scenario.state.dynamic.outputs("rollout");
  for (const auth of [{ users: [APP] }, { users: [APP], enabled: true }]) {
    const predicted = (await scenario.once(specWith(auth))).preview.outputs.get("rollout");
    expect([predicted.trustRevision, predicted.spec.podDefaults]).toEqual([trustRevision, spec.podDefaults]);
  }
});

test("removing `auth` together with TLS is refused, and the advice turns authentication off", async () => {
  const scenario = await settled();
  await scenario.once(specWith({ enabled: true, users: [APP] }));
  await expect(scenario.once(plainSpec())).rejects.toThrow("also set etcd:auth.enabled to false, and remove both keys");
  await scenario.once({ ...plainSpec(), auth: { secretName: "etcd-root", enabled: false } });
  await scenario.once(plainSpec());
  scenario.checkReached(plainSpec());
  await scenario.checkQuiet(plainSpec());
  scenario.verify();
});
