import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "../../../e2e/harness/eventually";
import { BackgroundCommand } from "../../../e2e/harness/program/command";
import { descendants, exists, identify, parentOf, signal } from "../../../e2e/harness/program/processes";

const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-processes-"));
const command = new BackgroundCommand(["sh", "-c", "sleep 61 & sleep 62 & wait"], process.env, join(folder, "log"));

afterAll(() => {
  command.kill();
  rmSync(folder, { recursive: true });
});

test("finds the descendants of a process, and signals one of them", async () => {
  const sleeping = (seconds: string) =>
    descendants(command.pid ?? 0).find((each) => each.command === `sleep ${seconds}`);
  const first = await eventually("the first child", 5000, () => sleeping("61"));
  const second = await eventually("the second child", 5000, () => sleeping("62"));
  expect(parentOf(first)).toMatchObject({ pid: command.pid });
  signal(first, "SIGKILL");
  await eventually("the child to end", 5000, () => !exists(first));
  expect(exists(second)).toBe(true);
  expect(command.code).toBeUndefined();
});

test("a pid with another start time is another process", () => {
  const own = identify(process.pid);
  expect(own && exists(own)).toBe(true);
  expect(exists({ pid: process.pid, startTime: "1" })).toBe(false);
});
