import { environment } from "../harness/cluster/environment";
import { runCommand, tail } from "../harness/program/command";

/** Returns the output of a command, and throws if it fails. */
export async function run(...command: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(command, { env: environment().variables, timeoutMs: 300_000 });
  if (code !== 0) throw new Error(`${command.join(" ")} ended with code ${code}:\n${tail(stdout + stderr)}`);
  return stdout;
}
