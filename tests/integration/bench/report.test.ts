import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BUSY, SLOW_PROXY, UNCACHED, withPeers } from "../../bench/changes";
import { failedApart, harmOf } from "../../bench/harm";
import { phasesOf, waitsOf } from "../../bench/phases";
import {
  busyRow,
  cachedChangeRow,
  changeRow,
  fiftyRow,
  nodesRow,
  previewRow,
  quietChangeRow,
  rotateRow,
  safeWritesRow,
  tenRow,
  waitsRow,
} from "../../bench/report/goals";
import { OPERATIONS, operationRows, WAYS } from "../../bench/report/operations";
import { FILES, page, publish, withFigures } from "../../bench/report/page";
import { median, missedGoals } from "../../bench/report/results";
import { readSettings } from "../../bench/settings";

const read = (file, root = join(__dirname, "../../..")) => readFileSync(join(root, file), "utf8");
const kept = { lostLeases: 0, lostLeaderships: 0, missedEvents: 0 };
const quiet = {
  ...kept,
  failedApart: 0,
  ms: 60_000,
  restarts: 6,
  writes: 1000,
  failedOnce: 0,
  failedRetrying: 0,
  longestMs: 40,
  lost: 0,
};
const took = (ms, more = {}) => ({ ms, connections: 15, falseDiff: false, ...kept, ...more });
const second = took(1000);
const preview = (roundTripMs, ours) => previewRow(roundTripMs, [{ ours, floor: second }]);

test("median", () => {
  expect([median([100, 9, 20]), median([4, 1, 2, 30])]).toEqual([20, 3]);
});

test.each([
  ["a near preview", 2000, (ours) => preview(0, ours)],
  ["a far preview", 3000, (ours) => preview(100, ours)],
  ["a near change", 1300, (ours) => quietChangeRow("add", 0, [ours], [second])],
  ["a far change", 1600, (ours) => quietChangeRow("add", 100, [ours], [second])],
  ["a change behind a cache", 1100, (ours) => cachedChangeRow("add", [{ ...quiet, ...ours }], [second])],
  ["a busy restart", 1300, (ours) => busyRow("restart", [{ ...quiet, ...ours }], [second])],
  ["a rotation", 3000, (ours) => rotateRow([{ ours, idle: second }], 0)],
  ["ten clusters", 3000, (ours) => tenRow([{ ours, one: second }])],
  ["many nodes", 1500, (ours) => nodesRow([ours], [second])],
  ["fifty clusters", 5000, (ours) => fiftyRow([ours], [second], 1023)],
])("%s may take %d ms if the reference takes a second", (_, limit, row) => {
  expect(missedGoals(row(took(limit)))).toEqual([]);
  expect(missedGoals(row(took(limit + 1)))).toEqual([expect.stringContaining("goal for time")]);
});

test("a narrow miss shows two different times", () => {
  expect(missedGoals(preview(0, took(2013)))).toEqual([
    expect.stringContaining("with 2013 ms instead of at most 2000 ms"),
  ]);
});

test.each([
  ["connections", preview(300, took(1, { connections: 16 }))],
  ["false diffs", preview(300, took(1, { falseDiff: true }))],
  ["restarted members", rotateRow([{ ours: second, idle: second }], 1)],
  ["lost writes", safeWritesRow("add", second, 1, 0)],
  ["failed writes", safeWritesRow("add", second, 0, 1)],
  ["lost writes", changeRow("add", [quiet, { ...quiet, lost: 1 }, quiet])],
  ["failed writes", changeRow("add", [quiet, { ...quiet, failedRetrying: 1 }, quiet])],
  ["lost leases", changeRow("add", [quiet, { ...quiet, lostLeases: 1 }])],
  ["lost leaderships", changeRow("add", [quiet, { ...quiet, lostLeaderships: 1 }])],
  ["missed watch events", busyRow("restart", [quiet, { ...quiet, missedEvents: 1 }], [quiet])],
  ["failed writes apart", busyRow("restart", [{ ...quiet, failedOnce: 9, failedApart: 1, longestMs: 5000 }], [quiet])],
  ["memory in MiB", fiftyRow([second], [second], 1024)],
])("a fast run misses its goal by %s", (name, row) => {
  expect(missedGoals(row)).toEqual([expect.stringContaining(`goal for ${name}`)]);
});

