import { METRICS_PORT, METRICS_TLS_PORT, parseSpec } from "../../../config";
import { renderMonitoring, TLS } from "../../../manifests";
import { eventually } from "../adapters/etcd/etcd-process";
import { RenderedMembers } from "../adapters/etcd/rendered-members";
import { describeWithPrometheus, Prometheus } from "./prometheus";

jest.setTimeout(120_000);

const ADDRESSES = ["127.0.0.41", "127.0.0.42", "127.0.0.43"];

describeWithPrometheus("Prometheus and three members with TLS", () => {
  const { spec } = parseSpec({
    ...{ name: "db", namespace: "orders", replicas: 3 },
    tls: { issuerRef: { name: "ca" }, certificates: [{ alias: "metrics-exporter" }] },
    monitoring: { tls: true, podMonitor: { interval: "1s" }, rules: {} },
  });
  const members = new RenderedMembers(spec, ADDRESSES);
  const prometheus = new Prometheus();

  beforeAll(async () => {
    members.start(TLS);
    const { authority, scraper } = members;
    await prometheus.start(
      renderMonitoring(spec, String(Date.now() / 1000 + 365 * 86_400)),
      {
        "db-trust-bundle/ca.crt": authority.ca,
        "db-metrics-exporter-cert/tls.crt": scraper.certificate,
        "db-metrics-exporter-cert/tls.key": scraper.key,
      },
      { metrics: METRICS_PORT, "metrics-tls": METRICS_TLS_PORT },
      Object.fromEntries(ADDRESSES.map((address, ordinal) => [`db-${ordinal}`, address])),
    );
  });
  afterAll(() => Promise.all([prometheus.remove(), members.remove()]));

  /** Without the alerts about slow disks and elections, which a loaded machine can cause. */
  const firing = async () => {
    const alerts = await prometheus.query('ALERTS{alertstate="firing",alertname=~"etcd.*(Members|Update).*"}');
    return alerts.map(({ metric }) => `${metric.alertname} ${metric.severity}`).sort();
  };

  test("the metrics of every member are read with the certificate", async () => {
    await eventually(async () => {
      const led = await prometheus.query('etcd_server_has_leader{job="orders/db",endpoint="metrics-tls"} == 1');
      expect(led.map(({ metric }) => metric.pod).sort()).toEqual(["db-0", "db-1", "db-2"]);
    }, 60_000);
  });

  test("Prometheus can evaluate every alert, and none fires", async () => {
    await eventually(async () => {
      const rules = await prometheus.rules();
      expect(rules.length).toBeGreaterThan(20);
      expect(rules.filter(({ health }) => health !== "ok")).toEqual([]);
      expect(await firing()).toEqual([]);
    }, 60_000);
  });

  test("an alert fires if a member stops", async () => {
    await members.stop(2);
    const expected = ["etcdMembersDown warning", "etcdMembersMissing warning"];
    await eventually(async () => expect(await firing()).toEqual(expected), 60_000);
  });
});
