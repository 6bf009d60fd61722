import { WorkList } from "../../../tools/work-list";

jest.mock("../../../tools/progress", () => ({ ...jest.requireActual("../../../tools/progress"), report: () => {} }));

test.each([
  [1, "about 7 min"],
  [10, "about 70 min"],
])("if an eighth of the work has taken %i min, %s are left", async (minutes, left) => {
  jest.useFakeTimers();
  const work = new WorkList([{ seconds: 400 }, { seconds: 400 }], 2);
  let told = "";
  await work.next(async (progress) => {
    jest.advanceTimersByTime(minutes * 60_000);
    progress(0.25);
    told = work.left();
  });
  expect(told).toBe(left);
});
