import { KubeError, reasonOfStatus } from "../../../../engine/adapters/kubernetes/error";
import { DeadlineError, FatalError, overdue, URGENT, waitFor } from "../../../../engine/cluster/wait";
import { type Clock, Failure, type FailureKind } from "../../../../engine/ports";

function clock(): Pick<Clock, "monotonic" | "sleep"> & { slept: number[] } {
  let now = 0;
  const slept: number[] = [];
  return {
    slept,
    monotonic: () => now,
    sleep: async (ms) => {
      slept.push(ms);
      now += ms;
    },
  };
}

const options = (over = {}) => ({
  clock: clock(),
  deadlineMs: 1000,
  code: "ETCD_MEMBER_NOT_READY",
  what: "db-1 to be ready",
  ...over,
});

test("a state that is already reached needs no pause", async () => {
  const given = options();
  await expect(waitFor(given, async () => ({ done: 42 }))).resolves.toBe(42);
  expect(given.clock.slept).toEqual([]);
});

test("`look` is called until it is done", async () => {
  const given = options({ intervalMs: 100 });
  let looks = 0;
  await waitFor(given, async () => (++looks === 4 ? { done: undefined } : "not yet"));
  expect(given.clock.slept).toEqual([100, 100, 100]);
});

test("`undefined` is a valid result", async () => {
  await expect(waitFor(options(), async () => ({ done: undefined }))).resolves.toBeUndefined();
});

test("the error at the deadline says what was awaited, how long, and the last reason", async () => {
  let looks = 0;
  const waiting = waitFor(options(), async () => `reason ${++looks}`);
  await expect(waiting).rejects.toThrow(DeadlineError);
  await expect(waiting).rejects.toThrow(/^waited 1 s for db-1 to be ready: reason 5$/);
});

test("an error of `look` counts as a reason, and the wait goes on", async () => {
  let looks = 0;
  const look = async () => {
    if (++looks < 3) throw new Failure("no-answer", "connection refused");
    return { done: "ready" };
  };
  await expect(waitFor(options(), look)).resolves.toBe("ready");
  const broken = async () => Promise.reject(new Failure("no-answer", "connection refused"));
  await expect(waitFor(options(), broken)).rejects.toThrow("for db-1 to be ready: connection refused");
});

test("a FatalError ends the wait immediately", async () => {
  const given = options();
  const failing = waitFor(given, async () => Promise.reject(new FatalError("ETCD_CHANGED_EXTERNALLY", "gone")));
  await expect(failing).rejects.toThrow(new FatalError("ETCD_CHANGED_EXTERNALLY", "gone"));
  expect(given.clock.slept).toEqual([]);
});

test("`look` is called once more at the deadline", async () => {
  const given = options({ deadlineMs: 250 });
  let looks = 0;
  await expect(waitFor(given, async () => (++looks === 2 ? { done: 1 } : "no"))).resolves.toBe(1);
});

test("what comes soon is asked for often at first, and at the usual pace later", async () => {
  const given = options({ soon: true, deadlineMs: 5000 });
  await expect(waitFor(given, async () => "not yet")).rejects.toThrow(DeadlineError);
  expect(given.clock.slept.slice(0, 3)).toEqual([40, 40, 40]);
  expect(given.clock.slept.slice(-3)).toEqual([250, 250, 250]);
  expect(given.clock.slept.length).toBeLessThan(40);
});

test("a failed call to Kubernetes is shown once, and a member that is not ready yet is not", async () => {
  const shown = [];
  const away = new Failure("unreached", "Unreachable");
  const outcomes = [new Failure("no-answer", "no leader"), away, away, "not yet", { done: 1 }];
  await waitFor(options({ intervalMs: 1, show: (line) => shown.push(line) }), async () => {
    const outcome = outcomes.shift();
    if (outcome instanceof Error) throw outcome;
    return outcome;
  });
  expect(shown).toEqual(["trying again: Unreachable"]);
});

test("a programming error ends a wait at once", async () => {
  const clock = { monotonic: () => 0, sleep: () => Promise.reject(new Error("it has waited")) };
  const look = () => Promise.reject(new TypeError("a bug"));
  await expect(waitFor({ clock, deadlineMs: 1000, code: "ETCD_MEMBER_NOT_READY", what: "x" }, look)).rejects.toThrow(
    TypeError,
  );
});

test("a wait that ends during an outage does not count as overdue", async () => {
  const ending = (kind: FailureKind): Promise<unknown> =>
    waitFor({ clock: { monotonic: () => 0 }, deadlineMs: 0, code: "ETCD_MEMBER_NOT_READY", what: "x" }, () =>
      Promise.reject(new Failure(kind, "gone")),
    ).catch(overdue);
  await expect(ending("no-answer")).resolves.toBeInstanceOf(DeadlineError);
  await expect(ending("unreached")).rejects.toThrow("gone");
});

test.each([
  ["no-answer", "ETCD_MEMBER_NOT_READY"],
  ["unreached", "ETCD_KUBE_UNREACHABLE"],
] as const)("a timeout after calls that failed as %s has the code %s", async (kind, failureCode) => {
  await expect(waitFor(options(), () => Promise.reject(new Failure(kind, "")))).rejects.toMatchObject({ failureCode });
});

test.each([
  [422, 'ConfigMap "etcd-lock" is invalid: []: Too long: may not be more than 1048576 bytes', 0],
  [422, "metadata.annotations: Too long: must have at most 262144 bytes", 0],
  [413, "<html>", 0],
  [500, "etcdserver: request is too large", 0],
  [500, "rpc error: code = ResourceExhausted desc = trying to send message larger than max (3000000 vs. 2097152)", 0],
  [500, "failed calling webhook", 4],
])("after a %i with the text %s, a write is sent %i more times", async (status, detail, more) => {
  const error = new KubeError({
    reason: reasonOfStatus(status),
    status,
    detail,
    server: "",
    verb: "apply",
    object: "",
  });
  const write = jest.fn().mockRejectedValue(error);
  const failureCode = more === 0 ? "ETCD_TOO_LARGE" : "ETCD_KUBE_ERROR";
  await expect(waitFor(options(), write)).rejects.toMatchObject({ failureCode });
  expect(write).toHaveBeenCalledTimes(1 + more);
});

test("an urgent wait polls less often as it goes on", async () => {
  const given = options({ ...URGENT, deadlineMs: 600_000 });
  await waitFor(given, async () => (given.clock.monotonic() < 300_000 ? "not yet" : { done: undefined }));
  const { slept } = given.clock;
  expect([slept[0], slept[49], slept.at(-1)]).toEqual([100, 100, 1000]);
});
