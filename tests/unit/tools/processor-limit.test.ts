import ProcessorLimit from "../../processor-limit";

jest.useFakeTimers();

const environment = Object.create(ProcessorLimit.prototype, {
  global: { value: globalThis },
  hangsAfterMs: { value: 900_000 },
});

/** The errors of a test that has computed so long in a minute. */
function errorsAfter(ms, timeout?: number) {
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
  expect(jest.getTimerCount()).toBe(0);
});

test("a timeout of the test or its file also counts the time that it computes", () => {
  expect([errorsAfter(20_000, 20_000), errorsAfter(20_001, 20_000)].map(({ length }) => length)).toEqual([0, 1]);
  jest.setTimeout(60_000);
  expect([errorsAfter(60_000), errorsAfter(60_001)].map(({ length }) => length)).toEqual([0, 1]);
});

test("Jest itself waits for a test or a hook until it seems to hang", () => {
  const [test, hook] = [{ errors: [], timeout: 20_000 }, {}];
  for (const name of ["hook_start", "test_fn_start", "test_done"]) environment.handleTestEvent({ name, test, hook });
  expect([test.timeout, hook.timeout]).toEqual([900_000, 900_000]);
});
