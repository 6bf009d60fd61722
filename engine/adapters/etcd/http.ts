import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import type { Duplex } from "node:stream";
import { text } from "node:stream/consumers";

export interface HttpAnswer {
  status: number;
  body: string;
}

/** Sends a GET request over an open connection. Rejects if the connection breaks, or if `signal` aborts. */
export async function get(
  connection: Duplex,
  host: string,
  path: string,
  signal: AbortSignal,
  keep = false,
): Promise<HttpAnswer> {
  const call = request({
    createConnection: () => connection,
    host,
    path,
    signal,
    headers: { connection: keep ? "keep-alive" : "close" },
  });
  // Once the response has started, an error is also emitted on the response, and is handled there.
  call.on("error", () => {});
  call.end();
  const [answer] = (await once(call, "response")) as [IncomingMessage];
  return { status: answer.statusCode ?? 0, body: await text(answer) };
}

/** Like `get`, once over a new connection; undefined if there is no answer within the time limit. */
export async function tryGet(
  connection: Duplex,
  host: string,
  path: string,
  timeoutMs: number,
): Promise<HttpAnswer | undefined> {
  try {
    return connection.destroyed ? undefined : await get(connection, host, path, AbortSignal.timeout(timeoutMs));
  } catch {
    return undefined;
  } finally {
    connection.destroy();
  }
}
