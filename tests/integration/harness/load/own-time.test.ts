import { inTurn, withinOwnTime } from "../../../e2e/harness/load/turn";

const mockSleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

// Another file keeps the turn for a minute.
jest.mock("../../../../tools/cache", () => ({ lock: () => mockSleep(60_000).then(() => () => {}) }));
jest.useFakeTimers();

test.each([
  [4000, 4000, /^in time$/],
  [4000, 8000, /longer than 10000 ms/],
  [12_000, 0, /longer than 10000 ms/],
])("a limit of 10 s counts %i ms before the turn and %i ms in it, but not the wait", async (before, during, end) => {
  const outcome = withinOwnTime(10_000, async () => {
    await mockSleep(before);
    await inTurn(() => mockSleep(during), __dirname, 1);
    return "in time";
  }).catch(String);
  await jest.advanceTimersByTimeAsync(100_000);
  expect(await outcome).toMatch(end);
});
