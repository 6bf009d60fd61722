import { unitFailure } from "../../../../engine/adapters/hosts/unit-failure";
import { podFailure } from "../../../../engine/adapters/kubernetes/pod-failure";

const spec = {
  containers: [{ name: "etcd", image: "example.org/ectd:v3", resources: { limits: { memory: "190Mi" } } }],
};
const failureOf = (etcd, warning?, ...others) =>
  podFailure({ metadata: {}, spec, status: { containerStatuses: [...others, { name: "etcd", ...etcd }] } }, warning);
const waiting = (reason, message?) => ({ state: { waiting: { reason, message } } });
const crashed = (terminated) => ({ ...waiting("CrashLoopBackOff"), lastState: { terminated } });

const LOG = 'ut off"}\n{"level":"info","msg":"serving client traffic"}\n';
const OOM = { reason: "OOMKilled", exitCode: 137, message: LOG };
const RUNS = { state: { running: {} } };

test.each([
  ["etcd was OOMKilled at its memory limit of 190Mi", crashed(OOM)],
  ["etcd was OOMKilled at its memory limit of 190Mi", { ...crashed(OOM), ...RUNS, restartCount: 2 }],
  ["etcd ended with exit code 1", crashed({ exitCode: 1, message: LOG })],
  [
    "etcd ended with exit code 2: flag provided but not defined: -x",
    crashed({ exitCode: 2, message: "flag provided but not defined: -x\nUsage:\n\n  etcd [flags]\n" }),
  ],
  [
    "etcd ended with exit code 1: failed to verify flags: too long",
    crashed({ exitCode: 1, message: `${LOG}{"level":"warn","msg":"failed to verify flags","error":"too long"}` }),
  ],
  [
    "the image example.org/ectd:v3 cannot be pulled (ErrImagePull: not found)",
    waiting("ErrImagePull", 'failed to pull and unpack image "example.org/ectd:v3": example.org/ectd:v3: not found'),
  ],
  ['CreateContainerConfigError: secret "a" not found', waiting("CreateContainerConfigError", 'secret "a" not found')],
])("the cause is one line: %s", (cause, etcd) => {
  expect(failureOf(etcd).cause).toBe(cause);
});

test.each(
  [
    ["is being created", waiting("ContainerCreating")],
    ["reads its database", RUNS, "Unhealthy: Startup probe failed"],
    ["runs again after one crash", { ...crashed(OOM), ...RUNS, restartCount: 1 }],
    ["has got its volume since", RUNS, "FailedMount: timed out"],
    ["is on a node that no longer reports", { ...crashed(OOM), ...RUNS, ready: true, restartCount: 5 }, "NodeNotReady"],
  ].map(([what, etcd, warning]) => ({ what, etcd, warning })),
)("a member that $what has not failed", ({ etcd, warning }) => {
  expect(failureOf(etcd, warning)).toBeUndefined();
});

test("etcd serves beside a sidecar that fails", () => {
  const sidecar = { name: "agent", ...crashed({ exitCode: 3 }) };
  expect(failureOf({ ...RUNS, ready: true }, undefined, sidecar)).toMatchObject({
    cause: "container agent ended with exit code 3",
    isSidecar: true,
  });
});

test("a unit has failed unless it is about to start", () => {
  expect(unitFailure({ Result: "oom-kill" }, LOG, false).failure.kind).toBe("memory");
  expect(unitFailure({ Result: "success" }, "", true).failure.cause).toBe("the service is stopped");
  expect(unitFailure({ Result: "success" }, "", false)).toEqual({});
});
