import { problemsOf } from "../problems-of";

const TLS = { issuerRef: { name: "ca" } };
const secretName = "etcd-root";
const app = { name: "app", secretName: "etcd-app", permissions: [{ prefix: "/app/" }] };

test.each<[string, Record<string, unknown>, string, RegExp]>([
  ["a user twice", { auth: { secretName, users: [app, app] } }, "etcd:auth.users[1].name", /must be unique/],
  ["root", { auth: { secretName, users: [{ ...app, name: "root" }] } }, "etcd:auth.users[0].name", /must not be root/],
  [
    "a user who cannot prove who it is",
    { auth: { secretName, users: [{ name: "app" }] } },
    "etcd:auth.users[0].secretName",
    /neither a password nor a client certificate/,
  ],
  [
    "a permission for nothing",
    { auth: { secretName, users: [{ ...app, permissions: [{ access: "read" }] }] } },
    "etcd:auth.users[0].permissions[0]",
    /either prefix or key/,
  ],
  [
    "a permission for a key and a prefix",
    { auth: { secretName, users: [{ ...app, permissions: [{ prefix: "/a", key: "/b" }] }] } },
    "etcd:auth.users[0].permissions[0]",
    /either prefix or key/,
  ],
])("refuses %s", (_, config, path, rule) => {
  expect(problemsOf(config)).toEqual([expect.objectContaining({ path, rule: expect.stringMatching(rule) })]);
});

test("with client certificates, users need no password", () => {
  const auth = { secretName, enabled: true, users: [{ name: "app", permissions: [{ prefix: "" }] }] };
  expect(problemsOf({ tls: TLS, auth, backup: { schedule: "0 3 * * *" } })).toEqual([]);
});

test("backups need no client certificate: they use the password of root", () => {
  expect(problemsOf({ auth: { secretName, enabled: true }, backup: { schedule: "0 3 * * *" } })).toEqual([]);
});
