import type { ClientRequestArgs } from "node:http";
import { Agent } from "node:https";
import type { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import type { TlsSettings } from "./login";

/** Two ports on each of three members. */
const SPARES = 6;

/** Well below the time after which an API server or a load balancer drops a connection without a request. */
const KEPT_MS = 12_000;

/**
 * Connections to the API server that have completed their TLS handshake. Every port-forward needs a connection of its
 * own, and a spare one saves it two round trips. They do not keep the process alive.
 */
export class SpareSockets {
  /** Uses a spare connection if there is one. */
  readonly agent: Agent;
  /** Whether to replace the connections that are used, which is not worth it for a nearby server. */
  isWanted = false;
  readonly #spares = new Map<TLSSocket, { isOpen: boolean; timer: NodeJS.Timeout }>();
  readonly #connect: (options: ClientRequestArgs) => TLSSocket;

  constructor(tls: TlsSettings) {
    this.agent = new Agent(tls);
    const connect = this.agent.createConnection.bind(this.agent);
    this.#connect = (options) => connect(options) as TLSSocket;
    this.agent.createConnection = (options): Duplex => {
      const socket = this.#take() ?? this.#connect(options);
      // The caller's own handshake comes first.
      if (this.isWanted) setImmediate(() => this.#fill(options)).unref();
      return socket;
    };
  }

  #take(): TLSSocket | undefined {
    const [socket, spare] = [...this.#spares].findLast(([each, { isOpen }]) => isOpen && each.writable) ?? [];
    if (!socket) return undefined;
    clearTimeout(spare?.timer);
    this.#spares.delete(socket);
    return socket.ref();
  }

  #fill(options: ClientRequestArgs): void {
    while (this.#spares.size < SPARES) {
      const socket = this.#connect(options).unref();
      const drop = (): void => {
        if (this.#spares.delete(socket)) socket.destroy();
      };
      const spare = { isOpen: false, timer: setTimeout(drop, KEPT_MS).unref() };
      this.#spares.set(socket, spare);
      socket.on("error", drop).on("end", drop).on("close", drop);
      socket.once("secureConnect", () => {
        spare.isOpen = true;
      });
    }
  }
}
