import { createConnection } from "node:net";
import type { Duplex } from "node:stream";
import { type Transport, TransportError } from "../../../engine/adapters/transport";
import type { PodAddress } from "../../../engine/ports";

/** Dials members directly, without a port-forward. */
export class DirectTransport implements Transport {
  readonly #resolve: (pod: PodAddress, port: number) => { host: string; port: number };

  /** @param resolve Returns the address to dial for a pod's port. Default: the pod's FQDN. */
  constructor(
    resolve: (pod: PodAddress, port: number) => { host: string; port: number } = ({ host }, port) => ({ host, port }),
  ) {
    this.#resolve = resolve;
  }

  connect(pod: PodAddress, port: number, timeoutMs: number): Promise<Duplex> {
    const target = this.#resolve(pod, port);
    return new Promise((resolve, reject) => {
      const socket = createConnection(target);
      const fail = (why: string) => {
        socket.destroy();
        reject(new TransportError(`${target.host}:${target.port}: ${why}`));
      };
      const timer = setTimeout(() => fail(`no connection within ${timeoutMs} ms`), timeoutMs);
      socket.on("error", (error) => fail(error.message));
      socket.on("connect", () => resolve(socket));
      socket.once("connect", () => clearTimeout(timer));
      socket.once("close", () => clearTimeout(timer));
    });
  }

  /** Does nothing: the caller of `connect` closes the connection. */
  async close(): Promise<void> {}
}
