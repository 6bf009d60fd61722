import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdIssuer } from "../../../components";
import { labellingPort } from "../../../engine/update";

jest.mock("../../../components/cluster/declared", () => ({ declareOnce: () => {} }));
jest.setTimeout(30_000);

const TEAM = { team: "shop" };
const spread = (metadata) => ({
  ...metadata,
  labels: { ...metadata.labels, ...TEAM },
  annotations: { ...metadata.annotations, ...TEAM },
});
function assign(metadata) {
  for (const field of ["labels", "annotations"]) metadata[field] = Object.assign(metadata[field] ?? {}, TEAM);
  return metadata;
}

async function objects(namespace, change) {
  const declared = {};
  const newResource = ({ type, name, inputs }) => {
    if (type.startsWith("kubernetes:")) declared[`${type} ${name}`] = inputs;
    return { id: name, state: { ...inputs, __ownerId: "id", __trustRevision: "1" } };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", false, "acme");
  const transformations = [
    ({ props, opts }) => props.metadata && { props: { ...props, metadata: change(props.metadata) }, opts },
  ];
  const all = {
    tls: { issuer: {} },
    backup: { schedule: "@daily" },
    networkPolicy: {},
    monitoring: { podMonitor: {}, rules: {} },
  };
  new EtcdCluster("db", { namespace, ...all }, { transformations });
  new EtcdIssuer("ca", { namespace }, { transformations });
  await pulumi.runtime.waitForRPCs();
  return declared;
}

describe.each([
  ["plain", "shop"],
  ["an Output", pulumi.output("shop")],
])("if the namespace is %s", (_, namespace) => {
  test.each([spread, assign])(
    "a transformation (%p) reaches the metadata of every object, and nothing else",
    async (change) => {
      const plain = Object.entries(await objects(namespace, (metadata) => metadata));
      expect(plain.length).toBeGreaterThan(15);
      const wanted = plain.map(([key, object]) => [key, { ...object, metadata: spread(object.metadata) }]);
      expect(await objects(namespace, change)).toEqual(Object.fromEntries(wanted));
    },
  );
});

test("the engine's apply keeps what a transformation has added, but no mark of an earlier stage", async () => {
  const written = {
    labels: { ...TEAM, version: "old" },
    annotations: { ...TEAM, "pulumi-etcd/tls": "{}", "pulumi.com/skipAwait": "true" },
  };
  const name = "StatefulSet shop/etcd";
  const portFor = (names) =>
    labellingPort({ apply: async (object) => object }, {}, { names, written: { [name]: written } });
  const kube = portFor([name]);
  const object = { kind: "StatefulSet", metadata: { name: "etcd", namespace: "shop", labels: { version: "new" } } };
  expect((await kube.apply(object)).metadata).toEqual({
    ...object.metadata,
    labels: { ...TEAM, version: "new" },
    annotations: TEAM,
  });
  expect(await kube.apply(object, { fieldManager: "other" })).toEqual(object);
  expect(await portFor([name, name]).apply(object)).toEqual(object);
});
