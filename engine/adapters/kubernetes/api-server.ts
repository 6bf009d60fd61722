import type { Agent } from "node:http";
import { Pause } from "../pause";
import { RoundTrip } from "../round-trip";
import { type Answer, Connections, type HttpRequest } from "./connections";
import type { KubeCluster, KubeUser } from "./kubeconfig-file";
import { type Credentials, Login, type TlsSettings } from "./login";

/** From this round-trip time on, connections are opened before they are needed. */
const FAR_MS = 30;

/** Access to one API server as one user, shared by requests and port-forwards. */
export class ApiServer {
  readonly address: string;
  readonly proxy: string | undefined;
  readonly login: Login;
  readonly roundTrip = new RoundTrip();
  /** Separate, because the API server's flow control does not apply to port-forwards. */
  readonly pauses = { requests: new Pause(), portForwards: new Pause() };
  /** Whether this run has changed the cluster. A run that only reads needs no more port-forwards after its first ones. */
  hasWritten = false;
  #kept: { settings: string; connections: Connections } | undefined;
  /** The server's time in its last response, accurate to the second, and the local time of that response. */
  #lastAnswer: { time: number; at: number } | undefined;

  constructor(cluster: KubeCluster, user: KubeUser) {
    this.address = cluster.server;
    this.login = new Login(cluster, user);
    this.proxy = cluster["proxy-url"];
  }

  /** The server's current time, in milliseconds since 1970; undefined before its first response. */
  get time(): number | undefined {
    return this.#lastAnswer && this.#lastAnswer.time + performance.now() - this.#lastAnswer.at;
  }

  /** If the server rejects the credentials, renews them and retries once. */
  async send(request: Omit<HttpRequest, "signal">, timeoutMs: number): Promise<Answer> {
    const answer = await this.#send(request, timeoutMs);
    return answer.status === 401 && this.login.renew() ? this.#send(request, timeoutMs) : answer;
  }

  async webSocketOptions(): Promise<Credentials & { agent: Agent }> {
    const { headers, ...tls } = await this.login.credentials();
    const connections = this.#connections(tls);
    connections.spares.isWanted = this.hasWritten && this.roundTrip.ms >= FAR_MS;
    return { headers, ...tls, agent: await connections.agent(false) };
  }

  async #send(request: Omit<HttpRequest, "signal">, timeoutMs: number): Promise<Answer> {
    const { headers, ...tls } = await this.login.credentials();
    const limit = new AbortController();
    // This timer, and not the connection, keeps the process alive.
    const timer = setTimeout(() => limit.abort(), timeoutMs);
    const sent = performance.now();
    const answer = await this.#connections(tls)
      .send({ ...request, headers: { ...headers, ...request.headers }, signal: limit.signal })
      .finally(() => clearTimeout(timer));
    const [time, at] = [Date.parse(answer.headers.date ?? ""), performance.now()];
    if (!request.untilData) this.roundTrip.note(at - sent);
    if (time) this.#lastAnswer = { time, at };
    return answer;
  }

  /** A connection stays authenticated with the certificate from its handshake, so new settings need new connections. */
  #connections(tls: TlsSettings): Connections {
    const settings = JSON.stringify(tls);
    if (this.#kept?.settings !== settings)
      this.#kept = { settings, connections: new Connections(new URL(this.address), tls, this.proxy) };
    return this.#kept.connections;
  }
}
