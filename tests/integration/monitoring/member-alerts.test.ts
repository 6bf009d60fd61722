import { parseSpec } from "../../../config";
import { renderMonitoring } from "../../../manifests";
import { memberAlerts } from "../../../manifests/member-alerts";
import { describeWithPrometheus, promtool } from "./prometheus";

type Series = Record<string, string>;

const config = { name: "db", namespace: "orders", replicas: 3, monitoring: { podMonitor: {}, rules: {} } };
const MEMBERS = [0, 1, 2];

/** `team` stands for a label that the user's Prometheus adds. */
const CLUSTER = 'job="orders/db",namespace="orders",team="a"';
const labelsOf = (member: number) => `${CLUSTER},pod="db-${member}",instance="db-${member}:2381"`;
const MEMBER = labelsOf(0);
const PUT = 'grpc_service="etcdserverpb.KV",grpc_method="Put"';

// One value a minute.
const level = (value: number) => `${value}+0x130`;
const perMinute = (step: number) => `0+${step}x130`;
const of = (metric: string, values: string, labels = "", member = 0): Series => ({
  [`${metric}{${labelsOf(member)},${labels}}`]: values,
});
const merged = (...parts: Series[]): Series => Object.assign({}, ...parts);

const link = (from: number, to: number, active: number) =>
  of("etcd_network_active_peers", level(active), `Local="${from}",Remote="${to}"`, from);
const cut = (a: number, b: number) => merged(link(a, b, 0), link(b, a, 0));
const leaderless = (member: number) => of("etcd_server_has_leader", level(0), "", member);
const running = (member: number) =>
  merged(
    of("up", level(1), "", member),
    of("etcd_server_id", level(1), `server_id="${member}"`, member),
    of("etcd_server_has_leader", level(1), "", member),
    ...MEMBERS.filter((other) => other !== member).map((other) => link(member, other, 1)),
  );
const gone = (member: number) => Object.fromEntries(Object.keys(running(member)).map((name) => [name, "_x130"]));
const slow = (histogram: string, bucket: string, percent: number, labels = "") =>
  merged(
    of(`${histogram}_bucket`, perMinute(100 - percent), `le="${bucket}",${labels}`),
    of(`${histogram}_count`, perMinute(100), labels),
  );
const log = (bucket: string, percent: number) => slow("etcd_disk_wal_fsync_duration_seconds", bucket, percent);
const commits = (percent: number) => slow("etcd_disk_backend_commit_duration_seconds", "0.256", percent);
const calls = (percent: number, method = PUT) =>
  slow("grpc_server_handling_seconds", "0.25", percent, `${method},grpc_type="unary"`);
const answers = (code: string, values: string, call = `${PUT},grpc_type="unary"`) =>
  of("grpc_server_handled_total", values, `${call},grpc_code="${code}"`);
const roundTrip = (seconds: number) =>
  merged(
    of("etcd_network_peer_round_trip_time_seconds_sum", perMinute(4 * seconds), 'To="1"'),
    of("etcd_network_peer_round_trip_time_seconds_count", perMinute(4), 'To="1"'),
  );
const intact = (value: number) => of("etcd_server_healthcheck", level(value), 'name="data_corruption",type="readyz"');
const leaders = (values: string) => of("etcd_server_leader_changes_seen_total", values);
const lostWrites = (values: string) => of("etcd_server_proposals_failed_total", values);
const database = (file: string, used = file) =>
  merged(of("etcd_mvcc_db_total_size_in_bytes", file), of("etcd_mvcc_db_total_size_in_use_in_bytes", used));

/** Just below every threshold. */
const HEALTHY = merged(
  ...MEMBERS.map(running),
  ...[log("0.128", 4), log("1.024", 4), commits(4), calls(4), roundTrip(0.09), leaders("1+1x4 5x126")],
  answers("OK", perMinute(100)),
  answers("Unavailable", perMinute(2)),
  lostWrites(perMinute(1)),
  intact(1),
  of("etcd_server_proposals_committed_total", perMinute(100)),
  of("etcd_server_quota_backend_bytes", level(1000)),
  database(level(890), level(650)),
);

