import { sizePlanStep } from "../../../../../engine/operations/resize/next-step";
import { planSize } from "../../../../../engine/operations/resize/plan";
import { recordedText } from "../../../../../engine/plan";
import { plainSpec } from "../../../../simulation/world";

type Size = Parameters<typeof planSize>[0]["size"];

const planned = (size: Size, target: number, leader = "db-0") =>
  planSize({ size, leader }, plainSpec(target)).steps.map(sizePlanStep).map(recordedText);

const grown = (name: string) => [
  `grow: add ${name} as a learner`,
  `grow: start ${name}`,
  `grow: promote ${name} to a voter`,
];
const shrunk = (name: string) => [`shrink: remove ${name} from the cluster`, `shrink: delete the pod of ${name}`];

test("new members join one after the other, and leave from the highest ordinal down", () => {
  expect(planned({ members: 3, pods: 3 }, 5)).toEqual([...grown("db-3"), ...grown("db-4")]);
  expect(planned({ members: 5, pods: 5 }, 3)).toEqual([...shrunk("db-4"), ...shrunk("db-3")]);
  expect(planned({ members: 3, pods: 3 }, 3)).toEqual([]);
});

test("a member that leads hands over to one that stays, right before it leaves", () => {
  expect(planned({ members: 5, pods: 5 }, 3, "db-3")).toEqual([
    ...shrunk("db-4"),
    "shrink: move leadership from db-3 to db-0",
    ...shrunk("db-3"),
  ]);
});

describe("an interrupted change", () => {
  const learner = (started: boolean) => ({ ordinal: 3, started });

  test.each<[string, NonNullable<Size>, string[]]>([
    ["was added", { members: 3, pods: 3, joining: learner(false) }, grown("db-3").slice(1)],
    ["was created", { members: 3, pods: 4, joining: learner(false) }, grown("db-3").slice(1)],
    ["has joined", { members: 3, pods: 4, joining: learner(true) }, grown("db-3").slice(2)],
    ["has lost its pod", { members: 3, pods: 3, joining: learner(true) }, grown("db-3").slice(1)],
  ])("continues after a new member %s, and is reverted", (_, size, left) => {
    expect(planned(size, 4)).toEqual(left);
    expect(planned(size, 3)).toEqual(shrunk("db-3").slice(0, size.pods === 4 ? 2 : 1));
  });

  test("deletes the pod of a member that has left, before the next one leaves", () => {
    expect(planned({ members: 4, pods: 5 }, 3)).toEqual([...shrunk("db-4").slice(1), ...shrunk("db-3")]);
  });
});

test("a preview says if the cluster has two members for some seconds, and that volumes are kept", () => {
  const notes = (from: number, to: number) => planSize({ size: { members: from, pods: from } }, plainSpec(to)).notes;
  expect(notes(3, 5)).toEqual([]);
  expect(notes(1, 3)).toEqual([expect.stringContaining("for a few seconds the cluster has two members")]);
  expect(notes(5, 3)).toEqual(["the PersistentVolumeClaims of members that leave are kept"]);
});
