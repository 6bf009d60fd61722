import { failedAtLastRemoval } from "../../../e2e/harness/load/last-removal";

const pods = [
  { at: 0, pod: { name: "etcd-1", ready: true } },
  { at: 2000, pod: { name: "etcd-2", ready: false } },
  { at: 8000, pod: { name: "etcd-1", ready: false } },
];

test.each([
  ["those of one second", [6500, 7400], [6500, 7400]],
  ["no more than one second", [6000, 7400], [7400]],
  ["none while the third member stops", [1900], []],
  ["none after the member has stopped", [7400, 8100], [7400]],
])("of the failed writes, the last removal explains %s", (_, times, explained) => {
  const failures = times.map((at) => ({ at }));
  expect(failedAtLastRemoval(failures, pods).map(({ at }) => at)).toEqual(explained);
});
