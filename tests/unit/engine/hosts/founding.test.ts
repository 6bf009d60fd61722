import { parseHosts } from "../../../../config";
import { Cluster } from "../../../../engine/cluster";
import { awaitFounding } from "../../../../engine/hosts";

const { spec } = parseHosts({ hosts: [0, 1].map((n) => ({ name: `db-${n}`, address: `10.0.0.1${n}` })) });
const WAITING = { hasTemplate: true, hasData: false, hasLease: false, bootstrap: "" };

test.each([
  ["until the scripts have started all members", {}, 5, 5],
  ["for a minute if they are stuck", {}, 1000, 60],
  ["not at all if a host has run no script", { hasTemplate: false }, 1000, 0],
  ["not at all after an earlier update", { hasLease: true }, 1000, 0],
])("a first update waits %s", async (_, first, startsAt, seconds) => {
  let now = 0;
  const sleep = async (ms) => {
    now += ms;
  };
  const clock = { monotonic: () => now, sleep };
  const survey = async () => [first, {}].map((each) => ({ ...WAITING, hasData: now >= startsAt * 1000, ...each }));
  await awaitFounding(new Cluster({ clock, report: {}, members: {}, hosts: { survey } }, spec));
  expect(now / 1000).toBe(seconds);
});
