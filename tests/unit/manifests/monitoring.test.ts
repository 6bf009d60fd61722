import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseSpec } from "../../../config";
import {
  BRIDGE,
  PLAIN,
  renderMonitoring,
  renderNetworkPolicy,
  renderWorkload,
  type Stage,
  TLS,
} from "../../../manifests";

// biome-ignore lint/suspicious/noExplicitAny: the tests read rendered JSON of many shapes
type Json = any;

const tls = { issuerRef: { name: "ca" }, certificates: [{ alias: "metrics-exporter" }] };
const secure = { name: "db", namespace: "orders", tls, monitoring: { tls: true, podMonitor: {}, rules: {} } };

const specOf = (raw: Record<string, unknown>) => parseSpec(raw).spec;

describe("metrics over TLS", () => {
  const member = (stage: Stage, raw: Record<string, unknown> = secure) =>
    (renderWorkload(specOf(raw), { stage }).spec as Json).template.spec.containers[0];
  const metricsUrls = (args: string[]) => args.find((arg) => arg.startsWith("--listen-metrics-urls="))?.split("=")[1];
  const ports = (container: Json) => container.ports.map(({ name }: Json) => name);

  test.each([
    ["bridge", BRIDGE],
    ["tls", TLS],
  ])("have a port of their own on the stage %s, next to the port of the probes", (_, stage) => {
    const container = member(stage);
    expect(metricsUrls(container.args)).toBe("http://0.0.0.0:2381,https://0.0.0.0:2382");
    expect(ports(container)).toEqual(["client", "peer", "metrics", "metrics-tls"]);
    for (const probe of ["startupProbe", "readinessProbe", "livenessProbe"])
      expect(container[probe].httpGet).toMatchObject({ port: "metrics", scheme: "HTTP" });
  });

  test("have no port on the stage plain, where etcd would not start with it", () => {
    const container = member(PLAIN);
    expect(metricsUrls(container.args)).toBe("http://0.0.0.0:2381");
    expect(ports(container)).toEqual(["client", "peer", "metrics"]);
  });

  test("are what the PodMonitor reads, with the certificate of the alias", () => {
    expect(renderMonitoring(specOf(secure))[0]).toMatchSnapshot();
  });

  test("need no certificate if clients need none", () => {
    const open = { tls: { ...tls, certificates: [], client: { auth: "none" } }, monitoring: secure.monitoring };
    const [monitor] = renderMonitoring(specOf(open));
    expect(Object.keys((monitor!.spec as Json).podMetricsEndpoints[0].tlsConfig)).toEqual(["ca", "serverName"]);
  });

  test("close the port without TLS to everybody except the node", () => {
    const [policy] = renderNetworkPolicy(specOf({ ...secure, networkPolicy: {} }));
    const open = (policy!.spec as Json).ingress.map(({ ports: [{ port }] }: Json) => port);
    expect(open).toEqual([2380, 2379, 2382]);
  });
});

describe("alerts", () => {
  const groups = (raw: Record<string, unknown>, end?: string): Json[] =>
    (renderMonitoring(specOf(raw), end)[1]!.spec as Json).groups;
  const own = (raw: Record<string, unknown>, end?: string): Json[] => groups(raw, end)[1].rules;
  const names = (rules: Json[]) => [...new Set(rules.map(({ alert }) => alert))];

  const all = groups({ ...secure, backup: { schedule: "0 3 * * *" } }, "1893456000").flatMap(({ rules }) => rules);
  const page = (name: string) => readFileSync(join(__dirname, "../../../docs", name), "utf8");

  test("keep the released names and severities, by which users route", () => {
    const severities = (name: string) => all.filter(({ alert }) => alert === name).map(({ labels }) => labels.severity);
    expect(Object.fromEntries(names(all).map((name) => [name, severities(name)]))).toEqual({
      etcdBackupOverdue: ["warning"],
      etcdCertificateNotRenewed: ["critical"],
      etcdDatabaseHighFragmentationRatio: ["warning"],
      etcdDataCorrupt: ["critical"],
      etcdDatabaseQuotaLowSpace: ["critical"],
      etcdExcessiveDatabaseGrowth: ["warning"],
      etcdGRPCRequestsSlow: ["critical"],
      etcdHighCommitDurations: ["warning"],
      etcdHighFsyncDurations: ["warning", "critical"],
      etcdHighNumberOfFailedGRPCRequests: ["warning", "critical"],
      etcdHighNumberOfFailedProposals: ["warning"],
      etcdHighNumberOfLeaderChanges: ["warning"],
      etcdInsufficientMembers: ["critical"],
      etcdMemberCommunicationSlow: ["warning"],
      etcdMembersDown: ["warning"],
      etcdMembersMissing: ["warning", "critical"],
      etcdNoLeader: ["critical"],
      etcdUpdateDue: ["warning", "critical"],
      etcdUpdateUnfinished: ["warning"],
    });
  });

  test("on etcd's metrics are about this cluster only", () => {
    for (const { expr } of groups(secure)[0].rules) {
      for (const selector of expr.match(/\b(up|etcd_\w+|grpc_server_\w+)\b(\{.*?\})?/g))
        expect(selector).toContain('{job="orders/db"');
    }
  });

  test("each name their section of docs/recovery.md", () => {
    const headings = page("recovery.md").match(/(?<=^### )etcd\w+$/gm)!;
    expect([...headings].sort()).toEqual(names(all).sort());
    for (const { alert, annotations } of all) {
      expect(annotations.runbook).toBe(`docs/recovery.md#${alert.toLowerCase()}`);
      expect(annotations.description).toContain(annotations.runbook);
    }
  });

  test("of pulumi-etcd", () => {
    expect(own(secure, "1893456000")).toMatchSnapshot();
  });

  test("exist only if their metrics can", () => {
    const plain = { monitoring: { podMonitor: {}, rules: { labels: { release: "prometheus" } } } };
    expect(names(own(plain, "1893456000"))).toEqual(["etcdMembersMissing", "etcdUpdateUnfinished"]);
    expect(names(own({ ...plain, workload: "PetSet" }))).toEqual(["etcdMembersMissing"]);
    expect(names(own({ ...plain, tls: { ca: {} } }, "1893456000"))).toContain("etcdUpdateDue");
    expect(names(own(secure))).not.toContain("etcdUpdateDue");
  });

  test("are all in docs/reference/alerts.md, with severity and delay", () => {
    const rows = page("reference/alerts.md").split("\n");
    for (const { alert, labels, for: delay } of all) {
      const row = rows.find((line) => line.startsWith(`| [\`${alert}\`](../recovery.md#${alert.toLowerCase()})`));
      expect(row).toMatch(new RegExp(`${labels.severity}(, critical)? after ${delay.replace(/\D/, " $&")}`));
    }
  });

  test("have the labels by which Prometheus selects them", () => {
    const rules = { labels: { release: "prometheus" } };
    const [, rule] = renderMonitoring(specOf({ monitoring: { podMonitor: {}, rules } }));
    expect(rule?.metadata.labels).toMatchObject({ release: "prometheus", "app.kubernetes.io/instance": "etcd" });
  });
});
