import { withShortStacks } from "../../components/resources/short-stacks";

test("an error of the program names its line, and later errors have whole stacks", () => {
  const { stackTraceLimit } = Error;
  const transformation = () => {
    throw new Error("no");
  };
  const frames = /^Error: no\n\s+at transformation .*short-stacks\.test\.ts.*$/;
  expect(() => withShortStacks(transformation)).toThrow(
    expect.objectContaining({ stack: expect.stringMatching(frames) }),
  );
  expect(Error.stackTraceLimit).toBe(stackTraceLimit);
});
