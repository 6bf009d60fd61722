import {
  afterStep,
  type MaintenanceState,
  nextMaintenanceStep,
} from "../../../../../engine/operations/defragment/next-step";
import { recordedText } from "../../../../../engine/plan";
import { allSteps } from "../../../../../engine/restarts";

const members = (count: number) =>
  Array.from({ length: count }, (_, ordinal) => ({ name: `db-${ordinal}`, ordinal, ready: true, voter: true }));

function planned(state: Partial<MaintenanceState>): string[] {
  const from: MaintenanceState = { members: members(3), leader: "db-1", keep: 1000, isFull: false, ...state };
  const { steps } = allSteps(from, nextMaintenanceStep, afterStep);
  return steps.map((step) => recordedText({ during: "maintenance", ...step }).replace("maintenance: ", ""));
}

const COMPACT = "compact the history, except the last 1000 revisions";

test("the leader comes last, after another member has taken over", () => {
  const last = ["move leadership from db-1 to db-0", "defragment db-1"];
  expect(planned({})).toEqual([COMPACT, "defragment db-2", "defragment db-0", ...last]);
  expect(planned({ defragmented: [] })).toEqual(["defragment db-2", "defragment db-0", ...last]);
  expect(planned({ defragmented: ["db-2", "db-0"] })).toEqual(last);
  expect(planned({ defragmented: ["db-2", "db-0", "db-1"] })).toEqual([]);
});

test("a member that is defragmented may lead", () => {
  expect(planned({ leader: "db-2", defragmented: ["db-2"] })).toEqual(["defragment db-1", "defragment db-0"]);
});

test("one member has nobody to take over, and neither has a voter next to learners", () => {
  expect(planned({ members: members(1), leader: "db-0" })).toEqual([COMPACT, "defragment db-0"]);
  const learners = members(2).map((member) => ({ ...member, voter: member.name === "db-0" }));
  expect(planned({ members: learners, leader: "db-0" })).toEqual([COMPACT, "defragment db-1", "defragment db-0"]);
});

test("a full database gets no history, and its alarm is disarmed in the end", () => {
  const steps = planned({ keep: 0, isFull: true });
  expect([steps[0], steps.at(-1)]).toEqual(["compact the whole history", "disarm the alarm NOSPACE"]);
  expect(planned({ isFull: true, defragmented: ["db-0", "db-1", "db-2"] })).toEqual(["disarm the alarm NOSPACE"]);
});
