import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Testing } from "cdk8s";
import { jsonSchema } from "../../../config";
import { RELEASE, TYPES } from "../../../config/kubernetes/schema";
import { EtcdCluster } from "../../../construct";
import { newCluster } from "./new-cluster";

const declare = (props: object) => new EtcdCluster(Testing.chart(), "etcd", { ...props, ...newCluster() });
beforeAll(() => jest.spyOn(console, "warn").mockImplementation(() => {}));
const SPREAD = { maxSkew: 1, topologyKey: "zone", whenUnsatisfiable: "DoNotSchedule" };
const spread = (fields: object) => ({ pod: { topologySpreadConstraints: [{ ...SPREAD, ...fields }] } });
const sidecar = (fields: object) => ({ pod: { sidecars: [{ name: "a", image: "a", ...fields }] } });

test.each([
  [
    'pod.topologySpreadConstraints[0].maxSkew = "1": must be a whole number. Write a number without quotes or a fraction',
    spread({ maxSkew: "1" }),
  ],
  [
    "must be one of DoNotSchedule, ScheduleAnyway. Did you mean `DoNotSchedule`?",
    spread({ whenUnsatisfiable: "doNotSchedule" }),
  ],
  ['whenUnsatisfiable = "": is required', spread({ whenUnsatisfiable: "" })],
  ["[0].topologyKey: is required", spread({ topologyKey: undefined })],
  ["Did you mean `minDomains`?", spread({ mindomains: 1 })],
  ["constructor: is not a field of TopologySpreadConstraint", spread({ constructor: 1 })],
  ["env[0].value = 1: must be text", sidecar({ env: [{ name: "A", value: 1 }] })],
  ['memory = "1GB": must be a Kubernetes quantity', sidecar({ resources: { limits: { memory: "1GB" } } })],
  ["port = true: must be a whole number or text", sidecar({ livenessProbe: { tcpSocket: { port: true } } })],
  ["ports = 80: must be a list", sidecar({ ports: 80 })],
  ['restartPolicy = "always"', { pod: { initContainers: [{ name: "a", image: "a", restartPolicy: "always" }] } }],
  ['runAsNonRoot = "true": must be true or false', { pod: { securityContext: { runAsNonRoot: "true" } } }],
  ["pod.volumes[0].emptyDir = []: must be a map", { pod: { volumes: [{ name: "a", emptyDir: [] }] } }],
  ["pod.affinity.nodes", { pod: { affinity: { nodes: {} } } }],
  ["jobs.affinity.nodes", { jobs: { affinity: { nodes: {} } } }],
  ["pod.tolerations[0].operator", { pod: { tolerations: [{ operator: "exists" }] } }],
  ["jobs.tolerations[0].effect", { jobs: { tolerations: [{ effect: "Never" }] } }],
  ["networkPolicy.metrics[0].ipBlock.cidr: is required", { networkPolicy: { metrics: [{ ipBlock: {} }] } }],
  [
    "Did you mean `In`?",
    { networkPolicy: { clients: [{ podSelector: { matchExpressions: [{ key: "a", operator: "in" }] } }] } },
  ],
])("refuses: %s", (message, props) => {
  expect(() => declare(props)).toThrow(message);
});

test.each([
  { resources: { limits: { cpu: 0.5, memory: "1e9" }, requests: { cpu: "100000u" } } },
  { livenessProbe: { tcpSocket: { port: 80 } }, readinessProbe: { tcpSocket: { port: "http" } } },
  { livenessProbe: { httpGet: { port: 80, httpHeaders: [{ name: "Accept" }] } } },
  { imagePullPolicy: "" },
])("passes on what Kubernetes accepts: %j", (fields) => {
  expect(declare(sidecar(fields)).workload.toJson().spec.template.spec.containers[1]).toMatchObject(fields);
});

test("null stands for a field that is not set", () => {
  const { workload } = declare(sidecar({ ports: null, imagePullPolicy: null }));
  expect(workload.toJson().spec.template.spec.containers[1]).toMatchObject({ name: "a", image: "a" });
});

test("a field of a newer Kubernetes is passed on with the prop that the error names", () => {
  const props = sidecar({ futureField: 1 });
  expect(() => declare(props)).toThrow("`validate: false`");
  expect(JSON.stringify(declare({ ...props, validate: false }).workload.toJson())).toContain('"futureField":1');
});

test("the schema is that of the tested Kubernetes, and has all types of the config; else run `make kubernetes-schema`", () => {
  expect(readFileSync(join(__dirname, "../../../tools/modules/programs/go.mod"), "utf8")).toContain(
    `k8s.io/kubernetes v${RELEASE}.`,
  );
  const types = JSON.stringify(jsonSchema()).match(/(?<="x-kubernetes-type":"([\w.]+\.)?)\w+(?=")/g)!;
  expect(Object.keys(TYPES)).toEqual(expect.arrayContaining(types));
});
