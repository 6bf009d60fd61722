import { chartWarnings } from "../../../../../engine/operations/migrate/notes";
import { oldFlag, secretAt } from "../../../../../engine/operations/migrate/old-flags";
import { oldSettings } from "../../../../../engine/operations/migrate/old-settings";
import { plainSpec } from "../../../../simulation/world";

const MAPS = { first: { ETCD_SNAPSHOT_COUNT: "1", count: "2" }, second: { SNAPSHOT_COUNT: "3" }, other: {} };
const clusterOf = (config = {}) => ({
  spec: plainSpec(3, { migrate: { statefulSet: "old" }, ...config }),
  ports: { kube: { configMapData: async (_, name) => MAPS[name] } },
});
const setOf = (pod) => ({ object: { spec: { template: { spec: pod } } } });
const from = (name, prefix) => ({ prefix, configMapRef: { name } });

test.each([
  [{ args: ["--snapshot-count=$(COUNT)"], env: [{ name: "COUNT", value: "7" }] }, "7"],
  [{ command: ["sh", "-c", 'etcd --snapshot-count "$COUNT"'], env: [{ name: "COUNT", value: "7" }] }, "7"],
  [{ env: [{ name: "ETCD_SNAPSHOT_COUNT", valueFrom: { configMapKeyRef: { name: "first", key: "count" } } }] }, "2"],
  [{ envFrom: [from("first"), from("other"), from("missing")] }, "1"],
  [{ envFrom: [from("first"), from("second", "ETCD_")] }, "3"],
  [{ envFrom: [from("first"), from("second", "OTHER_"), { secretRef: { name: "second" } }] }, "1"],
  [{ envFrom: [from("first")], env: [{ name: "ETCD_SNAPSHOT_COUNT", value: "9" }] }, "9"],
  [{ args: ["--snapshot-count=$(UNSET)"] }, undefined],
])("a flag is read as Kubernetes resolves it: %j", async (container, value) => {
  expect(await oldFlag(clusterOf(), setOf({ containers: [{}, container] }), "snapshot-count")).toBe(value);
});

test("a StatefulSet that is gone has no flags and no files", async () => {
  expect(await oldFlag(clusterOf(), undefined, "snapshot-count")).toBeUndefined();
  expect(secretAt({ object: {} }, "/certs/key")).toBeUndefined();
});

test.each([
  ["/certs/key.pem", { secretName: "tokens", key: "key.pem" }],
  ["/one/file", { secretName: "tokens", key: "inner" }],
  ["/data/key.pem", undefined],
  ["/certs-of-others/key.pem", undefined],
  ["/unknown/key.pem", undefined],
])("the Secret that is mounted at %s", (path, found) => {
  const volumeMounts = [
    { name: "data", mountPath: "/data" },
    { name: "undeclared", mountPath: "/unknown" },
    { name: "jwt", mountPath: "/certs" },
    { name: "jwt", mountPath: "/one/file", subPath: "inner" },
  ];
  const volumes = [{ name: "data" }, { name: "jwt", secret: { secretName: "tokens" } }];
  expect(secretAt(setOf({ containers: [{}, { volumeMounts }], volumes }), path)).toEqual(found);
});

describe("the settings of old members", () => {
  const said = (args, config) => oldSettings(clusterOf(config), setOf({ containers: [{ args }] }));

  test("no quota cannot be written as a key", async () => {
    expect((await said(["--quota-backend-bytes=-1"])).notes).toEqual([expect.stringContaining("have no quota")]);
  });

  test("a size that is no whole unit stays exact", async () => {
    expect((await said(["--max-request-bytes=2000001"])).notes.join()).toMatch(/settings.maxRequestSize=2000001`$/);
  });

  test("a key for tokens that is in no Secret is a warning without a command", async () => {
    const found = await said(["--auth-token=jwt,sign-method=RS256"], { auth: { secretName: "root" } });
    expect(found).toEqual({ notes: [], warnings: [expect.stringContaining("Set etcd:auth.jwt")] });
  });
});

test("a release that only its annotation shows is kept by name, not by labels", () => {
  const old = { annotations: { "meta.helm.sh/release-name": "shop" }, object: { metadata: { name: "old" } } };
  expect(chartWarnings(old)).toEqual([expect.stringContaining("--overwrite statefulset old helm.sh/resource-policy")]);
  old.object.metadata.labels = { heritage: "Helm" };
  expect(chartWarnings(old)).toEqual([expect.stringContaining("--overwrite statefulset old helm.sh/resource-policy")]);
});
