import { setTimeout as sleep } from "node:timers/promises";
import type { CredentialFiles } from "../../e2e/harness/load/credentials";
import { runCommand } from "../../e2e/harness/program/command";

export interface Client {
  /** Runs a command in the network of the members. */
  prefix: string[];
  env: NodeJS.ProcessEnv;
  /** Several are separated by commas. */
  url: string;
  files: CredentialFiles;
}

/** How long the client gets to write again once `work` has ended. */
const AFTER_MS = 60_000;

/** Some writes may still succeed while members are stopping, so the client goes on for this long. */
const TAIL_MS = 2000;

/** The longest time in which no write of a client succeeds, from the start of `work`. Each write has a new connection. */
export async function withoutWrites({ prefix, env, url, files }: Client, work: () => Promise<void>): Promise<number> {
  const tls = [`--cacert=${files.ca}`, `--cert=${files.certificate}`, `--key=${files.key}`];
  const limits = ["--dial-timeout=500ms", "--command-timeout=500ms"];
  const put = [...prefix, "etcdctl", `--endpoints=${url}`, ...tls, ...limits, "put", "/orders/beat", "1"];
  let [last, longest, endedAt] = [performance.now(), 0, Number.POSITIVE_INFINITY];
  const write = async (): Promise<void> => {
    while (last < endedAt + TAIL_MS) {
      const { code, stderr } = await runCommand(put, { env, timeoutMs: 10_000 });
      const now = performance.now();
      if (code === 0) [longest, last] = [Math.max(longest, now - last), now];
      else if (now > endedAt + AFTER_MS) throw new Error(`the client cannot write: ${stderr}`);
      await sleep(100);
    }
  };
  const working = work().finally(() => {
    endedAt = performance.now();
  });
  await Promise.all([working, write()]);
  return longest;
}
