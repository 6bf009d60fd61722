import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "../../../../components";
import { declareOnce } from "../../../../components/cluster/declared";

jest.mock("../../../../components/cluster/declared", () => ({ declareOnce: jest.fn() }));
jest.setTimeout(30_000);

/** The inputs in a preview, in which those that are not known are absent. */
async function preview(argsWith, value) {
  const declared = {};
  const newResource = ({ type, name, inputs }) => {
    // Prerequisites exists only if an argument is an Output.
    if (!type.endsWith(":Prerequisites")) declared[`${type.split(":").at(-1)} ${name}`] = inputs;
    return { id: name, state: inputs };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", true, "acme");
  const { result } = new pulumi.CustomResource("cloud:index:Thing", "new", { result: undefined });
  declareOnce.mockClear();
  new EtcdCluster("db", { tls: { issuerRef: { name: "ca" } }, ...argsWith(value ?? result) });
  await pulumi.runtime.waitForRPCs();
  expect(declareOnce).toHaveBeenCalledTimes(1);
  return declared;
}

const backup = (s3) => ({ backup: { schedule: "@daily", s3 } });

test.each([
  ["backup.s3.bucket", (bucket) => backup({ bucket }), "snapshots"],
  ["backup.s3.endpoint", (endpoint) => backup({ bucket: "etcd", endpoint }), "https://s3.example.org"],
  ["tls.issuerRef.name", (name) => ({ tls: { issuerRef: { name } } }), "other"],
  ["image", (image) => ({ image }), "localhost/etcd:v3.7.3"],
  ["pod.labels", (labels) => ({ pod: { labels } }), { a: "b" }],
])("if a preview does not know %s, it plans to replace nothing", async (_, argsWith, value) => {
  const identities = (declared) =>
    Object.fromEntries(
      Object.entries(declared).map(([key, { metadata, spec, secretName }]) => [
        key,
        [metadata?.name, metadata?.namespace, spec?.selector, spec?.serviceName, spec?.clusterIP, secretName],
      ]),
    );
  const [known, unknown] = [await preview(argsWith, value), await preview(argsWith)];
  expect(unknown["StatefulSet db"].metadata.name).toBe("etcd");
  expect(identities(unknown)).toEqual(identities(known));
  // The providers of this package plan with stand-ins.
  const objects = Object.values(unknown).filter(({ __provider }) => !__provider);
  expect(JSON.stringify(objects, (_, each) => (pulumi.Output.isInstance(each) ? "" : each))).not.toContain("not-known");
});

test.each([
  ["an annotation", (group) => ({ service: { annotations: { group } } }), "a", "Service db"],
  ["all annotations", (annotations) => ({ service: { annotations } }), { a: "b" }, "Service db"],
  [
    "a range",
    (range) => ({ service: { type: "LoadBalancer", allowInsecure: true, loadBalancerSourceRanges: [range] } }),
    "10.0.0.0/8",
    "Service db",
  ],
  ["a peer", (cidr) => ({ networkPolicy: { clients: [{ ipBlock: { cidr } }] } }), "10.0.0.0/8", "NetworkPolicy db"],
  ["an endpoint", (endpoint) => backup({ bucket: "etcd", endpoint }), "https://s3.example.org", "CronJob db"],
])(
  "if a preview does not know %s, only one object differs, and Rollout has a spec",
  async (_, argsWith, value, object) => {
    const [known, unknown] = [await preview(argsWith, value), await preview(argsWith)];
    const text = (inputs) => JSON.stringify(inputs, (_, each) => (pulumi.Output.isInstance(each) ? "" : each));
    expect(
      Object.keys(known).filter((key) => known[key].apiVersion && text(known[key]) !== text(unknown[key])),
    ).toEqual([object]);
    expect(text(unknown[object])).not.toMatch(/not-known|192\.0\.2/);
    expect(unknown["Rollout db"].__spec.tls).toEqual(known["Rollout db"].__spec.tls);
  },
);
