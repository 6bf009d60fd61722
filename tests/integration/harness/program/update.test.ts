import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BackgroundCommand } from "../../../e2e/harness/program/command";
import { Update } from "../../../e2e/harness/program/update";

const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-update-"));
let started: BackgroundCommand[] = [];
let count = 0;

afterEach(() => {
  for (const command of started) command.kill();
  started = [];
});
afterAll(() => rmSync(folder, { recursive: true }));

function run(script: string): BackgroundCommand {
  const command = new BackgroundCommand(["sh", "-c", script], process.env, join(folder, `log-${++count}`));
  started.push(command);
  return command;
}

const row = (text: string) => ` ~  pulumi-nodejs:dynamic/etcd:Rollout etcd updating (1s) [diff: ~plan]; ${text}`;

test("waits for a message of an update, and kills its CLI", async () => {
  const update = new Update(
    run(`echo '${row("rolling restart 1: restart etcd-2: serving again after 1.0 s")}'; sleep 63`),
  );
  expect(await update.said(/restart etcd-2/)).toContain("serving again");
  update.killCli();
  expect(await update.end()).toBe(137);
  update.sweep();
});

test("an update that ends without the message is an error, with its output", async () => {
  const update = new Update(run("echo nothing to see; exit 3"));
  await expect(update.said(/restart/)).rejects.toThrow(/ended without .*nothing to see/s);
});

test("an update that succeeds with fewer steps has no such step", async () => {
  const update = new Update(run(`echo '${row("rolling restart 1: restart etcd-2: serving again after 1.0 s")}'`));
  expect(await update.stepsDone(1)).toContain("restart etcd-2");
  expect(await update.stepsDone(2)).toBeUndefined();
});
