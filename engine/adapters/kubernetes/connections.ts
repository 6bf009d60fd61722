import { once } from "node:events";
import { Agent, request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import { type ClientHttp2Session, connect as connectHttp2, constants } from "node:http2";
import { Agent as HttpsAgent, request as httpsRequest } from "node:https";
import { isIP } from "node:net";
import { buffer } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import type { Headers, TlsSettings } from "./login";
import { SpareSockets } from "./spare-sockets";

export interface HttpRequest {
  url: URL;
  method: string;
  headers: Headers;
  body: Buffer | undefined;
  signal: AbortSignal;
  /** For a watch: a successful response ends with its first bytes, and has no text. */
  untilData?: boolean | undefined;
}

export interface Answer {
  status: number;
  headers: IncomingHttpHeaders;
  text: string;
}

/** Load balancers silently drop idle connections, some after only about a minute. */
const IDLE_MS = 25_000;

/**
 * The persistent connections for one client certificate: a single HTTP/2 connection, or an HTTP/1.1 pool when there is
 * a proxy or the server lacks HTTP/2. Idle connections do not keep the process alive.
 */
export class Connections {
  #session: Promise<ClientHttp2Session | undefined> | undefined;
  #pool: Promise<Agent> | undefined;
  /** Used only for HTTPS without a proxy. */
  readonly spares: SpareSockets;

  constructor(
    private readonly server: URL,
    private readonly tls: TlsSettings,
    private readonly proxy: string | undefined,
  ) {
    this.spares = new SpareSockets(tls);
  }

  async send(request: HttpRequest): Promise<Answer> {
    this.#session ??= this.#connect(request.signal);
    const opening = this.#session;
    const forget = (): void => {
      if (this.#session === opening) this.#session = undefined;
    };
    let session: ClientHttp2Session | undefined;
    try {
      session = await opening;
      if (!session) return await this.#sendOverPool(request);
      if (!session.closed && !session.destroyed) return await sendOver(session, request);
    } catch (error) {
      // A connection that lost a response may have been dropped by the network. Other requests on it may still finish.
      if (!this.#pool) forget();
      session?.close();
      throw request.signal.aborted ? request.signal.reason : error;
    }
    forget();
    request.signal.throwIfAborted();
    return this.send(request);
  }

  /** An agent for HTTP/1.1, which a WebSocket needs, too. */
  async agent(keepAlive: boolean): Promise<Agent> {
    const { server, proxy, tls } = this;
    const options = { ...tls, keepAlive, ...(keepAlive && { timeout: IDLE_MS, maxSockets: 8 }) };
    const isSecure = server.protocol === "https:";
    if (!proxy && isSecure && !keepAlive) return this.spares.agent;
    if (!proxy) return isSecure ? new HttpsAgent(options) : new Agent(options);
    // As in Go, the proxy resolves the name.
    if (proxy.startsWith("socks"))
      return new (await import("socks-proxy-agent")).SocksProxyAgent(proxy.replace(/^socks5:/, "socks5h:"), options);
    const { HttpProxyAgent, HttpsProxyAgent } = await import("hpagent");
    return isSecure ? new HttpsProxyAgent({ ...options, proxy }) : new HttpProxyAgent({ ...options, proxy });
  }

  async #connect(signal: AbortSignal): Promise<ClientHttp2Session | undefined> {
    const { server, tls, proxy } = this;
    if (proxy || server.protocol !== "https:") return undefined;
    const host = server.hostname.replace(/^\[|\]$/g, "");
    const name = isIP(host) ? {} : { servername: host };
    const socket = connectTls({
      host,
      port: Number(server.port || 443),
      ...name,
      ...tls,
      ALPNProtocols: ["h2", "http/1.1"],
    });
    socket.on("error", () => {});
    await once(socket, "secureConnect", { signal }).finally(() => socket.alpnProtocol === "h2" || socket.destroy());
    if (socket.destroyed) return undefined;
    // With the default flow-control windows, a list of pods would take several round trips.
    const session = connectHttp2(server.origin, {
      createConnection: () => socket,
      settings: { initialWindowSize: 1 << 22 },
    });
    session.once("connect", () => session.destroyed || session.setLocalWindowSize(1 << 24));
    // The session's requests receive the error.
    session.on("error", () => {});
    session.setTimeout(IDLE_MS, () => session.close());
    session.unref();
    return session;
  }

  async #sendOverPool({ url, body, untilData, ...options }: HttpRequest): Promise<Answer> {
    this.#pool ??= this.agent(true);
    const agent = await this.#pool;
    const outgoing = (url.protocol === "https:" ? httpsRequest : httpRequest)(url, { ...options, ...this.tls, agent });
    outgoing.on("error", () => {
      // The idle sockets use the same network path, so drop them too.
      for (const socket of Object.values(agent.freeSockets).flat()) socket?.destroy();
    });
    outgoing.end(body);
    // A request ignores its own signal until a proxy has opened the tunnel.
    const [incoming] = (await once(outgoing, "response", { signal: options.signal })) as [IncomingMessage];
    if (untilData && incoming.statusCode === 200) {
      for await (const _ of incoming) break;
      return { status: 200, headers: incoming.headers, text: "" };
    }
    return answerOf(incoming.statusCode ?? 0, incoming.headers, await buffer(incoming));
  }
}

async function answerOf(status: number, headers: IncomingHttpHeaders, body: Buffer): Promise<Answer> {
  const isPacked = headers["content-encoding"] === "gzip" && body.length > 0;
  return { status, headers, text: (isPacked ? await promisify(gunzip)(body) : body).toString() };
}

function sendOver(session: ClientHttp2Session, request: HttpRequest): Promise<Answer> {
  const { url, method, headers, body, signal, untilData } = request;
  return new Promise((resolve, reject) => {
    const line = { ":method": method, ":path": url.pathname + url.search };
    const stream = session.request({ ...line, ...headers }, { signal, endStream: !body });
    const chunks: Buffer[] = [];
    let head: IncomingHttpHeaders | undefined;
    stream.on("response", (received) => {
      head = received;
    });
    stream.on("data", (chunk: Buffer) => {
      chunks.push(chunk);
      if (!untilData || Number(head?.[":status"]) !== 200) return;
      resolve({ status: 200, headers: head!, text: "" });
      stream.close(constants.NGHTTP2_CANCEL);
    });
    stream.on("error", reject);
    // A stream on a broken connection closes like any other, except for its `rstCode`.
    stream.on("close", () => {
      if (!head || stream.rstCode)
        return reject(Object.assign(new Error("the connection broke"), { code: "ECONNRESET" }));
      resolve(answerOf(Number(head[":status"]), head, Buffer.concat(chunks)));
    });
    if (body) stream.end(body);
  });
}
