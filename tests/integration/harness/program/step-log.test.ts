import { join } from "node:path";
import { runCommand } from "../../../e2e/harness/program/command";
import { afterStep, atStep, inRollingRestart, whileRestarting } from "../../../e2e/harness/program/moments";
import {
  plannedRecord,
  plannedSteps,
  type Reported,
  shownProgress,
  withStepLog,
} from "../../../e2e/harness/program/step-log";
import { CA_RESTARTS, fits, restartFor, type StepPattern } from "../../../e2e/harness/program/step-pattern";

const node = (args: string[], variables: NodeJS.ProcessEnv = {}) =>
  withStepLog(variables, (env) => runCommand([process.execPath, ...args], { env, timeoutMs: 30_000 }));

let reported: Reported;
beforeAll(async () => {
  reported = await node([join(__dirname, "dynamic-provider.js")]);
  expect(reported).toMatchObject({ code: 0, stderr: "" });
}, 30_000);

test("a plan has the steps of all resources, and no password", () => {
  expect(plannedRecord(reported)).toEqual([
    "widen: restart etcd-2",
    "widen: restart etcd-1",
    "settle: restart etcd-2",
    "settle: restart etcd-1",
    "maintenance: defragment etcd-0",
    "users: create the user shop",
  ]);
  expect(JSON.stringify(reported)).not.toContain("s3cret");
});

test("a plan of which a line was not printed is an error", () => {
  const stdout = reported.stdout.split("\n").toSpliced(2, 1).join("\n");
  expect(() => plannedSteps({ ...reported, stdout })).toThrow("did not print its plan");
});

test("a command that was not watched does not pass for one without steps", async () => {
  const other = await node(["-p", "process.title"], { NODE_OPTIONS: "--title=kept" });
  expect(other.stdout).toBe("kept\n");
  expect(() => plannedSteps(other)).toThrow("the plan is not known");
});

test("a pattern fits only a step that has all its fields", () => {
  const isPlanned = (pattern: StepPattern) => plannedSteps(reported).some((step) => fits(step, pattern));
  expect([...CA_RESTARTS, { user: /^sh/ }].map(isPlanned)).toEqual([true, true, true]);
  const others = [restartFor("drop-old-ca", 1), restartFor("repair"), { user: /^hop/ }, { usr: /./ }];
  expect(others.filter(isPlanned)).toEqual([]);
});

test.each([
  [whileRestarting(1), 0],
  [inRollingRestart(1, "restart"), 1],
  [whileRestarting(1, 2), 2],
  [whileRestarting(2), 4],
  [inRollingRestart(2, "restart"), 5],
  [atStep({ kind: "promote" }, { kind: "defragment" }), 8],
  [afterStep({ kind: "defragment" }), 9],
  [atStep({ kind: "defragment", member: "etcd-1" }), -1],
])("the moment %j comes with message %d", (moment, index) => {
  expect(shownProgress(reported).findIndex((step) => moment.some((pattern) => fits(step, pattern)))).toBe(index);
});

test("a step that only the summary at the end shows is no progress", () => {
  expect(shownProgress({ ...reported, stdout: `Diagnostics:\n${reported.stdout}` })).toEqual([]);
});
