import type { ClientRequest, IncomingMessage } from "node:http";
import { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import WebSocket from "ws";
import type { Pause } from "../pause";
import { ForbiddenLine, LineError, TransportError } from "../transport";
import { within } from "../within";
import type { ApiServer } from "./api-server";
import { grant } from "./error";
import { describeNetworkError } from "./network-error";

/**
 * Each message starts with its channel number: data or error. The first message on each channel contains only the port
 * number.
 */
const DATA = 0;

/** The close code of a WebSocket whose connection ended without a close frame. */
const ABNORMAL = 1006;

/**
 * One connection to a port of a pod, through the API server's port-forward.
 *
 * The API server accepts the connection before it dials the pod. If nothing listens on the pod's port, the API server
 * says so later, on a separate channel: the stream is then destroyed with a TransportError.
 */
export class PodStream extends Duplex {
  readonly #name: string;
  readonly #greeted = new Set<number>();
  #socket: WebSocket | undefined;

  /** @throws TransportError if the API server does not open the connection within `timeoutMs`. */
  static async open(
    server: ApiServer,
    { namespace, pod }: { namespace: string; pod: string },
    port: number,
    timeoutMs: number,
  ): Promise<PodStream> {
    const stream = new PodStream(`port-forward to pod ${namespace}/${pod}, port ${port}`);
    const url = `${server.address}/api/v1/namespaces/${namespace}/pods/${pod}/portforward?ports=${port}`;
    try {
      await stream.#open(server, url, timeoutMs);
      return stream;
    } catch (error) {
      stream.destroy();
      throw error instanceof TransportError ? error : stream.#error(describeNetworkError(error as Error), LineError);
    }
  }

  private constructor(name: string) {
    super({ allowHalfOpen: false });
    this.#name = name;
    // Without a listener, an error while the stream is not in use would end the process.
    this.on("error", () => {});
  }

  override _read(): void {}

  /** If the write fails, the WebSocket's close event reports why. */
  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#socket!.send(Buffer.concat([Buffer.of(DATA), chunk]), () => done());
  }

  override _final(done: () => void): void {
    this.#socket?.close();
    done();
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#socket?.terminate();
    done(error);
  }

  async #open(server: ApiServer, url: string, timeoutMs: number): Promise<void> {
    // Waiting here would use up the caller's deadline, and make the member look slow.
    if (server.pauses.portForwards.isOn) throw this.#paused(server.pauses.portForwards);
    let isAsked = false;
    // The request is sent once the connection is established. From then on, a timeout may be the fault of the pod's
    // node.
    const finishRequest = (request: ClientRequest): void => {
      request.end(() => {
        isAsked = true;
      });
    };
    const options = { ...(await server.webSocketOptions()), finishRequest, perMessageDeflate: false };
    const socket = new WebSocket(url, "v4.channel.k8s.io", options as WebSocket.ClientOptions);
    this.#socket = socket;
    socket.on("message", (message: Buffer) => this.#receive(message));
    socket.on("close", (code) => this.#end(code));
    const opening = new Promise((resolve, reject) => {
      socket.on("open", resolve).on("error", reject);
      socket.on("unexpected-response", (_, response) => void this.#refusal(server, response).then(reject));
    });
    const late = (): Error => this.#error(`no answer within ${timeoutMs} ms`, isAsked ? TransportError : LineError);
    await within(timeoutMs, opening, late);
  }

  #receive(message: Buffer): void {
    const [channel] = message;
    if (channel === undefined || this.destroyed) return;
    const payload = message.subarray(this.#greeted.has(channel) ? 1 : 3);
    this.#greeted.add(channel);
    if (payload.length === 0) return;
    if (channel === DATA) this.push(payload);
    else this.destroy(this.#error(payload.toString().trim()));
  }

  #end(code: number): void {
    if (code === ABNORMAL && !this.writableEnded) this.destroy(this.#error("the connection broke", LineError));
    else if (!this.destroyed) this.push(null);
  }

  async #refusal(server: ApiServer, response: IncomingMessage): Promise<TransportError> {
    if (response.statusCode === 401) server.login.renew();
    const { why, Kind } = await readRefusal(response);
    const pause = server.pauses.portForwards;
    const isPaused = Kind === LineError && pause.note(response.statusCode ?? 0, response.headers, why);
    return isPaused ? this.#paused(pause) : this.#error(why, Kind);
  }

  #paused(pause: Pause): TransportError {
    return Object.assign(this.#error(pause.cause.detail, LineError), { pause });
  }

  #error(why: string, Kind = TransportError): TransportError {
    return new Kind(`${this.#name}: ${why}`);
  }
}

/** Why a port-forward request got a response, but was not opened. */
interface StreamRefusal {
  why: string;
  Kind: typeof TransportError;
}

const NO_WEBSOCKET = /^Upgrade request required/;

/** The permissions check reports this error. It cannot predict a 403 from an admission policy or an access proxy. */
const FORBIDDEN = /cannot \w+ resource "pods\/portforward"/;

/**
 * The API server rejects a request with a Status object, such as 500 or 503 for a node that it cannot reach. It passes
 * on the kubelet's 404 and 500, which are plain text. Any other response comes from a proxy, a load balancer, or a
 * server that is shutting down.
 */
async function readRefusal(response: IncomingMessage): Promise<StreamRefusal> {
  const { statusCode: status = 0, headers } = response;
  const message = statusMessage(await text(response).catch(() => ""));
  const isKubelet = [404, 500].includes(status) && !headers["content-type"]?.includes("html");
  if (message === undefined && !isKubelet)
    return { why: `the API server, or a proxy in front of it, answers ${status}`, Kind: LineError };
  if (FORBIDDEN.test(message ?? "")) {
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
