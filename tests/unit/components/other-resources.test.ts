import * as pulumi from "@pulumi/pulumi";
import { setStackResource } from "@pulumi/pulumi/runtime/state";
import { EtcdCluster } from "../../../components";
import { fromWire, toWire } from "../../../components/state/wire";

const declare = (type, opts?) => new pulumi.CustomResource(type, "other", {}, opts);
const account = (opts?) => declare("kubernetes:core/v1:ServiceAccount", opts);

/** What Rollout and TrustBundle are told of a program that declares more after its cluster. */
async function told(more, options = () => ({})) {
  const found = [];
  const answers = toWire({ trustRevision: "1", completedAt: "2030-01-01T00:00:00Z", settled: "PEM", ownerId: "id" });
  const newResource = ({ type, name, inputs }) => {
    if (/:(Rollout|TrustBundle)$/.test(type)) found.push(fromWire(inputs).createsNoObjects);
    return { id: name, state: { ...inputs, ...answers } };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", false);
  setStackResource(undefined);
  await pulumi.runtime.runInPulumiStack(async () => {
    new EtcdCluster("etcd", { pod: { serviceAccountName: "etcd" }, tls: { issuerRef: { name: "ca" } } }, options());
    more();
  });
  await pulumi.runtime.waitForRPCs();
  return found;
}

test.each([
  ["nothing else", true, () => {}],
  ["a Deployment", true, () => declare("kubernetes:apps/v1:Deployment")],
  ["a ServiceAccount", false, account],
  ["a ServiceAccount below a Deployment", false, () => account({ parent: declare("kubernetes:apps/v1:Deployment") })],
  ["a chart", false, () => declare("kubernetes:helm.sh/v3:Release")],
])("with %s, that the program creates no objects is %p", async (_, expected, more) => {
  expect(await told(more)).toEqual([expected, expected]);
});

test("with dependsOn, the program may create them", async () => {
  const options = () => ({ dependsOn: [declare("kubernetes:apps/v1:Deployment")] });
  expect(await told(() => {}, options)).toEqual([undefined, undefined]);
});
