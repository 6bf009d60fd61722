import { parseHosts } from "../../../../../config";
import { Cluster } from "../../../../../engine/cluster";
import { recordedText } from "../../../../../engine/plan";
import { prefixRange } from "../../../../../engine/ports/etcd";
import { restoreAccounts } from "../../../../../engine/users";
import { plainSpec, Scenario, tlsSpec } from "../../../../simulation/world";
import { foreignContent } from "../../../../simulation/world/data/content";
import { TrialEtcd } from "../../../../simulation/world/trial";

/** Restores the accounts of data in which authentication is on. `user`: that of the Secret `admin`. */
async function restored(spec, user = undefined, isOnHosts = false) {
  const { world, faults } = new Scenario(plainSpec());
  const data = { username: btoa(user ?? ""), password: btoa("pw") };
  if (user) world.secrets.set("admin", { kind: "Secret", type: "kubernetes.io/basic-auth", metadata: {}, data });
  const accounts = { on: true, users: { root: ["root"] }, roles: { root: [] } };
  const content = foreignContent({ accounts, passwords: { root: "unknown" } });
  await faults.run(({ kube, ...ports }) => {
    const cluster = new Cluster({ ...ports, ...(!isOnHosts && { kube }), etcd: new TrialEtcd("", content) }, spec);
    return restoreAccounts(cluster, {}, { wasOn: false, deleted: [], isClone: false });
  });
  return content;
}

test("data with authentication is refused if nobody could log in to it", async () => {
  await expect(restored(plainSpec())).rejects.toThrow(/^etcd:auth.secretName: is required.*any password/);
  const { spec } = parseHosts({ hosts: [{ name: "db-0", address: "10.0.0.1" }] }, []);
  await expect(restored(spec, undefined, true)).rejects.toThrow(/^etcd:rootPassword: is required.*any password/);
});

test("a client certificate is enough", async () => {
  expect((await restored(tlsSpec())).passwords).toEqual({ root: "unknown" });
});

test("a Secret that is missing ends the restore at once", async () => {
  await expect(restored(plainSpec(3, { auth: { secretName: "admin" } }))).rejects.toThrow(/^etcd:auth.secretName/);
});

test("an administrator of another name than root is added", async () => {
  const { accounts, passwords } = await restored(plainSpec(3, { auth: { secretName: "admin" } }), "ops");
  expect([accounts.on, accounts.users.ops, passwords.ops]).toEqual([true, ["root"], "pw"]);
});

test("`enabled: false` turns the authentication of the data off", async () => {
  const { accounts } = await restored(plainSpec(3, { auth: { secretName: "admin", enabled: false } }), "root");
  expect(accounts.on).toBe(false);
});

test.each([
  [prefixRange(""), "every key"],
  [{ key: "a", rangeEnd: "m" }, "keys from a to m"],
])("a permission on %j is shown as %s", (range, text) => {
  const step = { kind: "grant", role: "app", permission: { access: "read", ...range } };
  expect(recordedText({ during: "users", ...step })).toContain(text);
});
