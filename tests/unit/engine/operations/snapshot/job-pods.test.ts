import { listed } from "../../../../../engine/adapters/kubernetes/listed";
import { holdUp, lastExit } from "../../../../../engine/operations/snapshot/job-pods";

const ended = (terminated) => [{ status: { containerStatuses: [{ name: "save", state: { terminated } }] } }];

test.each([
  [{ exitCode: 137, reason: "OOMKilled", message: "Error: half a line" }, "OOMKilled"],
  [{ exitCode: 3 }, "exit code 3"],
  [{ exitCode: 1, message: "starting\nError: no space left\nbye" }, "no space left"],
  [{ exitCode: 1, message: '{"level":"fatal","msg":"failed","error":"open \\"db\\": denied"}' }, 'open "db": denied'],
  [{ exitCode: 2, message: '{"level":"panic","msg":"invalid database"}\ngoroutine 1' }, "invalid database"],
  [{ exitCode: 1, message: "first\nlast words\n" }, "last words"],
])("the reason of %j", (terminated, reason) => {
  expect(lastExit(ended(terminated).map(listed))).toMatchObject({
    container: "save",
    code: terminated.exitCode,
    reason,
  });
});

const warning = (uid, message, type = "Warning") => ({ type, message, involvedObject: { uid } });
const unscheduled = { type: "PodScheduled", status: "False", message: "0/3 nodes are available" };
const pulling = { containerStatuses: [{ state: { waiting: { message: "Back-off pulling image" } } }] };

test.each([
  [{ conditions: [{ type: "Ready", status: "False" }, unscheduled], ...pulling }, [], "0/3 nodes are available"],
  [{ conditions: [{ type: "PodScheduled", status: "True" }], ...pulling }, [], "Back-off pulling image"],
  [{ message: "evicted" }, [warning("pod", "older")], "evicted"],
  [{}, [warning("job", "quota"), warning("pod", "cannot mount"), warning("other", "not ours")], "cannot mount"],
  [{}, [warning("pod", "pulled", "Normal")], undefined],
])("what holds a Job up: %#", async (status, events, text) => {
  const list = async () => events.map(listed);
  const live = { job: { metadata: { name: "db-backup", uid: "job" } }, pods: [{ metadata: { uid: "pod" }, status }] };
  const cluster = { spec: { namespace: "data" }, ports: { kube: { list } } };
  expect((await holdUp(cluster, live))?.text).toBe(text);
});
