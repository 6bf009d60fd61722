import { repository } from "./cluster/clone.ts";
import { output } from "./command.ts";
import { runMain, UserError } from "./errors.ts";

// `gofmt -l` lists the files that it would change, but ends with exit code 0.
await runMain(async () => {
  const files = await output("gofmt", ["-l", "tools", "examples"], { cwd: repository });
  if (files) throw new UserError(`${files}These Go files are not formatted: run \`make format\``);
});
