import { listed } from "../../../../../engine/adapters/kubernetes/listed";
import { Cluster } from "../../../../../engine/cluster";
import { isDone, runJob } from "../../../../../engine/operations/snapshot/job";
import { isRunning, lastExit, ownPods } from "../../../../../engine/operations/snapshot/job-pods";
import { PLAIN, probeJob, renderWorkload, renderWriteJob } from "../../../../../manifests";
import { plainSpec } from "../../../../simulation/world";

const RUNNING = { running: {} };
const ended = (exitCode: number) => ({
  terminated: { exitCode, reason: "Error", finishedAt: new Date(0).toISOString() },
});

const pod = (own: object, sidecar: object, uid = "ours") => ({
  metadata: { ownerReferences: [{ uid }] },
  status: {
    containerStatuses: [
      { name: "istio-proxy", state: sidecar },
      { name: "restore", state: own },
    ],
  },
});

/** A Job that Kubernetes never completes. Its pods go when it is suspended. */
function meshed(...pods: object[]) {
  const rendered = renderWriteJob(plainSpec(), { id: "1", from: "a", into: "b", scheme: "http", bump: "1" });
  const live = { ...rendered, metadata: { ...rendered.metadata, uid: "ours" } };
  const state = { now: 0, starts: 0, exists: false };
  const kube = {
    get: async () => (state.exists ? live : undefined),
    list: async () => (live.spec.suspend ? [] : pods.map(listed)),
    delete: async () => Object.assign(state, { exists: false }),
    apply: async ({ metadata, spec }) => {
      live.metadata.annotations = { ...live.metadata.annotations, ...metadata.annotations };
      live.spec = { ...live.spec, ...spec };
    },
  };
  const sleep = async (ms: number) => Object.assign(state, { now: state.now + ms });
  const clock = { now: () => state.now, monotonic: () => state.now, sleep };
  const start = async () => Object.assign(state, { exists: true, starts: state.starts + 1 });
  const job = {
    name: live.metadata.name,
    id: "1",
    freshMs: 60_000,
    what: "the work",
    consequence: "",
    advice: "",
    start,
  };
  return { cluster: new Cluster({ kube, clock, report: {} }, plainSpec()), job, live, state };
}

test.each([
  ["runs on", RUNNING],
  ["fails", ended(1)],
])("a Job whose sidecar %s is done, loses its pod, and counts until it is too old", async (_, sidecar) => {
  const { cluster, job, live, state } = meshed(pod(ended(0), sidecar));
  await runJob(cluster, job);
  expect(live.spec.suspend).toBe(true);
  expect(await isDone(cluster, job)).toBe(true);
  await runJob(cluster, job);
  expect(state.starts).toBe(1);
  state.now = 61_000;
  expect(await isDone(cluster, job)).toBe(false);
});

test("a Job is done as soon as its container has succeeded, and is not suspended", async () => {
  const alone = pod(ended(0), RUNNING);
  alone.status.containerStatuses.shift();
  const { cluster, job, live } = meshed(alone);
  await runJob(cluster, job);
  expect([await isDone(cluster, job), live.spec.suspend]).toEqual([true, undefined]);
});

test("a failure beside a sidecar is reported at once, and the next update tries again", async () => {
  const { cluster, job, state } = meshed(pod(ended(1), RUNNING));
  await expect(runJob(cluster, job)).rejects.toThrow("the work has failed");
  await expect(runJob(cluster, job)).rejects.toThrow("the work has failed");
  expect(state.starts).toBe(2);
});

test.each([
  ["the pod of an earlier Job", pod(ended(0), RUNNING, "earlier")],
  ["a sidecar that succeeds", pod({ waiting: {} }, ended(0))],
  ["a sidecar that runs", pod({ waiting: {} }, RUNNING)],
  ["an attempt that Kubernetes repeats", pod(ended(1), ended(0))],
])("%s neither ends nor extends the wait", async (_, found) => {
  const { cluster, job, state } = meshed(found);
  await expect(runJob(cluster, job)).rejects.toThrow("has not finished");
  expect(state.now).toBeLessThan(130_000);
});

test("a trial neither starts nor fails by its sidecar", () => {
  const { live } = meshed();
  const pods = ownPods({
    job: live,
    pods: [pod({ waiting: {} }, RUNNING), pod({ waiting: {} }, ended(1))].map(listed),
  });
  expect(pods.map(isRunning)).toEqual([false, false]);
  expect(lastExit(pods)).toBeUndefined();
});

test("the keys that take Jobs out of a mesh override those of the members in the volume probe", () => {
  const inject = (value: string) => ({ labels: { inject: value }, annotations: { inject: value } });
  const spec = plainSpec(3, { pod: inject("yes"), jobs: inject("no") });
  const job = probeJob(renderWorkload(spec, { stage: PLAIN }), { id: "", mounts: true, isFullSize: false }, spec.jobs);
  expect(job.spec.template.metadata).toMatchObject(inject("no"));
});
