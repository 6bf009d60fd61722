import * as pulumi from "@pulumi/pulumi";
import { MockMonitor } from "@pulumi/pulumi/runtime/mocks";
import { EtcdHosts } from "../../../../components";
import { requireHostRollout } from "../../../../components/hosts/skipped-rollout";
import { commandLines } from "../../../../components/state/cli-command";
import { inputsOf, urnOf } from "./guarded";

jest.mock("../../../../components/state/cli-command", () => ({
  appliesNothing: () => false,
  commandLines: jest.fn(() => []),
}));

const registered = jest.spyOn(MockMonitor.prototype, "registerResource");
const NAMES = ["etcd-0", "etcd-1", "etcd-2"];
const KEY = `SHA256:${"A".repeat(43)}`;

const resource = (name: string, type = "cloud:index:Thing") => new pulumi.CustomResource(type, name, {});
const from = <T>(origin: pulumi.Resource, value: T) => origin.urn.apply(() => value);
const lastName = (urn: string): string => urn.split("::").at(-1)!;

/** The hosts of each machine, by its name. `host`: the fields of a host that differ from a plain address. */
async function machinesOf(host: (name: string, address: string) => object, dependsOn = () => undefined) {
  registered.mockClear();
  const newResource = ({ name, inputs }) => ({ id: `${name}-id`, state: { ...inputs, __ownerId: "id" } });
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", false, "acme");
  const hosts = NAMES.map((name, index) => ({ name, address: `10.0.0.${index}`, ...host(name, `10.0.0.${index}`) }));
  new EtcdHosts("etcd", { hosts }, { dependsOn: dependsOn() });
  await pulumi.runtime.waitForRPCs();
  const [request] = registered.mock.calls.find(([each]) => each.getType().endsWith("HostRollout"))!;
  const machines = request.getObject().toJavaScript().__machines ?? [];
  for (const [index, { urn, id }] of machines.entries()) {
    expect(request.getPropertydependenciesMap().get(`__machine${index}`).getUrnsList()).toEqual([urn]);
    expect(id).toBe(`${lastName(urn)}-id`);
  }
  return Object.fromEntries(machines.map(({ urn, hosts }) => [lastName(urn), hosts]));
}

const ONE_EACH = Object.fromEntries(NAMES.map((name) => [name, [name]]));

test.each([
  ["address", (name, address) => ({ address: from(resource(name), address) })],
  ["listenAddress", (name, address) => ({ listenAddress: from(resource(name), address) })],
  ["ssh.host", (name, address) => ({ ssh: { host: from(resource(name), address) } })],
  ["ssh.hostKey", (name) => ({ ssh: { hostKey: from(resource(name), KEY) } })],
  ["ssh", (name) => ({ ssh: from(resource(name), { hostKey: KEY }) })],
])("the origin of %s is a machine", async (_, host) => {
  expect(await machinesOf(host)).toEqual(ONE_EACH);
});

test.each([
  ["a key file", (name) => ({ ssh: { privateKeyFile: from(resource(name), "id") } })],
  ["a jump host", (name) => ({ ssh: { jumpHost: { host: from(resource(name), "10.0.9.9") } } })],
  ["a key", (name) => ({ ssh: { hostKey: from(resource(name, "tls:index/privateKey:PrivateKey"), KEY) } })],
])("%s is none", async (_, host) => {
  expect(await machinesOf(host)).toEqual({});
});

test("a shared resource counts for addresses, but not for SSH settings", async () => {
  let shared: Record<string, pulumi.Resource>;
  const found = await machinesOf((_, address) => {
    shared ??= { pool: resource("pool"), bastion: resource("bastion") };
    return { address: from(shared.pool, address), ssh: from(shared.bastion, {}) };
  });
  expect(found).toEqual({ pool: NAMES });
});

test("in dependsOn, the name or the type tells a machine", async () => {
  const listed = () => [
    resource("prod-etcd-1-disk"),
    resource("etcd-10"),
    resource("node", "aws:ec2/instance:Instance"),
    resource("firewall"),
    resource("install-etcd-0", "command:remote:Command"),
  ];
  expect(await machinesOf(() => ({}), listed)).toEqual({ "prod-etcd-1-disk": ["etcd-1"], node: [] });
});

describe("an update that leaves HostRollout out", () => {
  const { spec, access } = inputsOf(["10.0.0.1", "10.0.0.2"]);
  const skipped = { spec: pulumi.output(spec), access: pulumi.output(access) } as never;
  const run = (addresses: string[]) =>
    requireHostRollout(skipped, inputsOf(addresses), Promise.resolve([{ urn: "vm", hosts: ["etcd-0"] }]));

  test("fails if a machine has another address", async () => {
    await expect(run(["10.0.1.1", "10.0.0.2"])).rejects.toThrow(
      /^ETCD_PARTIAL_UPDATE: etcd-0: the machine is replaced/,
    );
  });

  test.each([
    ["fails", "new", ["--target", "**vm"], true],
    ["goes on with the same machine", "old", ["--target", "**vm"], false],
    ["leaves the decision to HostRollout if that runs", "new", [], false],
  ])("with the same address, %s", async (_, id, flags, fails) => {
    const machine = { urn: urnOf("vm", "cloud:index:Server"), hosts: ["etcd-0"] };
    const type = "pulumi-nodejs:dynamic/etcd:HostRollout";
    const outputs = { rollout: { type, outputs: { __machines: [{ ...machine, id: "old" }] } } };
    await pulumi.runtime.setMocks({ newResource: () => ({ id, state: {} }), call: () => ({ outputs }) });
    jest.mocked(commandLines).mockReturnValueOnce([["up", ...flags]]);
    const rollout = { spec: pulumi.output(spec), access: pulumi.output(access), urn: pulumi.output("rollout") };
    const done = requireHostRollout(rollout as never, { spec, access }, Promise.resolve([{ ...machine, id }]));
    expect(await done.catch(String)).toEqual(
      fails ? expect.stringContaining("ETCD_PARTIAL_UPDATE: etcd-0") : undefined,
    );
  });

  test("goes on if only a host without a machine has", async () => {
    await expect(run(["10.0.0.1", "10.0.1.2"])).resolves.toBeUndefined();
  });
});
