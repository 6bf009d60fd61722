import { parseSpec } from "../../../../config";
import { expectProblem, problemsOf } from "../problems-of";

const image = "localhost/proxy:1";

test.each<[string, Record<string, unknown>, string, RegExp]>([
  ["unknown field", { nodeSelectors: {} }, "etcd:pod.nodeSelectors", /Did you mean `nodeSelector`/],
  [
    "label that selects the members",
    { labels: { "app.kubernetes.io/name": "x" } },
    "app.kubernetes.io/name",
    /selects/,
  ],
  ["label with a blank", { labels: { team: "a b" } }, "etcd:pod.labels.team", /a label value/],
  ["annotation of an update", { annotations: { "pulumi-etcd/peer-stage": "x" } }, "pulumi-etcd/peer-stage", /reserved/],
  [
    "sidecar named etcd",
    { sidecars: [{ name: "etcd", image }] },
    "etcd:pod.sidecars[0].name",
    /own container is named `etcd`/,
  ],
  ["sidecar without an image", { sidecars: [{ name: "a" }] }, "etcd:pod.sidecars[0].image", /is required/],
  [
    "two containers with one name",
    { initContainers: [{ name: "a", image }], sidecars: [{ name: "a", image }] },
    "etcd:pod.sidecars[0].name",
    /unique in the pod/,
  ],
  [
    "port of etcd",
    { sidecars: [{ name: "a", image, ports: [{ containerPort: 2379 }] }] },
    "etcd:pod.sidecars[0].ports[0].containerPort",
    /is used by etcd/,
  ],
  ["volume of the members", { volumes: [{ name: "tls-ca" }] }, "etcd:pod.volumes[0].name", /own volumes/],
])("refuses: %s", (_, pod, path, text) => {
  const problems = problemsOf({ pod });
  const full = path.startsWith("etcd:") ? path : problems[0]!.path;
  expect(full).toContain(path);
  expectProblem(problems, full, text);
});

test("objects of Kubernetes are kept as they are, also as JSON text", () => {
  const tolerations = [{ key: "dedicated", operator: "Equal", value: "etcd", effect: "NoSchedule" }];
  const securityContext = { runAsUser: null, fsGroup: 1000 };
  const pod = { tolerations: JSON.stringify(tolerations), securityContext };
  expect(parseSpec({ pod }).spec.pod).toEqual({ ...parseSpec({}).spec.pod, tolerations, securityContext });
});
