import { UNKNOWN } from "../../../../components/providers/base";
import { kubernetesProviders } from "../../../../components/providers/kubernetes";
import { toWire } from "../../../../components/state/wire";

const place = { name: "db", namespace: "shop" };
const STORED = {
  identity: { place, replacesNamespace: false },
  rollout: { spec: place, owner: "id" },
  issuerSecret: { issuer: place, namespace: "shop", stack: "dev", replacesNamespace: false },
  certificateSecret: { namespace: "shop", secretName: "a" },
};

/** As Pulumi asks before it deletes another resource: without a check. */
function ask(kind: keyof typeof STORED, changes: object) {
  const providers = kubernetesProviders(() => Promise.reject(new Error("a diff needs no cluster")));
  const type = `pulumi-nodejs:dynamic/etcd:${kind[0]!.toUpperCase()}${kind.slice(1)}`;
  const stored = { ...STORED[kind], resourceUrn: `urn:pulumi:dev::shop::etcd:index:EtcdCluster$${type}::db` };
  return providers[kind].diff("id", toWire(stored), toWire({ ...stored, ...changes }));
}

test.each([
  ["identity", "place", "Run pulumi up once without that change"],
  ["rollout", "spec", "Run pulumi up once without that change"],
  ["issuerSecret", "issuer", "Run pulumi up once without that change"],
  ["identity", "replacesNamespace", 'etcd:namespace = "shop": comes from a Namespace'],
  ["issuerSecret", "replacesNamespace", 'etcd:namespace = "shop": comes from a Namespace'],
] as const)("%s refuses the deletion of a resource on which its %s depends", async (kind, input, says) => {
  await expect(ask(kind, { [input]: UNKNOWN })).rejects.toThrow(says);
});

test("the cluster's own Identity is no such resource", async () => {
  expect(await ask("rollout", { spec: UNKNOWN, owner: UNKNOWN })).toEqual({ changes: true });
});

test("another name replaces a Secret, and an unknown one does not", async () => {
  expect(await ask("certificateSecret", { secretName: "b" })).toEqual({ changes: true, replaces: ["secretName"] });
  expect(await ask("certificateSecret", { secretName: UNKNOWN, namespace: UNKNOWN })).toEqual({ changes: true });
});
