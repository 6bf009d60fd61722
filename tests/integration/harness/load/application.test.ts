import { expectLeasesKept, expectWatchesWhole } from "../../../e2e/harness/cases/clients";
import { judgeApplication } from "../../../e2e/harness/load/application";

const line = (what, version?, holder = "etcd-0") => ({ at: 0, holder, what, version });
const watched = (first, events, last, holder?) => [
  line("first version", first, holder),
  ...events.map((version) => line("event", version, holder)),
  line("last version", last, holder),
];
const seen = (records) => ({ application: judgeApplication(records) });

test.each([
  ["a gap", [4, 7], [5, 6], []],
  ["a missing first event", [5, 6, 7], [4], []],
  ["a watch that falls silent", [4, 5], [6, 7], []],
  ["a repeat", [4, 5, 5, 6, 7], [], [5]],
  ["a watch that resumes too early", [4, 5, 6, 3, 4, 7], [], [3, 4]],
  ["events out of order", [4, 6, 5, 7], [5], [5]],
])("finds %s, although another watch has every event", (_, events, missed, repeated) => {
  const found = seen([...watched(3, events, 7), ...watched(3, [4, 5, 6, 7], 7, "etcd-1")]);
  expect(found.application.watches).toMatchObject([
    { missed, repeated },
    { missed: [], repeated: [] },
  ]);
  expect(() => expectWatchesWhole(found)).toThrow();
});

test("a watch may begin before the key exists, and get an event after the last read", () => {
  expectWatchesWhole(seen(watched(undefined, [1, 2, 3], 2)));
});

test.each([
  ["no watch", []],
  ["a watch without events", watched(3, [], 3)],
  ["a watch whose last event is unknown", watched(0, [1, 2], 2).slice(0, -1)],
])("%s proves nothing", (_, records) => {
  expect(() => expectWatchesWhole(seen(records))).toThrow();
});

test.each(["lost lease", "lost leadership"])("a %s counts although the holder has recovered", (what) => {
  expectLeasesKept(seen([line("renewed")]));
  expect(() => expectLeasesKept(seen([line(what), line("renewed")]))).toThrow(what);
});
