import { displayText, restartingText } from "../../../rollout/plan";
import { atStep, inRollingRestart, whileRestarting, withResult } from "../../e2e/harness/program/moments";

test("each moment matches the line of its step, and no other", () => {
  const restart = { during: "rolling-restart", rolling: { to: {} }, kind: "restart", member: "etcd-1" };
  const promote = { during: "scale-up", kind: "promote", member: "etcd-3" };
  const write = { during: "restore", kind: "write" };
  const defragment = { during: "maintenance", kind: "defragment" };
  const pairs = [
    [inRollingRestart(1, "restart"), `${displayText(restart, 1)}: serving again after 2.0 s`],
    [inRollingRestart(2, "restart"), displayText(restart, 2)],
    [whileRestarting(1), restartingText("etcd-2", 1, 3, 1)],
    [whileRestarting(1, 2), restartingText("etcd-1", 2, 3, 1)],
    [atStep(promote), displayText(promote)],
    [atStep(write), displayText({ ...write, source: "monday.db", members: ["etcd-0"] })],
    [withResult(defragment), `${displayText({ ...defragment, member: "etcd-0" })}: database 2 GiB -> 1 GiB`],
  ];
  const others = [displayText({ ...promote, member: "etcd-4" }), displayText({ ...defragment, member: "etcd-0" })];
  const lines = [...pairs.map(([, line]) => line), ...others];
  for (const [moment, line] of pairs) expect(lines.filter((each) => moment.test(each))).toEqual([line]);
});
