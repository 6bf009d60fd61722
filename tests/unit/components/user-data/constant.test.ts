import * as pulumi from "@pulumi/pulumi";
import { Authority } from "../../../simulation/world/pki";
import { Stack } from "./stack";

const hostsOf = (...numbers: number[]) => numbers.map((n) => ({ name: `etcd-${n}`, address: `10.0.0.1${n}` }));
const signedBy = (ca: Authority) => ({ tls: {}, ca: ca.certificate, certificates: { server: ca.issue("server") } });
const [a, b] = [Authority.root("a"), Authority.root("b")];
const FIRST = { hosts: hostsOf(0, 1, 2), ...signedBy(a) };
const ROTATED = { ...FIRST, ...signedBy(b) };
const { unknown } = pulumi as unknown as { unknown: string };

let stack: Stack;
let first: Awaited<ReturnType<Stack["run"]>>;
beforeEach(async () => {
  stack = new Stack();
  first = await stack.run(FIRST);
});

test("a machine depends on its stored user data only in the update that stores it", async () => {
  expect(first.dependencies).toEqual([0, 1, 2].map((n) => `etcd-user-data-etcd-${n}`));
  expect(first.installScripts!["etcd-1"]).toContain(FIRST.certificates.server.key);
  expect(await stack.run(FIRST)).toEqual({ ...first, dependencies: [] });
});

test.each([
  ["new certificates", signedBy(a)],
  ["another CA", signedBy(b)],
  ["no TLS", { tls: undefined, ca: undefined, certificates: undefined }],
  ["other settings", { settings: { quota: "4Gi" }, version: "3.6.17", user: "other", rollCall: false }],
  ["a member that is replaced", { ...signedBy(b), rollout: { replace: "etcd-1/again" } }],
  ["a member that moves", { hosts: [...hostsOf(0, 1), { name: "etcd-2", address: "10.0.1.1" }] }],
])("user data stays the same with %s", async (_, change) => {
  for (const preview of [true, false])
    expect(await stack.run({ ...FIRST, ...change }, { preview })).toEqual({ ...first, dependencies: [] });
});

test("a preview knows it, although it knows neither the config nor a new host's", async () => {
  const hosts = [...FIRST.hosts, { name: "etcd-3", address: pulumi.output(unknown) }];
  const { cloudInits } = await stack.run({ ...FIRST, hosts }, { preview: true });
  expect(cloudInits).toEqual({ ...first.cloudInits, "etcd-3": "#cloud-config\n# Not known until the update.\n" });
});

test("the first preview does not pretend to know it", async () => {
  const hosts = [{ name: "etcd-0", address: pulumi.output(unknown) }];
  expect((await new Stack().run({ hosts }, { preview: true })).cloudInits).toBeUndefined();
});

test("a host that joins gets the current config, and so does one that has left and returns", async () => {
  const grown = await stack.run({ ...ROTATED, hosts: hostsOf(0, 1, 2, 3) });
  expect(grown.cloudInits).toMatchObject(first.cloudInits!);
  expect(grown.installScripts!["etcd-3"]).toContain(ROTATED.certificates.server.key);
  await stack.run({ ...ROTATED, hosts: hostsOf(0, 1, 3) });
  const { installScripts } = await stack.run({ ...ROTATED, hosts: hostsOf(0, 1, 3, 2) });
  expect(installScripts).toEqual({ ...grown.installScripts, "etcd-2": expect.stringContaining(b.certificate) });
});

test("a host whose removal has failed keeps it", async () => {
  await stack.run({ ...ROTATED, hosts: hostsOf(0) }, { fails: /HostRollout/ });
  expect((await stack.run(ROTATED)).cloudInits).toEqual(first.cloudInits);
});

test("it stays after a first update that has failed", async () => {
  const failed = new Stack();
  const { cloudInits } = await failed.run(FIRST, { fails: /HostRollout/ });
  expect((await failed.run(ROTATED)).cloudInits).toEqual(cloudInits);
});

test("a Stash that Pulumi replaces changes only for the member that is replaced too", async () => {
  expect((await stack.run(ROTATED, { replaces: /Stash/ })).cloudInits).toEqual(first.cloudInits);
  const { installScripts } = await stack.run({ ...ROTATED, rollout: { replace: "etcd-1/new" } }, { replaces: /Stash/ });
  expect(installScripts).toEqual({ ...first.installScripts, "etcd-1": expect.stringContaining(b.certificate) });
  expect((await stack.run(FIRST)).installScripts).toEqual(installScripts);
});

test("another cluster may use the same addresses in another network", async () => {
  const elsewhere = { ...FIRST, ssh: { jumpHost: { host: "bastion.example.org" } } };
  expect(Object.keys((await stack.run(elsewhere, { name: "other" })).cloudInits!)).toHaveLength(3);
});