/** Alert and severity, the fault, its series, the minute by which it fires, and the labels to route by. */
const FAULTS: [string, string, Series, number, string][] = [
  ["etcdMembersDown warning", "a member without a pod", gone(2), 10, CLUSTER],
  ["etcdMembersDown warning", "one broken connection", cut(1, 2), 10, CLUSTER],
  ["etcdMembersDown warning", "that, and a removed peer", merged(cut(1, 2), link(1, 9, 1), link(2, 9, 1)), 10, CLUSTER],
  ["etcdInsufficientMembers critical", "two lost pods", merged(gone(1), gone(2), leaderless(0)), 2, CLUSTER],
  [
    "etcdInsufficientMembers critical",
    "running members that refuse each other",
    merged(cut(0, 1), cut(0, 2), cut(1, 2), ...MEMBERS.map(leaderless)),
    2,
    CLUSTER,
  ],
  ["etcdMemberCommunicationSlow warning", "a slow network", roundTrip(0.11), 16, `${MEMBER},To="1"`],
  ["etcdNoLeader critical", "a member without a leader", leaderless(0), 1, MEMBER],
  ["etcdHighNumberOfLeaderChanges warning", "five elections", leaders("1+1x5 6x125"), 7, CLUSTER],
  [
    "etcdHighNumberOfFailedGRPCRequests warning",
    "timeouts",
    answers("Unavailable", perMinute(3)),
    16,
    `${MEMBER},${PUT}`,
  ],
  [
    "etcdHighNumberOfFailedGRPCRequests critical",
    "corruption",
    answers("DataLoss", perMinute(10)),
    6,
    `${MEMBER},${PUT}`,
  ],
  ["etcdDataCorrupt critical", "the alarm CORRUPT", intact(0), 1, CLUSTER],
  ["etcdGRPCRequestsSlow critical", "slow writes", calls(6), 11, `${MEMBER},${PUT}`],
  ["etcdHighNumberOfFailedProposals warning", "lost writes", lostWrites(perMinute(2)), 11, MEMBER],
  ["etcdHighFsyncDurations warning", "a slow log", log("0.128", 6), 16, MEMBER],
  ["etcdHighFsyncDurations critical", "a stalling log", log("1.024", 6), 6, MEMBER],
  ["etcdHighCommitDurations warning", "a slow database", commits(6), 16, MEMBER],
  ["etcdDatabaseQuotaLowSpace critical", "a nearly full database", database(level(910)), 5, MEMBER],
  ["etcdExcessiveDatabaseGrowth warning", "fast growth", database(perMinute(3)), 21, MEMBER],
  ["etcdDatabaseHighFragmentationRatio warning", "empty pages", database(level(400), level(140)), 120, MEMBER],
];

const HARMLESS: [string, Series, object?][] = [
  ["a cluster just below the thresholds", {}],
  ["a single member", merged(gone(1), gone(2)), { replicas: 1 }],
  ["a removed peer", link(0, 9, 0)],
  ["the handovers of four rolling restarts", leaders("3 1 2 1 2 1 2 1 2x120")],
  ["one burst of errors", merged(answers("Unavailable", "0x9 900x120"), lostWrites("0x9 900x120"))],
  ["a client without permission", answers("PermissionDenied", perMinute(500))],
  ["watches that end", answers("Unavailable", perMinute(50), 'grpc_method="Watch",grpc_type="bidi_stream"')],
  ["slow defragmentations", calls(100, 'grpc_method="Defragment"')],
  ["distant members with a fitting heartbeat", roundTrip(0.15), { settings: { heartbeatInterval: "200ms" } }],
  ["one import", database("10x59 600x70")],
  ["slow growth", database(perMinute(2))],
  ["a defragmentation", database("800x59 100x70")],
];

function check(series: Series, expectations: object[], more: object = {}) {
  const [, rule] = renderMonitoring(parseSpec({ ...config, ...more }).spec);
  const input_series = Object.entries({ ...HEALTHY, ...series }).map(([series, values]) => ({ series, values }));
  const test = { interval: "1m", input_series, promql_expr_test: expectations };
  expect(promtool(rule!, test)).toBe("");
}

const never = (alerts: string) => [
  {
    expr: `count_over_time(ALERTS{alertstate="firing",alertname=~"${alerts}"}[3h])`,
    eval_time: "125m",
    exp_samples: [],
  },
];

describeWithPrometheus("with synthetic series", () => {
  test.each(FAULTS)("%s fires for %s", (name, _, series, minute, labels) => {
    const [alert, severity] = name.split(" ");
    const selector = `alertname="${alert}",severity="${severity}",alertstate="firing"`;
    const expr = `ALERTS{${selector}}`;
    check(series, [
      { expr, eval_time: `${minute - 1}m`, exp_samples: [] },
      { expr, eval_time: `${minute}m`, exp_samples: [{ labels: `ALERTS{${selector},${labels}}`, value: 1 }] },
    ]);
  });

  test("every alert has a fault", () => {
    const all = memberAlerts(parseSpec(config).spec).map(({ alert, labels }) => `${alert} ${labels.severity}`);
    expect(new Set(FAULTS.map(([name]) => name))).toEqual(new Set(all));
  });

  for (const [name, series, more] of HARMLESS)
    test(`nothing fires for ${name}`, () => check(series, never(".+"), more));

  test("a cluster that has yet to grow has not lost its quorum", () => {
    check({}, never("etcdInsufficientMembers"), { replicas: 7 });
  });
});