test("a run replaces only its own rows, and the README gets the median time and the writes of all runs", () => {
  const root = mkdtempSync(join(tmpdir(), "pulumi-etcd-speed-"));
  mkdirSync(join(root, "docs/reports"), { recursive: true });
  writeFileSync(join(root, FILES.data), "[]");
  writeFileSync(join(root, FILES.readme), read(FILES.readme));
  const runs = [{ ...quiet, ms: 90_000, failedOnce: 1, longestMs: 5000 }, quiet, { ...quiet, ms: 62_000 }];
  for (const row of [preview(0, took(7700)), preview(100, took(8800)), changeRow("add TLS", runs)])
    publish(root, { ...row, commit: "old", machine: "a laptop" });
  publish(root, { ...preview(0, took(1900)), commit: "new", machine: "a laptop" });
  const [speed, readme] = [read(FILES.page, root), read(FILES.readme, root)];
  rmSync(root, { recursive: true });
  expect(speed.match(/^(\| preview|- The row).*/gm)).toEqual([
    expect.stringMatching(/, 0 ms \| 1.9 s /),
    expect.stringMatching(/, 100 ms \| 8.8 s /),
    expect.stringContaining('"add TLS" misses the goal for longest request in ms, with 5000'),
    expect.stringContaining('"preview, 100 ms" misses the goal for time, with 8.8 s'),
  ]);
  expect(speed).toContain("The code of new and old was measured on a laptop.");
  expect(speed.match(/^\| add TLS.*/gm)).toEqual(["| add TLS | 62 s | 6 | 0 | 0 | 0 | 3,000 | 1 | 0 | 5,000 ms | 0 |"]);
  expect(readme).toContain("| add TLS | 62 s (90 s) | 6 | 1 of 3,000 | 5,000 ms | 0 | 0 | 0 |");
  expect(readme).toContain("medians of 3 runs");
});

test("a failure belongs to a handover within 250 ms, and the first leader is no handover", () => {
  const failures = [0, 749, 750, 1250, 1251].map((at) => ({ at }));
  expect(failedApart({ writers: [{ failures }], leaderships: [{ at: 0 }, { at: 1000 }] })).toBe(3);
});

test("the report shows what every client has lost", () => {
  const writers = ["go", "node", "bursts"].map((name) => ({ name, acknowledged: 6, failed: 4, longestMs: 9 }));
  const watches = [{ missed: [1], repeated: [2], isComplete: false }];
  const harm = harmOf({ writers, application: { lostLeases: [{}, {}], lostLeaderships: [{}], watches } });
  const uncached = [{ ...quiet, ms: 50_000 }];
  const rows = [
    busyRow(BUSY.ours, [{ ...quiet, ...harm, failedApart: 5, phases: [5000, 40_000, 9000, 6000] }], uncached),
    changeRow(SLOW_PROXY.longer, [{ ...quiet, lostLeases: 7 }]),
    changeRow(UNCACHED, uncached),
    cachedChangeRow(withPeers("add TLS"), [quiet], uncached),
  ];
  const text = page(rows.map((row, index) => ({ ...row, commit: "abcc"[index], machine: "a laptop" })));
  expect(text).toContain(`| ${BUSY.ours} | 5 s | 40 s | 9 s | 6 s | 1.20 |\n\nThe code of a was measured on a laptop.`);
  expect(text).toContain(`| ${BUSY.ours} | 60 s | 6 | 2 | 1 | 3 | 30 | 8 | 4 | 9 ms | 0 | 5 |`);
  expect(text).toContain(`| ${SLOW_PROXY.longer} | 60 s | 6 | 7 |`);
  expect(text).toContain("takes 1.20 times as long");
});

