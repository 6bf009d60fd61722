import { Agent, request } from "node:https";
import { text } from "node:stream/consumers";
import type { Scheme, WriterConfig } from "./config";
import { readCredentials } from "./link";

/** A client of etcd's HTTP gateway, as docs/clients.md describes it: it keeps connections open, and leaves one that fails. */
export class GatewayLink {
  readonly #agent: Agent;
  readonly #calls = new Set<Promise<unknown>>();
  #token: Promise<string> | undefined;
  /** The last time at which a member gave or accepted a token. */
  #acceptedAt = 0;

  constructor(
    private readonly config: WriterConfig,
    readonly scheme: Scheme,
  ) {
    if (scheme !== "https") throw new Error("the HTTP client needs TLS");
    const { rootCertificate: ca, certChain: cert, privateKey: key } = readCredentials(config.credentials);
    this.#agent = new Agent({ keepAlive: true, maxSockets: 8, ca, cert, key });
  }

  put(key: string, value: string, deadlineMs: number): Promise<unknown> {
    const call = this.#put(key, value, AbortSignal.timeout(deadlineMs));
    const settled: Promise<unknown> = call.catch(() => undefined).finally(() => this.#calls.delete(settled));
    this.#calls.add(settled);
    return call;
  }

  /** Waits for the calls in flight, and closes the connections. */
  async close(): Promise<void> {
    await Promise.all(this.#calls);
    this.#agent.destroy();
  }

  /** All writes share one sign-in, and only the first that a token fails replaces it. */
  async #put(key: string, value: string, signal: AbortSignal): Promise<void> {
    this.#token ??= this.#signIn(signal);
    const used = this.#token;
    let token: string | undefined;
    try {
      token = await used;
      await this.#post("kv/put", { key: btoa(key), value: btoa(value) }, signal, token);
      this.#acceptedAt = Date.now();
    } catch (error) {
      const isInvalid = token === undefined || (error as Error).message.startsWith("401 ");
      // After a restore, etcd holds requests with an old token instead of refusing them.
      const isHeld = signal.aborted && Date.now() - this.#acceptedAt > 2 * this.config.retry.attemptMs;
      if ((isInvalid || isHeld) && this.#token === used) this.#token = undefined;
      throw error;
    }
  }

  async #signIn(signal: AbortSignal): Promise<string> {
    const { token } = await this.#post("auth/authenticate", this.config.user!, signal);
    this.#acceptedAt = Date.now();
    return token!;
  }

  async #post(path: string, body: object, signal: AbortSignal, token?: string): Promise<{ token?: string }> {
    const url = `https://${this.config.endpoints![0]!.address}/v3/${path}`;
    const headers = { ...(token && { authorization: token }) };
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    const sent = request(url, { method: "POST", agent: this.#agent, headers, signal }, (response) => {
      const { statusCode = 0 } = response;
      // A member that stops answers with 503 for as long as the connection is open.
      if (statusCode >= 500) return sent.destroy(new Error(`${statusCode} ${response.statusMessage}`));
      text(response).then(
        (answer) => (statusCode === 200 ? resolve(answer) : reject(new Error(`${statusCode} ${answer}`))),
        reject,
      );
    });
    sent.on("error", reject).end(JSON.stringify(body));
    return JSON.parse(await promise);
  }
}
