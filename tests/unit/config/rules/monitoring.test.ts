import { parseSpec } from "../../../../config";
import { expectProblem, problemsOf } from "../problems-of";

const issuerRef = { name: "ca" };
const withExporter = { issuerRef, certificates: [{ alias: "metrics-exporter" }] };

test.each<[string, Record<string, unknown>, string, RegExp]>([
  ["rules without metrics", { monitoring: { rules: {} } }, "monitoring.rules", /needs etcd:monitoring.podMonitor/],
  ["metrics over TLS without TLS", { monitoring: { tls: true } }, "monitoring.tls", /Add etcd:tls/],
  [
    "Prometheus without a certificate",
    { tls: { issuerRef }, monitoring: { tls: true, podMonitor: {} } },
    "monitoring.tls",
    /Add `\{ alias: metrics-exporter \}` to etcd:tls.certificates/,
  ],
  [
    "Prometheus without a Secret",
    { tls: { secrets: { server: "s", peer: "p", client: "c" } }, monitoring: { tls: true, podMonitor: {} } },
    "monitoring.tls",
    /etcd:tls.secrets.metrics-exporter/,
  ],
  [
    "a sidecar on the port with TLS",
    {
      tls: { issuerRef },
      monitoring: { tls: true },
      pod: { sidecars: [{ name: "a", image: "a", ports: [{ containerPort: 2382 }] }] },
    },
    "pod.sidecars[0].ports[0].containerPort",
    /is used by etcd/,
  ],
])("%s is refused", (_, raw, path, text) => {
  const found = problemsOf(raw);
  expect(found).toHaveLength(1);
  expectProblem(found, `etcd:${path}`, text);
});

test.each<[string, Record<string, unknown>]>([
  ["with the certificate", { tls: withExporter, monitoring: { tls: true, podMonitor: {} } }],
  ["if another scraper has its own certificate", { tls: { issuerRef }, monitoring: { tls: true } }],
  [
    "if clients need no certificate",
    { tls: { issuerRef, client: { auth: "none" } }, monitoring: { tls: true, podMonitor: {} } },
  ],
])("metrics over TLS are accepted %s", (_, raw) => expect(problemsOf(raw)).toEqual([]));

test("settings that ask for nothing are the same as none", () => {
  expect(parseSpec({ monitoring: { tls: "false" } }).spec).toEqual(parseSpec({}).spec);
});