test("an operation is compared with its time nearby, and a pause with a restart of all members", () => {
  const { grow, restorePause, floor } = OPERATIONS;
  const run = (growMs, pauseMs, floorMs) => ({ [grow]: growMs, [restorePause]: pauseMs, [floor]: floorMs });
  const near = [run(9000, 8000, 4000), run(10_000, 8000, 4000), run(30_000, 8000, 4000)];
  const rows = [
    ...operationRows(WAYS.pulumi, { near, far: [run(13_100, 9000, 6000)] }),
    ...operationRows(WAYS.hosts, { large: [run(50_000, 21_000, 10_000)] }),
  ];
  const text = page(rows.map((row) => ({ ...row, commit: "a", machine: "a laptop" })));
  expect(text).toContain(
    [
      `| ${grow} | 10.0 s | 13.1 s (**1.31**) | - | - | - | - | - | - | 50.0 s |`,
      `| ${restorePause} | 8.0 s (2.00) | 9.0 s (1.50) | - | - | - | - | - | - | 21.0 s (**2.10**) |`,
      `| ${floor} | 4.0 s | 6.0 s | - | - | - | - | - | - | 10.0 s |`,
    ].join("\n"),
  );
});

test("the README and the report show the recorded results", () => {
  const results = JSON.parse(read(FILES.data));
  expect(read(FILES.page)).toBe(page(results));
  expect(read(FILES.readme)).toBe(withFigures(read(FILES.readme), results));
});

test("the results of a table are from one machine", () => {
  const sections = read(FILES.page)
    .split(/## Missed goals|## Method/)[0]
    .split(/^## /m)
    .slice(1);
  expect(new Set(sections.map((text) => text.match(/ was measured on /g)?.length))).toEqual(new Set([1]));
});

test("the phases add up to the time of the command", () => {
  const restarts = [
    { downAt: 105, readyAt: 115 },
    { downAt: 117, readyAt: 130 },
  ];
  expect(phasesOf(restarts, 100, 34)).toEqual([5, 23, 2, 4]);
});

test("parts are selected by name, and there is a default", () => {
  expect(readSettings({})).toEqual({
    parts: ["preview", "changes", "peers", "restart", "busy", "proxy", "pods", "tls", "gitops"],
    runs: 3,
  });
  expect(readSettings({ PULUMI_ETCD_BENCH_PARTS: "fifty,preview" }).parts).toEqual(["preview", "fifty"]);
  expect(() => readSettings({ PULUMI_ETCD_BENCH_PARTS: "previews" })).toThrow('no part "previews"');
  expect(() => readSettings({ PULUMI_ETCD_BENCH_RUNS: "0" })).toThrow("RUNS");
});

test("the report says where the time of two rolling restarts goes", () => {
  const gaps = [4000, 100, 2000, 1500, 300, 2500];
  let now = 0;
  const restarts = gaps.map((gap) => {
    now += gap + 7000;
    return { downAt: now - 7000, readyAt: now };
  });
  const ours = { ms: now + 1600, phases: waitsOf(restarts, 0, now + 1600) };
  const plain = { ms: 42_000, phases: [42_000, 0, 0, 0, 0, 0] };
  const rows = [0, 100].map((ms) => quietChangeRow("CA rotation", ms, [ours], [plain]));
  const text = page(
    [...rows, waitsRow("two ordinary rolling updates", [plain])].map((row) => ({
      ...row,
      commit: "a",
      machine: "a laptop",
    })),
  );
  expect(text).toContain(
    [
      "| six members stop and start | 42.0 | 42.0 | 42.0 |",
      "| until the first one stops | 4.0 | 4.0 | 0.0 |",
      "| before the second member, twice | 0.4 | 0.4 | 0.0 |",
      "| before the leader, twice | 4.5 | 4.5 | 0.0 |",
      "| between the rolling restarts | 1.5 | 1.5 | 0.0 |",
      "| after the last member | 1.6 | 1.6 | 0.0 |",
      "| total | 54.0 | 54.0 | 42.0 |",
      "| total of each run | 54.0 | 54.0 | 42.0 |",
      "| ratio | 1.29 | 1.29 | - |",
      "| goal | 1.30 | 1.60 | - |",
    ].join("\n"),
  );
  expect(() => waitsOf(restarts.slice(1), 0, now)).toThrow("5 restarts instead of 6");
});
