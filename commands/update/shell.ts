import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { LIMITS } from "../../config";
import { type LockedSource, SOURCES_FILE } from "../../construct/locked-cluster";
import { FatalError } from "../../engine/driver";
import { readText, UserError } from "../shared";

/** The user's `--apply` command. It gets the change description in an environment variable, never in the command text. */
export class ApplyCommand {
  private child: ChildProcess | undefined;

  constructor(private readonly command: string) {}

  async run(change: string): Promise<void> {
    this.child = spawn(this.command, { shell: true, stdio: "inherit", env: { ...process.env, ETCD_CHANGE: change } });
    const [code, signal] = await once(this.child, "exit");
    if (code === 0) return;
    throw new FatalError(
      "ETCD_NOT_APPLIED",
      `the --apply command ended with ${signal ?? `exit code ${code}`}. Fix the cause or revert your config, and run the update again`,
    );
  }

  stop(): void {
    this.child?.kill();
  }
}

/** Runs a cdk8s app, whose constructs describe their clusters. `failure`: its output, if it has failed. */
export function readApp(command = appOfProject()): { sources: LockedSource[]; failure?: string } {
  const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-"));
  try {
    const file = join(folder, "sources");
    const env = { ...process.env, [SOURCES_FILE]: file, CDK8S_OUTDIR: join(folder, "dist") };
    const { status, stdout, stderr } = spawnSync(command, {
      shell: true,
      env,
      encoding: "utf8",
      maxBuffer: Number.POSITIVE_INFINITY,
    });
    const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
    const sources = lines.map((line) => JSON.parse(line) as LockedSource);
    return { sources, ...(status !== 0 && { failure: `\`${command}\` failed:\n${stdout}${stderr}`.trimEnd() }) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function appOfProject(): string {
  const text = existsSync("cdk8s.yaml") ? readText("cdk8s.yaml", LIMITS.configSize).replace(/\r\n?/g, "\n") : "";
  const app: unknown = parse(text, { logLevel: "silent" })?.app;
  if (typeof app === "string") return app;
  throw new UserError(
    "This directory has no cdk8s.yaml with an app key. Run the command in your project, or pass --app or --stack",
  );
}
