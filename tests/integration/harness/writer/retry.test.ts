import { retrying } from "../../../e2e/writer/retry";

const policy = { attemptMs: 1000, pauseMs: 50, overallMs: 10_000, eitherScheme: false };

/** A clock that advances only in `sleep`. */
class TestClock {
  time = 0;
  now = () => this.time;
  sleep = async (ms: number) => {
    this.time += ms;
  };
}

test("an attempt that succeeds is the last", async () => {
  const clock = new TestClock();
  const outcome = await retrying(policy, clock, async (number) => {
    if (number < 2) throw new Error("not yet");
  });
  expect(outcome).toEqual({ ok: true, attempts: 3 });
  expect(clock.time).toBe(100);
});

test("a write fails after the overall time, with the last error, and no attempt may take longer than the time left", async () => {
  const clock = new TestClock();
  const deadlines: number[] = [];
  const outcome = await retrying(policy, clock, async (number, deadlineMs) => {
    deadlines.push(deadlineMs);
    clock.time += deadlineMs;
    throw new Error(`attempt ${number} timed out`);
  });
  expect(outcome).toEqual({ ok: false, attempts: 4, error: "attempt 3 timed out" });
  expect(clock.time).toBe(10_000);
  expect(deadlines).toEqual([1000, 2000, 4000, 2850]);
});

test("attempts that fail at once do not make the next one longer", async () => {
  const deadlines: number[] = [];
  await retrying(policy, new TestClock(), async (number, deadlineMs) => {
    deadlines.push(deadlineMs);
    if (number < 3) throw new Error("connection refused");
  });
  expect(deadlines).toEqual([1000, 1000, 1000, 1000]);
});

test("an attempt that throws synchronously counts as failed", async () => {
  const outcome = await retrying(policy, new TestClock(), (number) => {
    if (number === 0) throw new Error("no credentials yet");
    return Promise.resolve();
  });
  expect(outcome).toEqual({ ok: true, attempts: 2 });
});
