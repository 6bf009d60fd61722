import { parseSpec } from "../../../../config";
import { publicStatusIn } from "../../../../engine/adapters/etcd/metrics";
import { livePod } from "../../../../engine/adapters/kubernetes/pod";
import { Cluster, watchingMemberProgress } from "../../../../engine/cluster";
import { awaitJob } from "../../../../engine/operations/snapshot";
import { Failure } from "../../../../engine/ports";

const JOB = { metadata: { name: "job" }, spec: { template: { spec: { initContainers: [{ name: "save" }] } } } };
const GI = 1024 ** 3;
const { spec } = parseSpec({ name: "db", settings: { quota: "6Gi" } });

/** db-0 serves a database of this size, and db-1 is not ready. Each function gets the time in seconds. */
function clusterWith({
  size = 4 * GI,
  pod = {},
  publicStatus = (_: number): object | undefined => undefined,
  job = {},
}) {
  let now = 0;
  const shown: string[] = [];
  const pods = [
    { name: "db-0", ordinal: 0, ready: true, annotations: {} },
    { name: "db-1", ordinal: 1, ready: false, annotations: {}, ...pod },
  ];
  const ports = {
    clock: { monotonic: () => now, sleep: async (ms: number) => (now += ms) },
    report: { progress: (line: string) => shown.push(line) },
    kube: { pods: async () => pods, list: async () => [{ metadata: {}, status: job }], get: async () => JOB },
    etcd: {
      status: async () => ({ size }),
      publicStatus: async () =>
        publicStatus(now / 1000) ?? Promise.reject(new Failure("no-answer", "connection refused")),
    },
  };
  const cluster = new Cluster(ports as never, spec);
  const lookUntil = (seconds: number) => async () => (now >= seconds * 1000 ? { done: "done" } : "not yet");
  return {
    shown,
    waitFor: (seconds: number) =>
      cluster.wait("ETCD_MEMBER_NOT_READY", "it", lookUntil(seconds), watchingMemberProgress(cluster)).catch(String),
    waitForJob: (seconds: number) => awaitJob(cluster as never, "job", "it", lookUntil(seconds)).catch(String),
  };
}

test.each([
  ['etcd_network_snapshot_receive_inflights_total{From="8e9e05c52164694d"} 1', "is receiving the leader's data"],
  ["etcd_server_snapshot_apply_in_progress_total 1", "is loading the data that it received"],
  ["etcd_disk_defrag_inflight 1", "is defragmenting its database"],
])("a wait goes on as long as a member reports %s, and shows that", async (metric, doing) => {
  const publicStatus = (now: number) => publicStatusIn(now < 1000 ? metric : metric.replace(/1$/, "0"), "");
  const { waitFor, shown } = clusterWith({ publicStatus });
  expect(await waitFor(1200)).toBe("done");
  expect([shown[0], shown[98]]).toEqual([`db-1 ${doing} (10 s)`, `db-1 ${doing} (990 s)`]);
  expect(shown.slice(99)).toEqual(Array(13).fill("waiting for it: not yet"));
  expect(await clusterWith({ publicStatus }).waitFor(1400)).toBe("DeadlineError: waited 1290 s for it: not yet");
});

test("work that never ends fails after two hours", async () => {
  const { waitFor } = clusterWith({ publicStatus: () => ({ activity: "receiving" }) });
  expect(await waitFor(Infinity)).toContain("waited 7200 s");
});

test.each([
  ["starts on 4 GiB", { pod: { starting: true } }, 4096],
  ["starts on little data", { pod: { starting: true }, size: 1e6 }, 300],
  ["has read its data", { pod: { starting: true }, publicStatus: () => ({}) }, 300],
  ["does not run", {}, 300],
])("a member that %s gets its time", async (_, state, seconds) => {
  expect(await clusterWith(state).waitFor(Infinity)).toContain(`waited ${seconds} s`);
});

test.each([
  [{ running: {} }, 4096],
  [{ waiting: {} }, 300],
])("a Job whose container is %j gets its time", async (state, seconds) => {
  const { waitForJob } = clusterWith({ job: { initContainerStatuses: [{ name: "save", state }] } });
  expect(await waitForJob(Infinity)).toContain(`waited ${seconds} s`);
});

test.each([
  [{ started: false }, true],
  [{ started: true }, undefined],
  [{ started: false, lastState: { terminated: { exitCode: 1 } } }, undefined],
])("a container with %j counts as starting: %s", (fields, starting) => {
  const containerStatuses = [{ name: "etcd", ready: false, state: { running: {} }, ...fields }];
  expect(livePod({ metadata: { name: "db-1", uid: "1" }, status: { containerStatuses } }).starting).toBe(starting);
});
