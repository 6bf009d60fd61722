import { longestPause } from "../../../config";

const HOUR = 3600;
const DAY = 24 * HOUR;

test.each([
  ["* * * * *", 60],
  ["*/15 * * * *", HOUR / 4],
  ["0 * * * *", HOUR],
  ["@hourly", HOUR],
  ["0 3 * * *", DAY],
  ["0 3,15 * * *", DAY / 2],
  // From 18:00 to 8:00.
  ["0 8-18/5 * * *", DAY - 10 * HOUR],
  // The second run of each hour is 10 minutes after the first.
  ["5/50 * * * *", 50 * 60],
  ["0 0 * * 0", 7 * DAY],
  ["30 2 * * mon-FRI", 3 * DAY],
  ["0 0 1 * *", 31 * DAY],
  ["0 0 1 jan ?", 366 * DAY],
  // With both fields restricted, one of them is enough.
  ["0 0 1 * mon", 7 * DAY],
  ["0 0 29 2 *", (4 * 365 + 1) * DAY],
  // Kubernetes takes these, but some cron libraries for Node do not.
  ["@midnight", DAY],
  ["0 3,1-5 * * *", 20 * HOUR],
  ["*/90 * * * *", HOUR],
  // Monday, Wednesday and Friday: the week ends with Saturday.
  ["0 0 * * 1/2", 3 * DAY],
  // `*` in a list leaves the field unrestricted; with a step above 1 it restricts.
  ["0 0 1,* * mon", 7 * DAY],
  ["0 0 */2 * mon", 2 * DAY],
])("the longest pause of %s is %d s", (schedule, seconds) => expect(longestPause(schedule)).toBe(seconds));

test.each([
  "",
  "daily",
  "0 3 * *",
  "0 3 * * * *",
  "60 * * * *",
  "0 24 * * *",
  "0 0 0 * *",
  "0 0 * 13 *",
  // Kubernetes knows Sunday only as 0.
  "0 0 * * 7",
  "5-3 * * * *",
  "*/0 * * * *",
  "0 0 31 2 *",
  "0 0 * * someday",
  "TZ=UTC 0 0 * * *",
  // Extensions of other cron dialects.
  "@DAILY",
  "@weekdays",
  "H 3 * * *",
  "0 0 L * *",
  "0 0 15W * *",
  "0 0 * * 1#2",
  "0 0 * * 1-7",
  "0 0 * * thu-sun",
])("%j is no schedule", (schedule) => expect(longestPause(schedule)).toBeUndefined());

test.each(["constructor", "\ufeff0 3 * * *", "*/99999999999999999999 * * * *"])("Kubernetes refuses %j", (schedule) => {
  expect(longestPause(schedule)).toBeUndefined();
});

test("a step of 01 restricts a day as little as a step of 1", () => {
  expect(longestPause("0 0 */01 * mon")).toBe(7 * 86_400);
});
