import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BackgroundCommand } from "../../../e2e/harness/program/command";
import { whileRestarting } from "../../../e2e/harness/program/moments";
import { StepLog } from "../../../e2e/harness/program/step-log";
import { Update } from "../../../e2e/harness/program/update";

const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-update-"));
let started: BackgroundCommand[] = [];
let count = 0;

afterEach(() => {
  for (const command of started) command.kill();
  started = [];
});
afterAll(() => rmSync(folder, { recursive: true }));

function run(script: string): Update {
  const log = new StepLog(join(folder, `steps-${++count}`));
  const command = new BackgroundCommand(["sh", "-c", script], log.variables(process.env), join(folder, `log-${count}`));
  started.push(command);
  return new Update(command, log);
}

const PROVIDER = `"${process.execPath}" "${join(__dirname, "dynamic-provider.js")}"`;

test("waits for a message of an update, and kills its CLI", async () => {
  const update = run(`${PROVIDER}; sleep 63`);
  expect(await update.said(whileRestarting(1, 2))).toMatchObject({ member: "etcd-1" });
  update.killCli();
  expect(await update.end()).toBe(137);
  update.sweep();
});

test("an update that ends without the message is an error, with its output", async () => {
  const update = run(`${PROVIDER} > /dev/null; echo nothing to see; exit 3`);
  await expect(update.said(whileRestarting(1))).rejects.toThrow(/ended without .*nothing to see/s);
});

test("an update that succeeds with fewer steps has no such step", async () => {
  const update = run(PROVIDER);
  expect(await update.stepsDone(1)).toMatchObject({ kind: "restart", member: "etcd-2", isDone: true });
  expect(await update.stepsDone(6)).toBeUndefined();
});
