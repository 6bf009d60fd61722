import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { watchNamespaces } from "../../../components/options/declared-namespaces";
import { unprovenNamespaces } from "../../../components/options/namespace-deletion";
import { assertNamespaceStays } from "../../../components/providers/namespace-deletion";
import { exportState } from "../../../components/state/exported";

jest.mock("../../../components/state/exported");

const TYPE = "kubernetes:core/v1:Namespace";
const urnOf = (name, parent = "") => `urn:pulumi:test::etcd::${parent}${TYPE}::${name}`;
const recorded = (name, parent = "", objectName = "shop") => ({
  [urnOf(name, parent)]: { type: TYPE, outputs: { metadata: { name: objectName } } },
});
const shop = (opts = {}, name = "home") => new k8s.core.v1.Namespace(name, { metadata: { name: "shop" } }, opts);

/** `program` returns the `namespace` argument. An inline program loads the package before its stack exists. */
async function unproven(program, { state = {}, isPreview = true, isInline = false } = {}) {
  const newResource = ({ name, inputs }) => ({ id: name, state: { metadata: { name: "shop" }, ...inputs } });
  await pulumi.runtime.setMocks({ newResource, call: () => ({ outputs: state }) }, "etcd", "test", isPreview, "acme");
  let found: Promise<string[]>;
  await pulumi.runtime.runInPulumiStack(async () => {
    if (!isInline) watchNamespaces();
    const argument = program();
    found = unprovenNamespaces({ component: "db", argument, namespace: argument, loss: "the data" });
    await found.catch(() => {});
  });
  return found;
}

describe("a Namespace of the program", () => {
  test.each([
    ["that is the origin of the argument", () => shop().metadata.name],
    ["whose name is generated", () => new k8s.core.v1.Namespace("home", {}).metadata.name],
    ["that the argument only names", () => shop() && "shop"],
    ["with both options turned off", () => shop({ protect: false, retainOnDelete: false }).metadata.name],
  ])("%s is refused", async (_, program) => {
    await expect(unproven(program)).rejects.toThrow(
      /^db: etcd:namespace = "shop": is the Namespace "home" .* the data with it.*\{ retainOnDelete: true \}/,
    );
  });

  test("is refused when its option is removed, although the state still has it", async () => {
    await expect(unproven(() => shop().metadata.name, { state: recorded("home") })).rejects.toThrow("retainOnDelete");
  });

  const under = (opts) => ({ parent: new pulumi.ComponentResource("team:index:Home", "team", {}, opts) });
  test.each([
    ["retainOnDelete", () => shop({ retainOnDelete: true }).metadata.name],
    ["protect", () => shop({ protect: true }) && "shop"],
    ["a parent with retainOnDelete", () => shop(under({ retainOnDelete: true })).metadata.name],
    ["a protected parent", () => shop(under({ protect: true })).metadata.name],
    ["only a look-up", () => k8s.core.v1.Namespace.get("home", "shop").metadata.name],
  ])("is accepted with %s, without a look at the state's options", async (_, program) => {
    expect(await unproven(program, { state: recorded("home"), isPreview: false })).toEqual([]);
  });

  test("does not matter if the component is in another one", async () => {
    expect(await unproven(() => shop() && "other", { state: recorded("home") })).toEqual([]);
  });
});

describe("the state decides about a Namespace", () => {
  test.each([
    ["that has left the program", () => "shop", recorded("home"), urnOf("home")],
    [
      "that has another resource name now",
      () => shop({ protect: true }, "new") && "shop",
      recorded("home"),
      urnOf("home"),
    ],
    [
      "of a chart",
      () => "shop",
      recorded("a", "kubernetes:helm.sh/v4:Chart$"),
      urnOf("a", "kubernetes:helm.sh/v4:Chart$"),
    ],
  ])("%s", async (_, program, state, urn) => {
    expect(await unproven(program, { state })).toEqual([urn]);
  });

  test("of an inline program, once an update has written its options", async () => {
    // The mocks name the stack in a URN.
    const options = { state: recorded("home", "pulumi:pulumi:Stack$"), isInline: true };
    expect(await unproven(() => shop().metadata.name, options)).toEqual([]);
    expect(await unproven(() => shop().metadata.name, { ...options, isPreview: false })).toEqual([
      expect.stringContaining(`${TYPE}::home`),
    ]);
  });

  test("but not about the one that a cluster has created, which is always retained", async () => {
    expect(await unproven(() => "shop", { state: recorded("db", "etcd:index:EtcdCluster$") })).toEqual([]);
  });

  const stays = (options, urn = urnOf("home")) => {
    exportState.mockResolvedValue({ stack: "test", entries: [{ urn: urnOf("other") }, { urn, ...options }] });
    return assertNamespaceStays({ stack: "test", namespace: "shop", urns: [urn], loss: "the data" });
  };

  test.each(["retainOnDelete", "protect", "external"])("and accepts %s", async (option) => {
    await expect(stays({ [option]: true })).resolves.toBeUndefined();
  });

  test("and refuses it otherwise, with a command that a shell reads as written", async () => {
    await expect(stays({}, urnOf("it's"))).rejects.toThrow(`pulumi state protect --yes '${urnOf("it")}'\\''s'`);
  });
});
