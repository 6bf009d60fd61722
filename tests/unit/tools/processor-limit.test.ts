import ProcessorLimit from "../../processor-limit";

jest.useFakeTimers();

/** The errors of a test that has computed so long in a minute. */
function errorsAfter(ms, timeout?: number) {
  const environment = Object.create(ProcessorLimit.prototype, { global: { value: globalThis } });
  const test = { errors: [], timeout };
  const usage = process.threadCpuUsage ? "threadCpuUsage" : "cpuUsage";
  jest.spyOn(process, usage).mockReturnValue({ user: ms * 1000, system: 0 });
  environment.handleTestEvent({ name: "test_fn_start", test });
  jest.advanceTimersByTime(60_000);
  environment.handleTestEvent({ name: "test_done", test });
  return test.errors.map(String);
}

test("a test without a timeout of its own may compute for 5 s", () => {
  expect(errorsAfter(5000)).toEqual([]);
  expect(errorsAfter(5001)).toEqual(["Error: the test computed for more than 5000 ms"]);
  expect(errorsAfter(5001, 60_000)).toEqual([]);
  expect(jest.getTimerCount()).toBe(0);
});

test("a timeout for the whole file lifts that limit, too", () => {
  jest.setTimeout(60_000);
  expect(errorsAfter(5001)).toEqual([]);
});
