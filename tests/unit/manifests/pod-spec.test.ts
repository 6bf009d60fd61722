import { parseSpec } from "../../../config";
import { reservedPodFields } from "../../../config/kubernetes";
import { droppedFieldProblems } from "../../../engine/checks/dropped-fields";
import { memberReferences, usage } from "../../../engine/scheduling";
import { PLAIN, probeJob, renderBackup, renderWorkload } from "../../../manifests";

const parse = (spec, more = {}) => parseSpec({ pod: { spec }, ...more });

test.each(["StatefulSet", "PetSet"])("members of a %s get all fields, and Jobs those that suit them", (kind) => {
  const shared = { hostAliases: [{ ip: "192.0.2.1", hostnames: ["s3"] }], runtimeClassName: "gvisor", ofTheFuture: 1 };
  const fields = { ...shared, readinessGates: [{ conditionType: "example.org/ready" }] };
  const { spec, warnings } = parse(fields, { workload: kind, backup: { schedule: "@daily" } });
  expect(warnings).toMatchObject([{ path: "etcd:pod.spec.ofTheFuture" }]);
  const workload = renderWorkload(spec, { stage: PLAIN });
  expect(workload.spec.template.spec).toMatchObject(fields);
  for (const job of [renderBackup(spec)[0].spec.jobTemplate, probeJob(workload, { id: "a", mounts: true })]) {
    expect(job.spec.template.spec).toMatchObject(shared);
    expect(job.spec.template.spec).not.toHaveProperty("readinessGates");
  }
});

test.each([
  [{ containers: [] }, /containers.*Set etcd:pod.sidecars/],
  [{ hostname: "a" }, /hostname = "a": cannot be set/],
  [{ dnsconfig: {} }, /dnsconfig.*Did you mean `dnsConfig`/],
  [{ dnsPolicy: "none" }, /Did you mean `None`/],
  [{ dnsPolicy: "Default" }, /without the cluster's DNS/],
  [{ dnsPolicy: "None" }, /without the cluster's DNS/],
  [{ dnsConfig: { nameservers: "192.0.2.1" } }, /nameservers.*must be a list/],
  [{ hostAliases: [{}] }, /hostAliases\[0\].ip: is required/],
  [{ hostAliases: [null, { ip: "s3" }] }, /must be an IP address/],
  [{ hostNetwork: true }, /must be false/],
  [{ os: { name: "windows" } }, /must be linux/],
  [{ setHostnameAsFQDN: true }, /at most 64/],
  ["text", /etcd:pod.spec.*must be a map/],
])("%j is refused", (fields, message) => {
  expect(() => parse(fields, { namespace: "n".repeat(40) })).toThrow(message);
});

test("every field that pulumi-etcd renders is reserved", () => {
  const { template } = renderWorkload(parseSpec({}).spec, { stage: PLAIN }).spec;
  expect(Object.keys(reservedPodFields())).toEqual(expect.arrayContaining(Object.keys(template.spec)));
});

test("a number from the stack config becomes text where Kubernetes wants that", () => {
  const { spec } = parse({ dnsConfig: { options: [{ name: "ndots", value: 2 }] } });
  expect(spec.pod.spec.dnsConfig.options[0].value).toBe("2");
});

test("a field that the API server drops is found, and an empty value is not", () => {
  const { spec } = parse({ hostPID: false, dnsConfig: { searches: ["a"], later: 1 }, ofTheFuture: { a: 1 } });
  const found = droppedFieldProblems(spec, { spec: { dnsConfig: { searches: ["a"] } } });
  expect(found.map(({ path }) => path)).toEqual(["etcd:pod.spec.dnsConfig.later", "etcd:pod.spec.ofTheFuture"]);
});

test("the predictions know the RuntimeClass, and the resources of the whole pod", () => {
  expect(memberReferences(parse({ runtimeClassName: "kata" }).spec)).toMatchObject([{ kind: "RuntimeClass" }]);
  expect(
    usage({ containers: [{ resources: { requests: { cpu: "1" } } }], resources: { requests: { cpu: "3" } } }, "cpu"),
  ).toBe(3);
});

test("the schema of Kubernetes is loaded only if the key is set", () => {
  jest.resetModules();
  jest.doMock("../../../config/kubernetes/schema", () => {
    throw new Error("loaded");
  });
  const fresh = require("../../../config");
  fresh.parseSpec({ pod: { labels: { a: "b" } } });
  expect(() => fresh.parseSpec({ pod: { spec: { hostUsers: false } } })).toThrow("loaded");
});
