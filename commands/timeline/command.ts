import { writeFileSync } from "node:fs";
import { LIMITS, sizeText } from "../../config";
import { exitCodeOf, readOptions, readText, type Streams, UserError } from "../shared";
import { modelOf } from "./model";
import { page } from "./page";
import { findOperation } from "./record";
import { writesDuring } from "./writes";

const USAGE = `Usage:
  pulumi stack output --json | pulumi-etcd-timeline [-o PAGE.html]
  pulumi-etcd-timeline OUTPUTS.json [-o PAGE.html]

Draws the last operation of an etcd cluster as an HTML page: when each member restarted, which member led, and what the
update waited for.

  --operation  the stack output with the operation, if there are several, such as orders.lastOperation
  --writes     a file with the latency of writes, one JSON object per line: {"at": TIME, "ms": 12, "ok": true}
               TIME: RFC 3339, or milliseconds since 1970
  -o           file for the page. Default: the standard output
`;

/** The streams of the command. */
export interface PipedStreams extends Streams {
  /** The piped input; undefined if nothing is piped in. */
  input(): Promise<string> | undefined;
}

/** Stops reading at the limit, because a pipe may never end. */
export async function readPiped(input: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of input) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > LIMITS.timelineSize)
      throw new UserError(`the input is larger than the limit of ${sizeText(LIMITS.timelineSize)}. Pipe in one output`);
  }
  return new TextDecoder().decode(Buffer.concat(chunks));
}

/** Runs the command, and returns its exit code. */
export function run(args: string[], streams: PipedStreams): Promise<number> {
  return exitCodeOf(draw(args, streams), streams);
}

const OPTIONS = {
  help: { type: "boolean", short: "h" },
  operation: { type: "string" },
  writes: { type: "string" },
  output: { type: "string", short: "o" },
} as const;

async function draw(args: string[], streams: PipedStreams): Promise<void> {
  const { values, positionals } = readOptions(args, USAGE, OPTIONS);
  if (values.help) return streams.out(USAGE);
  const [file, ...others] = positionals;
  const text = file === undefined ? await streams.input() : readText(file, LIMITS.timelineSize);
  if (text === undefined || others.length > 0) throw new UserError(`the outputs of one stack are needed\n\n${USAGE}`);
  const model = modelOf(findOperation(text, values.operation));
  const { writes: log } = values;
  const html = page(
    model,
    log === undefined ? undefined : writesDuring(model, readText(log, LIMITS.timelineSize), log),
  );
  if (values.output === undefined) streams.out(html);
  else writeFileSync(values.output, html);
}
