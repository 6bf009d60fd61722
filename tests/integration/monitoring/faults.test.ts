import { readFileSync } from "node:fs";
import { join } from "node:path";
import { METRICS_PORT, parseSpec } from "../../../config";
import { PLAIN, renderMonitoring } from "../../../manifests";
import { memberAlerts } from "../../../manifests/member-alerts";
import { type EtcdBinary, eventually } from "../adapters/etcd/etcd-process";
import { RenderedMembers } from "../adapters/etcd/rendered-members";
import { describeWithPrometheus, Prometheus } from "./prometheus";

jest.setTimeout(180_000);

const ADDRESSES = ["127.0.42.1", "127.0.42.2", "127.0.42.3"];
const RELEASES: [EtcdBinary, string][] = [
  ["etcd-3.5", "3.5.37"],
  ["etcd-3.6", "3.6.18"],
  ["etcd", "3.7.5"],
];
const KEY = btoa("key");

/** A loaded machine really is slow. */
const SLOWNESS = /Slow|Durations/;

const soon = (attempt: () => Promise<unknown>) => eventually(attempt, 90_000);

// biome-ignore lint/suspicious/noExplicitAny: answers of etcd's JSON gateway
async function call(member: number, path: string, body: object = {}): Promise<any> {
  const answer = await fetch(`http://${ADDRESSES[member]}:2379/v3/${path}`, {
    method: "POST",
    body: JSON.stringify(body),
  });
  if (!answer.ok) throw new Error(await answer.text());
  return answer.json();
}

const put = (bytes: number) => call(0, "kv/put", { key: KEY, value: btoa("x".repeat(bytes)) });

/** Stands in for the kubelet's readiness probe, which sets the series of etcd's health checks. */
const probe = () =>
  Promise.all(ADDRESSES.map(async (address) => (await fetch(`http://${address}:${METRICS_PORT}/readyz`)).text()));

async function moveLeader() {
  const statuses = await Promise.all(ADDRESSES.map((_, member) => call(member, "maintenance/status")));
  const ids = statuses.map(({ header }) => header.member_id);
  const leader = ids.indexOf(statuses[0].leader);
  expect(leader).not.toBe(-1);
  await call(leader, "maintenance/transfer-leadership", { targetID: ids[(leader + 1) % ids.length] });
}

/** With the values that Grafana sets for the variables. */
function dashboardQueries(): string[] {
  const text = readFileSync(join(__dirname, "../../../docs/grafana-dashboard.json"), "utf8");
  const { panels } = JSON.parse(text.replaceAll("$cluster", "orders/db").replaceAll("$__rate_interval", "5m"));
  return (panels as { targets?: { expr: string }[] }[]).flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
}

