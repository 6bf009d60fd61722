import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "../../../../components";

jest.mock("../../../../components/cluster/declared", () => ({ declareOnce: () => {} }));
jest.setTimeout(30_000);

/** The inputs in a preview, in which those that are not known are absent. */
async function preview(argsWith, value) {
  const declared = {};
  const newResource = ({ type, name, inputs }) => {
    declared[`${type.split(":").at(-1)} ${name}`] = inputs;
    return { id: name, state: inputs };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", true, "acme");
  const { result } = new pulumi.CustomResource("cloud:index:Thing", "new", { result: undefined });
  new EtcdCluster("db", { tls: { issuerRef: { name: "ca" } }, ...argsWith(value ?? result) });
  await pulumi.runtime.waitForRPCs();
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
  expect(JSON.stringify(unknown, (_, each) => (pulumi.Output.isInstance(each) ? "" : each))).not.toContain("not-known");
});
