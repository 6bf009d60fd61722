import { createConnection } from "node:net";
import type { Duplex } from "node:stream";
import type { FailureKind, PodAddress } from "../ports";

/** Opens connections to pods. */
export interface Transport {
  /**
   * Opens a connection to a port of a pod. If the pod cannot be reached, the promise rejects with a TransportError, or
   * the stream is destroyed with one. If the stream ends or breaks in another way, the pod ended it.
   */
  connect(pod: PodAddress, port: number, timeoutMs: number): Promise<Duplex>;
  /** What the distance adds to the deadline of a call, in milliseconds. */
  readonly allowanceMs?: number;
  /** Closes every connection. */
  close(): Promise<void>;
}

/** The pod's port cannot be reached: there is no such pod, nothing listens on the port, or the network is broken. */
export class TransportError extends Error {
  override readonly name = "TransportError";
  readonly kind: FailureKind = "no-answer";
}

/** The way to the cluster has failed, which says nothing about the pod. */
export class LineError extends TransportError {
  override readonly kind = "unreached";
}

/** The user lacks the right to connect to pods. */
export class ForbiddenLine extends TransportError {
  override readonly kind = "forbidden";
}

/** Dials pods directly, from inside the pod network and in tests. */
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
