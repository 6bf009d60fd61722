import * as pulumi from "@pulumi/pulumi";
import { MockMonitor } from "@pulumi/pulumi/runtime/mocks";
import { EtcdCluster, EtcdIssuer } from "../../../components";
import { issuerSecret } from "../../../components/providers/issuer-secret";
import { routeOf } from "../../../components/providers/route";
import { Command } from "../../../components/providers/session";
import type { State } from "../../../components/resources/own-state";
import { fromWire } from "../../../components/state/wire";

// The URNs of Pulumi's mocks differ from those of its engine, which have all parents but the stack.
Object.assign(MockMonitor.prototype, {
  newUrn(parent: string, type: string, name: string): string {
    const types = [parent?.split("::")[2], type].filter((each) => each && each !== "pulumi:pulumi:Stack");
    return `urn:pulumi:test::etcd::${types.join("$") || type}::${name}`;
  },
});

/** Runs a program on a state, and returns the next state, in which outputs are the inputs. */
async function up(program: () => unknown, state: State = {}): Promise<State> {
  const inputs = new Map<string, Record<string, unknown>>();
  const newResource = ({ type, name, inputs: given }: pulumi.runtime.MockResourceArgs) => {
    inputs.set(`${type} ${name}`, given);
    return { id: name, state: { ...given, __ownerId: "id", __trustRevision: "1" } };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({ outputs: state }) }, "etcd", "test", false, "acme");
  const all: pulumi.ResourceTransformationArgs[] = [];
  await pulumi.runtime.runInPulumiStack(async () => {
    pulumi.runtime.registerStackTransformation((each) => void all.push(each));
    await program();
  });
  await pulumi.runtime.waitForRPCs();
  const next: State = {};
  for (const { type, name, resource } of all)
    next[await new Promise<string>((done) => void resource.urn.apply(done))] = {
      type,
      outputs: inputs.get(`${type} ${name}`)!,
    };
  return next;
}

const keyOf = (state: State, title: string): Record<string, unknown> | undefined =>
  Object.entries(state).find(([urn]) => urn.endsWith(`IssuerSecret::${title}`))?.[1].outputs;

const kube = {
  serves: async () => true,
  missingPermissions: async () => [],
  get: async (_: string, kind: string, __: string, name: string) =>
    kind === "Secret" && name === "shop-ca-9" ? {} : undefined,
  issuer: async () => ({}),
};

/** The check of a key that the state lacks. */
function check(state: State, title: string, more = {}): Promise<object> {
  const news = { ...fromWire(keyOf(state, title)!), recorded: undefined, ...more };
  return issuerSecret.check({ kube, report: { warn() {} } } as never, {}, news as never, new Command().sessionOf({}));
}

const issuer = (name: string, generation: number, opts = {}, more = {}): EtcdIssuer =>
  new EtcdIssuer(name, { name: "shop", namespace: "shop", generation, ...more }, opts);
const within = (name: string, opts = {}): object => ({
  parent: new pulumi.ComponentResource("test:index:Shop", name, {}, opts),
});
const OLD = { aliases: [{ name: "old" }] };

test.each<[string, () => unknown, string, string]>([
  ["name", () => issuer("new", 10), "new-10", 'aliases: [{ name: "old" }]'],
  ["parent", () => issuer("old", 10, within("shop")), "old-10", '"::etcd::etcd:index:EtcdIssuer::old"'],
])("a new %s together with a new generation is refused", async (_, program, title, fix) => {
  await expect(check(await up(program, await up(() => issuer("old", 9))), title)).rejects.toThrow(fix);
});

test.each<[string, () => unknown, () => unknown, string]>([
  ["the same name", () => issuer("old", 9), () => issuer("old", 10), "old-10"],
  ["an alias", () => issuer("old", 9), () => issuer("new", 10, OLD), "new-10"],
  [
    "an alias of the parent",
    () => issuer("old-ca", 9, within("old")),
    () => issuer("new-ca", 10, within("new", OLD)),
    "new-ca-10",
  ],
  ["objects of another name", () => issuer("old", 9), () => issuer("new", 10, {}, { name: "other" }), "new-10"],
  ["the old component beside it", () => issuer("old", 9), () => [issuer("new", 10), issuer("old", 9)], "new-10"],
])("a new generation is accepted with %s", async (_, before, program, title) => {
  await expect(check(await up(program, await up(before)), title)).resolves.toHaveProperty("route");
});

test("a pause keeps the old generation of a renamed issuer", async () => {
  const program = (name: string, generation: number, pauseCAChange?: true) => (): unknown => {
    const { issuerRef } = issuer(name, generation, pauseCAChange && OLD);
    return new EtcdCluster("db", { namespace: "shop", tls: { issuerRef, pauseCAChange } });
  };
  expect(keyOf(await up(program("new", 10, true), await up(program("old", 9))), "new-9")).toBeDefined();
});

describe("the route of the last generation", () => {
  const [before, replaced] = [
    { urn: "k", id: "1" },
    { urn: "k", id: "2" },
  ];

  test("stops a new generation whose provider is replaced", async () => {
    const state = await up(() => issuer("old", 9));
    keyOf(state, "old-9")!.__route = routeOf({}, before);
    const next = await up(() => issuer("old", 10), state);
    expect(await check(next, "old-10", { via: before })).not.toHaveProperty("stop");
    await expect(check(next, "old-10", { via: replaced, dryRun: true })).rejects.toThrow("clusterIdentifier");
    expect(await check(next, "old-10", { via: replaced })).toHaveProperty("stop");
  });

  test("is kept up to date in the outputs", () => {
    const differs = (route: object): boolean =>
      issuerSecret.diff({ route: { cluster: "a", settings: "1" } } as never, { route } as never);
    expect(differs({ cluster: "a", settings: "1", identifier: "main" })).toBe(true);
    expect(differs({ cluster: "a", settings: "2" })).toBe(false);
  });
});
