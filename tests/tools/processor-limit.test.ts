import ProcessorLimit from "../processor-limit";

/** The errors of a test that succeeds after it has computed so long. */
function errorsAfter(ms, timeout?: number) {
  const environment = Object.create(ProcessorLimit.prototype);
  const test = { errors: [], timeout };
  environment.handleTestEvent({ name: "test_fn_start", test });
  jest.spyOn(process, "threadCpuUsage").mockReturnValueOnce({ user: ms * 1000, system: 0 });
  environment.handleTestEvent({ name: "test_fn_success", test });
  return test.errors.map(String);
}

test("a test without a timeout of its own may compute for 5 s", () => {
  expect(errorsAfter(5000)).toEqual([]);
  expect(errorsAfter(5001)).toEqual(["Error: the test computed for 5001 ms, more than 5000 ms"]);
  expect(errorsAfter(5001, 60_000)).toEqual([]);
});
