import "../../../simulation/world/quick";
import { NO_REQUEST, Stack } from "../../../simulation/world/data";

/** As a release without a ledger does. */
function annotate({ world }: Stack, manager: string, key: string, value: string): void {
  const metadata = { name: "db", annotations: { [`pulumi-etcd/${key}`]: value } };
  world.workload!.record(`pulumi-etcd-${manager}`, { apiVersion: "apps/v1", kind: "StatefulSet", metadata });
}

test.each([
  ["restore", "restore", "restored"],
  ["replace", "replacement", "replaced"],
])("the last value of %s counts as used, also when its annotation is gone", async (key, manager, annotation) => {
  const stack = await Stack.running();
  const [used, next] = key === "restore" ? stack.world.snapshots.ordinary : ["db-1", "db-2"];
  annotate(stack, manager, annotation, used!);
  await stack.succeed({ [key]: next });
  expect(stack.world.workload!.live().annotations).not.toHaveProperty([`pulumi-etcd/${annotation}`]);
  expect((await stack.succeed({ [key]: used })).recorded).toEqual([]);
  await stack.verifyHealthy();
});

/** The cluster as such a release leaves it in a phase. `deleted`: the first volume is gone, and that is not recorded. */
async function interrupted(source: string, phase: string, deleted: boolean): Promise<[Stack, string]> {
  const stack = await Stack.running();
  const { world } = stack;
  const { volumes, snapshots, workload } = world;
  const token = source === "a snapshot" ? snapshots.ordinary[0]! : source;
  if (token === source) stack.harm("lost", 2, source === "db-0" ? 1 : 0);
  else snapshots.files.set("safety.db", snapshots.take()!);
  world.changeWorkload({ ...workload!.object, spec: { ...workload!.object.spec, replicas: 0 } });
  stack.wait();
  const content = { ...(snapshots.read(token) ?? volumes.contents().get(`data-${token}`)!), origin: token };
  if (source === "db-0" && phase !== "begun") volumes.copy("db-recovery", content);
  if (deleted) volumes.delete(0);
  if (phase === "written") world.data.begin({ ...content, revision: content.revision + 1e9 }, world.spec.version);
  annotate(stack, "restore", "restoring", JSON.stringify({ token, members: 3, phase }));
  return [stack, token];
}

describe.each<[string, string, boolean]>([
  ["a snapshot", "begun", false],
  ["a snapshot", "begun", true],
  ["a snapshot", "emptied", true],
  ["a snapshot", "written", true],
  ["db-0", "begun", false],
  ["db-0", "copied", false],
  ["db-0", "copied", true],
  ["db-0", "emptied", true],
  ["db-0", "written", true],
  ["db-1", "begun", true],
  ["db-1", "emptied", true],
  ["db-1", "written", true],
])("an unfinished restore of %s in the phase %s; first volume deleted: %s", (source, phase, deleted) => {
  test("is completed, once", async () => {
    const [stack, token] = await interrupted(source, phase, deleted);
    const request = token === source ? { recover: token } : { restore: token };
    await stack.succeed(request);
    expect(stack.world.jobs.restored).toContain(token);
    await stack.succeed(NO_REQUEST);
    expect((await stack.succeed(request)).recorded).toEqual([]);
    await stack.verifyHealthy();
  });
});

test.each(["begun", "emptied", "written"])("another snapshot leads out of the phase %s", async (phase) => {
  const [stack] = await interrupted("a snapshot", phase, phase !== "begun");
  // Such a release has not recorded the revision that it wrote, so writes of clients cannot be ruled out.
  await stack.succeed({ restore: "safety.db", discard: phase === "written" });
  expect(stack.world.jobs.restored).toBe("safety.db");
  await stack.verifyHealthy();
});
