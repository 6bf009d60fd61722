import type * as Grpc from "@grpc/grpc-js";
import type * as Protobuf from "protobufjs";
import { engineAddress } from "./engine-connection";

/** A message for the user, about one resource. */
export interface LogLine {
  urn: string;
  message: string;
  severity: "info" | "warning";
  /** Shown only in the resource's row, until the next line. */
  ephemeral: boolean;
}

/** The part of Pulumi's engine.proto that is in use. See docs/adr/0024-private-parts-of-libraries.md. */
const LOG = "/pulumirpc.Engine/Log";
const DEFINITIONS = `
  syntax = "proto3";
  enum Severity { debug = 0; info = 1; warning = 2; }
  message LogRequest { Severity severity = 1; string message = 2; string urn = 3; bool ephemeral = 5; }
`;
const DEADLINE_MS = 5000;

/** Lines that the engine has not acknowledged yet. They are sent one at a time, because it prints in order of arrival. */
const waiting: LogLine[] = [];
let sending: Promise<void> | undefined;
let client: Grpc.Client | undefined;
let request: Protobuf.Type | undefined;
let hasExplained = false;

/** Shows a line to the user. Never fails: if the engine does not accept it, it goes to stderr, which the CLI prints. */
export function log(line: LogLine): void {
  waiting.push(line);
  const address = engineAddress();
  if (address) sending ??= sendWaiting(address);
  else printWaiting("no argument of the provider process is its address");
}

/** Resolves when all lines so far have reached the engine or stderr. */
export async function logged(): Promise<void> {
  await sending;
}

async function sendWaiting(address: string): Promise<void> {
  const atExit = (): void => printWaiting("the provider process ends");
  process.once("exit", atExit);
  try {
    for (; waiting[0]; waiting.shift()) await send(address, waiting[0]);
  } catch (error) {
    // Print all remaining lines: the CLI would not wait for each one to time out.
    printWaiting((error as Error).message);
  } finally {
    process.off("exit", atExit);
    sending = undefined;
  }
}

/** `pulumi.log` has no engine in a provider process. If given one, it has no deadline, and drops rejected lines silently. */
async function send(address: string, line: LogLine): Promise<void> {
  const { Client, credentials, Metadata } = require("@grpc/grpc-js") as typeof Grpc;
  // The engine runs on this machine, so ignore any proxy in the environment.
  client ??= new Client(address, credentials.createInsecure(), { "grpc.enable_http_proxy": 0 });
  const engine = client;
  // The CLI gives each plugin the token of its run, and may refuse calls without it.
  const metadata = new Metadata();
  if (process.env.PULUMI_RPC_TOKEN) metadata.set("authorization", `Bearer ${process.env.PULUMI_RPC_TOKEN}`);
  await new Promise<void>((resolve, reject) => {
    const options = { deadline: Date.now() + DEADLINE_MS };
    engine.makeUnaryRequest(LOG, encode, Boolean, line, metadata, options, (error) =>
      error ? reject(error) : resolve(),
    );
  });
}

function encode(line: LogLine): Buffer {
  request ??= (require("protobufjs") as typeof Protobuf).parse(DEFINITIONS).root.lookupType("LogRequest");
  return Buffer.from(request.encode(request.fromObject(line)).finish());
}

/** The CLI shows stderr under the stack, so each line names its resource. Ephemeral lines would pile up, so drop them. */
function printWaiting(reason: string): void {
  for (const { urn, message, severity } of waiting.splice(0).filter(({ ephemeral }) => !ephemeral)) {
    if (!hasExplained)
      console.error(`pulumi-etcd prints its messages here, because Pulumi's engine did not take them: ${reason}`);
    hasExplained = true;
    const text = severity === "warning" ? `warning: ${message}` : message;
    console.error(text.replace(/^/gm, () => `${urn.split("::").at(-1)}: `));
  }
}
