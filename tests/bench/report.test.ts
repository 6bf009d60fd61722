import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withoutQuorumMs } from "./harm";
import { profileRow } from "./profile";
import { farChangeRow, fiftyRow, nearChangeRow, previewRows, rotateRow, safeWritesRow, tenRow } from "./report/goals";
import { publish } from "./report/page";
import { median, verdict } from "./report/results";
import { readSettings } from "./settings";

const took = (ms, more = {}) => ({ ms, connections: 15, falseDiff: false, ...more });
const second = took(1000);
const preview = (roundTripMs, ours) => previewRows(roundTripMs, [{ ours, floor: second, dynamic: took(1500) }])[0];

test("median", () => {
  expect([median([100, 9, 20]), median([4, 1, 2, 30])]).toEqual([20, 3]);
});

test.each([
  ["a near preview", 2000, (ours) => preview(0, ours)],
  ["a far preview", 3000, (ours) => preview(100, ours)],
  ["a near change", 2800, (ours) => nearChangeRow("add", [ours], { passes: 2, passMs: 1000, floorMs: 300 })],
  ["a far change", 1500, (ours) => farChangeRow("add", [ours], [second])],
  ["a rotation", 3000, (ours) => rotateRow([{ ours, idle: second }], 0)],
  ["ten clusters", 3000, (ours) => tenRow([{ ours, one: second }])],
  ["fifty clusters", 5000, (ours) => fiftyRow([ours], [second], 1023)],
])("%s may take %d ms if the reference takes a second", (_, limit, row) => {
  expect([verdict(row(took(limit))), verdict(row(took(limit + 1)))]).toEqual(["met", "missed: time"]);
});

test.each([
  ["connections", preview(300, took(1, { connections: 16 }))],
  ["false diffs", preview(300, took(1, { falseDiff: true }))],
  ["restarted members", rotateRow([{ ours: second, idle: second }], 1)],
  ["lost writes", safeWritesRow("add", second, 1, 0)],
  ["failed writes", safeWritesRow("add", second, 0, 1)],
  ["memory in MiB", fiftyRow([second], [second], 1024)],
])("a fast run misses its goal by %s", (name, row) => {
  expect(verdict(row)).toBe(`missed: ${name}`);
});

test("a run replaces only its own rows and bars", () => {
  const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-speed-"));
  publish(folder, { ...preview(0, took(7700)), run: "Monday" });
  publish(folder, { ...preview(100, took(8800)), run: "Monday" });
  publish(folder, { ...preview(0, took(1900)), run: "Tuesday" });
  const [page, chart] = ["speed.md", "speed.svg"].map((name) => readFileSync(join(folder, name), "utf8"));
  rmSync(folder, { recursive: true });
  expect(page.match(/^\| preview.*/gm)).toEqual([
    expect.stringMatching(/, 0 ms \| 1.9 s .* 1.90 .* met \| 2 \|$/),
    expect.stringMatching(/, 100 ms \| 8.8 s .* missed: time \| 1 \|$/),
  ]);
  expect(page).toContain("1. Monday\n2. Tuesday");
  expect(chart.match(/[\d.]+ s, \w+/g)).toEqual(["1.9 s, within", "8.8 s, over"]);
});

test("time without quorum counts while two pods are down, up to the end of the observation", () => {
  const event = (at, uid, ready) => ({ at, initial: at < 10, gone: false, pod: { uid, ready } });
  const pods = [..."abc"].map((uid, at) => event(at, uid, true));
  pods.push(event(10, "a", false), event(20, "b", false), event(25, "a", true));
  pods.push(event(90, "c", false), event(200, "c", true));
  expect(withoutQuorumMs({ pods, endedAt: 100 })).toBe(15);
});

test("parts are selected by name, and fifty clusters only so", () => {
  expect(readSettings({}).parts).not.toContain("fifty");
  expect(readSettings({ PULUMI_ETCD_BENCH_PARTS: "fifty,preview" }).parts).toEqual(["preview", "fifty"]);
  expect(() => readSettings({ PULUMI_ETCD_BENCH_PARTS: "previews" })).toThrow('no part "previews"');
  expect(() => readSettings({ PULUMI_ETCD_BENCH_RUNS: "0" })).toThrow("RUNS");
});

test("the profile divides a command's time at the restarts", () => {
  const restarts = [
    { downAt: 110, readyAt: 130 },
    { downAt: 135, readyAt: 160 },
  ];
  expect(profileRow("add", { ms: 100, endedAt: 200 }, restarts).phasesMs).toEqual([10, 45, 5, 40]);
});
