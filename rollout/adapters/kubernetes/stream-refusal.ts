import type { IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { ForbiddenLine, LineError, TransportError } from "../transport";
import { grant } from "./error";

/** Why a port-forward was answered, but not opened. */
export interface StreamRefusal {
  why: string;
  Kind: typeof TransportError;
}

const NO_WEBSOCKET = /^Upgrade request required/;

/** The check of the rights reports this one. It cannot foresee the 403 of an admission policy or an access proxy. */
const NO_RIGHT = /cannot \w+ resource "pods\/portforward"/;

/**
 * The API server refuses with a Status object, such as 500 or 503 for a node that it cannot reach. It passes on the kubelet's
 * 404 and 500, which are plain text. Any other answer is that of a proxy or load balancer, or of a server that shuts down.
 */
export async function readRefusal(response: IncomingMessage): Promise<StreamRefusal> {
  const { statusCode: status = 0, headers } = response;
  const message = statusMessage(await text(response).catch(() => ""));
  const isKubelet = [404, 500].includes(status) && !headers["content-type"]?.includes("html");
  if (message === undefined && !isKubelet)
    return { why: `the API server, or a proxy before it, answers ${status}`, Kind: LineError };
  if (NO_RIGHT.test(message ?? "")) {
    const why = `Forbidden (403): a port-forward needs the verbs get and create on the resource pods/portforward. ${grant}`;
    return { why, Kind: ForbiddenLine };
  }
  return {
    why: `the API server answers ${status}${message ? `: ${message}` : ""}`,
    Kind: [401, 403, 429, 502].includes(status) || NO_WEBSOCKET.test(message ?? "") ? LineError : TransportError,
  };
}

function statusMessage(body: string): string | undefined {
  try {
    const { kind, message = "" } = JSON.parse(body) as { kind?: string; message?: string };
    return kind === "Status" ? message : undefined;
  } catch {
    return undefined;
  }
}
