import type { Streams } from "../../../commands/shared";

/** Runs a command, and returns its exit code and what it has printed. */
export async function captured(run: (streams: Streams) => Promise<number>) {
  let [out, error] = ["", ""];
  const code = await run({
    out: (text) => {
      out += text;
    },
    error: (text) => {
      error += text;
    },
  });
  return { code, out, error };
}
