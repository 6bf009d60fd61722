import { deployedVersion } from "../../../../engine/restarts/running-version";

const etcd = (version) => ({ name: "etcd", image: `registry.example.com/etcd:v${version}` });

/** `pods`: the containers of each; `undefined`: it is gone since it was listed. */
function deployed(template, pods, ready = true) {
  const workload = template && { object: { spec: { template: { spec: { containers: [etcd(template)] } } } } };
  const kube = {
    workload: async () => workload,
    pods: async () => pods.map((_, name) => ({ name, ready })),
    get: async (_, __, ___, name) => pods[name] && { spec: { containers: pods[name] } },
  };
  return deployedVersion({ kube }, { name: "db", namespace: "data" });
}

test.each([
  ["no workload", undefined, [], undefined],
  ["an upgrade that has reached a member", "3.6.5", [[etcd("3.5.21")], [etcd("3.6.5")]], "3.6.5"],
  ["an upgrade that has reached none", "3.6.5", [[etcd("3.5.21")]], "3.5.21"],
  ["a sidecar in the first place", "3.6.5", [[{ name: "proxy", image: "proxy:v1.2.3" }, etcd("3.5.21")]], "3.5.21"],
  ["a pod that has just gone", "3.6.5", [undefined], "3.6.5"],
])("the version that is deployed with %s", async (_, template, pods, version) => {
  expect(await deployed(template, pods)).toBe(version);
});

test("members that are not ready do not count", async () => {
  expect(await deployed("3.6.5", [[etcd("3.5.21")]], false)).toBe("3.6.5");
});
