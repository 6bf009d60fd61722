import type { SpawnOptionsWithoutStdio } from "node:child_process";
import type { Authenticator } from "@kubernetes/client-node/dist/auth.js";

/** The time allowed for a person to log in with a device code. */
export const LOGIN_MINUTES = 5;

/**
 * Many plugins print notices and succeed immediately. Only a plugin that takes longer than this is waiting for a
 * person.
 */
const QUIET_MS = 1500;

/**
 * The client library's credential plugin runner, adapted to show prompts. By default it withholds them until the plugin
 * fails.
 */
export async function promptingPlugin(show: (line: string) => void): Promise<Authenticator> {
  // On Windows, Node itself cannot start a plugin that is a `.cmd` file.
  const { spawn } = await import("cross-spawn");
  const execFn = (command: string, args: string[] | undefined, options: SpawnOptionsWithoutStdio) => {
    const child = spawn(command, args ?? [], options);
    child.stdin.end();
    let held: string[] | undefined = [];
    // A prompt may not end with a newline.
    child.stderr.on("data", (text: string) => (held ? held.push(text) : show(text.trim())));
    const release = setTimeout(() => {
      if (held?.length) show(held.join("").trim());
      held = undefined;
    }, QUIET_MS);
    const limit = setTimeout(() => {
      child.kill();
      // The plugin's child processes may keep the pipes open.
      for (const pipe of [child.stdout, child.stderr]) pipe.destroy();
    }, LOGIN_MINUTES * 60_000);
    return child.on("close", () => [release, limit].forEach(clearTimeout));
  };
  const { ExecAuth } = await import("@kubernetes/client-node/dist/exec_auth.js");
  return Object.assign<Authenticator, object>(new ExecAuth(), { execFn });
}
