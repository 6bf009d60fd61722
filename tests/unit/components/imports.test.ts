import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdIssuer } from "../../../components";

/** Runs a program whose dynamic resources have these further outputs. Returns the Kubernetes objects by kind and name. */
async function run(program, outputs = {}, state = {}) {
  const declared = {};
  const newResource = ({ type, name, inputs }) => {
    if (type.startsWith("kubernetes:")) declared[`${inputs.kind} ${name}`].inputs = inputs;
    return { id: name, state: { ...inputs, __ownerId: "id", ...outputs[type.split(":").at(-1)] } };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({ outputs: state }) }, "etcd", "test", false, "acme");
  await pulumi.runtime.runInPulumiStack(async () => {
    pulumi.runtime.registerStackTransformation(({ type, name, opts }) => {
      if (type.startsWith("kubernetes:")) declared[`${type.split(":").at(-1)} ${name}`] = { type, opts };
    });
    await program();
  });
  await pulumi.runtime.waitForRPCs();
  return declared;
}

const cluster = (args = {}) => new EtcdCluster("db", { name: "db", namespace: "shop", replicas: 1, ...args });
const imports = (declared) => Object.values(declared).flatMap(({ opts }) => opts.import ?? []);
const workload = { "StatefulSet db": { id: "shop/db", uid: "first", filledIn: [] } };

test("only what the first resource has found is imported, with its immutable fields and its field manager", async () => {
  const found = { id: "shop/db", uid: "1", filledIn: ["spec.clusterIP"], fieldManager: "pulumi-kubernetes-1" };
  const declared = await run(cluster, { Identity: { __existing: { "Service db": found } } });
  expect(imports(declared)).toEqual(["shop/db"]);
  const { opts, inputs } = declared["Service db"];
  expect(opts).toMatchObject({ import: "shop/db", ignoreChanges: ["spec.clusterIP"] });
  expect(inputs.metadata.annotations["pulumi.com/patchFieldManager"]).toBe("pulumi-kubernetes-1");
});

test.each([
  ["is new", {}, undefined, []],
  ["was there before", workload, undefined, ["shop/db"]],
  ["the rollout has created", {}, { created: "first" }, ["shop/db"]],
  ["the rollout has deleted", workload, { deleted: "first" }, []],
  ["an earlier rollout has deleted another one of", workload, { deleted: "earlier" }, ["shop/db"]],
])("a workload that %s", async (_, existing, change, ids) => {
  const outputs = { Identity: { __existing: existing }, Rollout: { __workloadChange: change } };
  expect(imports(await run(cluster, outputs))).toEqual(ids);
});

test("a resource that depends on an issuer waits for its objects, which are declared after the constructor", async () => {
  const order = [];
  await run(() => {
    const after = new pulumi.CustomResource(
      "test:index:After",
      "after",
      {},
      {
        dependsOn: [
          new EtcdIssuer(
            "ca",
            { namespace: "shop" },
            {
              transformations: [
                ({ type, resource }) => void Promise.resolve().then(() => resource.urn.apply(() => order.push(type))),
              ],
            },
          ),
        ],
      },
    );
    after.urn.apply(() => order.push("after"));
  });
  expect(order.filter((type) => type.startsWith("kubernetes:"))).toHaveLength(3);
  expect(order.at(-1)).toBe("after");
});

describe("an image that admission has moved to a mirror", () => {
  const IMAGE = "spec.template.spec.containers[0].image";
  const mirrored = (inputs) => {
    const live = structuredClone(inputs);
    live.spec.template.spec.containers[0].image = "mirror.example.org/etcd";
    live.spec.template.spec.imagePullSecrets = [{ name: "mirror" }];
    return live;
  };
  async function ignoredBy(program, outputsOf) {
    const { type, inputs, opts } = (await run(cluster))["StatefulSet db"];
    // The mocks' own URNs name only the nearest parent.
    const urn = await new Promise((resolve) => pulumi.createUrn("db", type, opts.parent).apply(resolve));
    const declared = await run(program, {}, { [urn]: { type, outputs: outputsOf(inputs) } });
    return declared["StatefulSet db"].opts.ignoreChanges.slice(1);
  }
  const written = (inputs) => ({ ...mirrored(inputs), __inputs: inputs });

  test("is no change", async () => {
    expect(await ignoredBy(cluster, written)).toEqual([IMAGE]);
  });

  test("does not hide a change of the program", async () => {
    expect(await ignoredBy(() => cluster({ image: "example.org/etcd:v3.7.3" }), written)).toEqual([]);
  });

  test("is not confused with an edit that a refresh has found", async () => {
    expect(await ignoredBy(cluster, (inputs) => ({ ...mirrored(inputs), __inputs: mirrored(inputs) }))).toEqual([]);
  });
});
