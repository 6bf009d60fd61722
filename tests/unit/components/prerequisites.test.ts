import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts } from "../../../components";

const hosts = [{ name: "a", address: "10.0.0.1" }];
let count = 0;

/** The dynamic resources that have been registered, and the moment at which the wait has ended. */
async function orderOf(declare: (opts: object) => unknown, mayCreate: boolean): Promise<string[]> {
  const order: string[] = [];
  const newResource = async ({ type, name, inputs }: pulumi.runtime.MockResourceArgs) => {
    if (type.endsWith(":Prerequisites")) await new Promise((resolve) => setTimeout(resolve, 200));
    order.push(...(/:(Prerequisites|TrustBundle|CopiedSecret|(?:Host)?Rollout)$/.exec(type)?.slice(1) ?? []));
    return { id: name, state: inputs };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", true, "acme");
  declare({ dependsOn: mayCreate ? [new pulumi.CustomResource("cloud:index:Thing", "thing", {})] : [] });
  await pulumi.runtime.waitForRPCs();
  return order;
}

test.each([
  ["hosts", (opts) => new EtcdHosts("a", { hosts }, opts), ["HostRollout"]],
  ["a cluster", (opts) => new EtcdCluster("b", { namespace: `b-${++count}` }, opts), ["Rollout"]],
  [
    "an issuer",
    (opts) => new EtcdCluster("c", { namespace: `c-${++count}`, tls: { issuerRef: { name: "ca" } } }, opts),
    ["TrustBundle", "Rollout"],
  ],
])("with %s, the wait ends before the checks that need its result", async (_, declare, checked) => {
  expect(await orderOf(declare, true)).toEqual(["Prerequisites", ...checked]);
  expect(await orderOf(declare, false)).toEqual(checked);
});
