import { withPatches } from "../../../engine/scheduling/patches";

const workload = (declared, live) => ({
  declared: { spec: { template: declared } },
  object: { spec: { template: live } },
});
const etcd = (more) => ({ name: "etcd", image: "etcd:1", ...more });

test("the next pod has the user's patches, and the changes of the config", () => {
  const declared = { spec: { containers: [etcd({ args: ["--a"] })], volumes: [{ name: "tls" }], priority: 1 } };
  const live = {
    spec: {
      containers: [etcd({ args: ["--a"], securityContext: { runAsUser: 7 } }), { name: "sidecar" }],
      volumes: [{ name: "tls" }, { name: "own" }],
      priority: 2,
      tolerations: [{ key: "database" }],
    },
  };
  const next = { spec: { containers: [etcd({ image: "etcd:2", args: ["--b"] })], priority: 1 } };
  expect(withPatches(next, workload(declared, live))).toEqual({
    spec: {
      containers: [etcd({ image: "etcd:2", args: ["--b"], securityContext: { runAsUser: 7 } }), { name: "sidecar" }],
      volumes: [{ name: "own" }],
      priority: 2,
      tolerations: [{ key: "database" }],
    },
  });
});

test("a field that a patch or the config removes is gone", () => {
  const declared = { spec: { affinity: { a: 1 }, nodeSelector: { disk: "ssd" } } };
  const live = { spec: { nodeSelector: { disk: "ssd" } } };
  expect(withPatches({ spec: { affinity: { a: 1 } } }, workload(declared, live))).toEqual({ spec: {} });
});

test("a workload of Pulumi has no patches", () => {
  const next = { spec: {} };
  expect(withPatches(next, { object: { spec: { template: { spec: { priority: 1 } } } } })).toBe(next);
});
