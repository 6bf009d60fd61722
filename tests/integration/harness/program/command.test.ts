import { existsSync } from "node:fs";
import { runCommand, yielding } from "../../../e2e/harness/program/command";

test("a command that yields has a lower priority than others, and so has its session", async () => {
  const file = "/proc/self/autogroup";
  const script = `nice; test ! -e ${file} || cat ${file}; echo "$1" >&2; exit 3`;
  const command = yielding(["sh", "-c", script, "sh", "an argument"]);
  const { code, stdout, stderr } = await runCommand(command, { env: process.env, timeoutMs: 10_000 });
  const [nice, session] = stdout.split("\n");
  expect({ code, stderr }).toEqual({ code: 3, stderr: "an argument\n" });
  expect(Number(nice)).toBeGreaterThanOrEqual(10);
  if (existsSync(file)) expect(session).toMatch(/ nice 10$/);
});
