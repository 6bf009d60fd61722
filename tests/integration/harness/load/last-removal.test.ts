import { apartFromLastRemoval } from "../../../e2e/harness/load/last-removal";

const pods = [
  { at: 0, pod: { name: "etcd-1", ready: true } },
  { at: 2000, pod: { name: "etcd-2", ready: false } },
  { at: 8000, pod: { name: "etcd-1", ready: false } },
];

const leaderships = [0, 5000].map((at) => ({ at, until: at }));

test.each([
  ["those of one second", "go", [6500, 7400], []],
  ["no more than one second", "go", [6000, 7400], [6000]],
  ["none while the third member stops", "go", [1900], [1900]],
  ["none after the member has stopped", "go", [7400, 8100], [8100]],
  ["none that a move of leadership has dropped", "go", [4900, 5500], [4900]],
  ["none of the client that retries", "node", [7400], [7400]],
])("of the failed writes, the last removal explains %s", (_, name, times, left) => {
  const writers = [{ name, failures: times.map((at) => ({ at })) }];
  expect(apartFromLastRemoval({ writers, pods, leaderships }).writers[0].failures.map(({ at }) => at)).toEqual(left);
});