for (const [binary, version] of RELEASES) {
  // Each test continues with the cluster that the one before has left.
  describeWithPrometheus(`three members of etcd ${version}`, () => {
    const { spec } = parseSpec({
      ...{ name: "db", namespace: "orders", replicas: 3, version },
      settings: { quota: "16Mi" },
      extraArgs: { metrics: "extensive" },
      monitoring: { podMonitor: { interval: "1s" }, rules: {} },
    });
    const members = new RenderedMembers(spec, ADDRESSES, binary);
    const prometheus = new Prometheus();

    beforeAll(async () => {
      members.start(PLAIN);
      await soon(() => put(1));
      await soon(probe);
      const pods = Object.fromEntries(ADDRESSES.map((address, ordinal) => [`db-${ordinal}`, address]));
      await prometheus.start(renderMonitoring(spec), {}, { metrics: METRICS_PORT }, pods);
    });
    afterAll(() => Promise.all([prometheus.remove(), members.remove()]));

    const firing = async () =>
      (await prometheus.firing()).map(({ labels }) => `${labels.alertname} ${labels.severity}`);
    const fire = (...alerts: string[]) =>
      soon(async () => expect(await firing()).toEqual(expect.arrayContaining(alerts)));
    const withoutData = async (queries: string[]) => {
      const found = await Promise.all(queries.map((query) => prometheus.query(query)));
      return queries.filter((_, index) => found[index]!.every(({ value }) => value[1] === "NaN"));
    };

    test("have every series that an alert selects", async () => {
      const selectors = memberAlerts(spec).flatMap(({ expr }) => expr.match(/\w+\{.*?\}/g)!);
      selectors.push(`etcd_server_version{server_version="${version}"}`);
      await soon(async () => expect(await withoutData([...new Set(selectors)])).toEqual([]));
    });

    test("cause no alert while they are healthy", async () => {
      await soon(async () => {
        expect(await prometheus.query("count_over_time(etcd_server_id[1m]) > 5")).toHaveLength(3);
        expect((await prometheus.rules()).filter(({ health }) => health !== "ok")).toEqual([]);
        expect((await firing()).filter((name) => !SLOWNESS.test(name))).toEqual([]);
      });
    });

    test("the alarm CORRUPT, until it is disarmed", async () => {
      const alarm = { alarm: "CORRUPT", memberID: (await call(0, "maintenance/status")).header.member_id };
      for (const action of ["ACTIVATE", "DEACTIVATE"]) {
        await call(0, "maintenance/alarm", { ...alarm, action });
        await soon(async () => {
          await probe();
          expect((await firing()).includes("etcdDataCorrupt critical")).toBe(action === "ACTIVATE");
        });
      }
    });

    test("leaders that keep changing", async () => {
      for (let change = 0; change < 6; change++) await soon(moveLeader);
      await fire("etcdHighNumberOfLeaderChanges warning");
    });

    test("a database that grows", async () => {
      // Every commit copies a page with several values. With larger ones, the timing of the commits could fill the quota.
      for (let write = 0; write < 80; write++) await soon(() => put(100_000));
      await fire("etcdExcessiveDatabaseGrowth warning");
      expect(await firing()).not.toContain("etcdDatabaseHighFragmentationRatio warning");
    });

    test("a history that was compacted", async () => {
      await call(0, "kv/compaction", { revision: (await put(1)).header.revision, physical: true });
      // Pages count as free only after later commits.
      await soon(async () => {
        await put(1);
        expect(await firing()).toContain("etcdDatabaseHighFragmentationRatio warning");
      });
    });

    test("a full database", async () => {
      await soon(() => expect(put(500_000)).rejects.toThrow("database space exceeded"));
      for (let write = 0; write < 100; write++) await expect(put(1)).rejects.toThrow("database space exceeded");
      await fire(
        "etcdDatabaseQuotaLowSpace critical",
        "etcdHighNumberOfFailedGRPCRequests warning",
        "etcdHighNumberOfFailedGRPCRequests critical",
      );
    });

    test("give data to every query of the dashboard", async () => {
      const queries = dashboardQueries();
      expect(queries.length).toBeGreaterThan(15);
      await soon(async () => expect(await withoutData(queries)).toEqual([]));
    });

    test("one killed member", async () => {
      await members.stop(2);
      await fire("etcdMembersDown warning", "etcdMembersMissing warning");
      expect(await firing()).not.toContain("etcdInsufficientMembers critical");
    });

    test("two killed members", async () => {
      await members.stop(1);
      await fire("etcdInsufficientMembers critical", "etcdMembersMissing critical", "etcdNoLeader critical");
    });

    test("writes without a quorum", async () => {
      await soon(async () => {
        await Promise.allSettled(Array.from({ length: 20 }, () => call(0, "kv/deleterange", { key: KEY })));
        expect(await firing()).toEqual(
          expect.arrayContaining(["etcdHighNumberOfFailedProposals warning", "etcdGRPCRequestsSlow critical"]),
        );
      });
    });

    test("the descriptions are filled in", async () => {
      const descriptions = (await prometheus.firing()).map(({ annotations }) => annotations.description);
      expect(descriptions).toContainEqual(
        expect.stringContaining("need 2 connected members, and the largest group has 1."),
      );
      for (const text of descriptions) expect(text).not.toMatch(/[<{]|NaN| {2}/);
    });
  });
}
