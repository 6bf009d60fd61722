import { statusErrors } from "../../../../engine/adapters/etcd/status-errors";
import { corruptionText } from "../../../../engine/cluster/corruption";
import { dataSize } from "../../../../engine/cluster/work";
import { readSurvivors } from "../../../../engine/operations/restore/survivors";
import { Failure } from "../../../../engine/ports";
import { plainSpec } from "../../../simulation/world";

const members = [{ id: "a", name: "db-0" }];

test.each([
  [["b"], /The damaged member has left: run `etcdctl alarm disarm`$/],
  [["a"], /for db-0.*No other member has the data: restore a snapshot$/],
])("the advice for one member if the alarm blames %j", (blamed, advice) => {
  expect(corruptionText({ members, blamed })).toMatch(advice);
});

test("a recovery distrusts only the member that the alarm blames", async () => {
  const pods = [0, 1, 2].map((ordinal) => ({ ordinal }));
  const cluster = {
    spec: plainSpec(),
    allPods: async () => pods,
    publicStatus: async ({ ordinal }) => ({ id: String(ordinal + 1), alarm: "CORRUPT" }),
    status: async ({ ordinal }) => {
      if (ordinal === 2) throw new Failure("no-answer", "no answer");
      return statusErrors(["memberID:2 alarm:CORRUPT "]);
    },
  };
  const survivors = await readSurvivors({ hasVolume: async () => true }, cluster, { members: 3 });
  expect(survivors.map(({ isCorrupt }) => isCorrupt)).toEqual([false, true, false]);
});

test("waits follow the largest database, or the quota if no member tells", async () => {
  const sizeWith = (...sizes) => {
    const status = async ({ size }) => (size ? { size } : Promise.reject(new Failure("no-answer", "no answer")));
    return dataSize({ spec: plainSpec(), status, allPods: async () => sizes.map((size) => ({ size, ready: true })) });
  };
  expect(await sizeWith(5, undefined, 9)).toBe(9);
  expect(await sizeWith(undefined)).toBe(2 * 1024 ** 3);
});
