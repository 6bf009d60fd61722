import type { Duplex } from "node:stream";
import type { FailureKind, PodAddress } from "../ports";
import type { Pause } from "./pause";

/** Opens connections to pods. */
export interface Transport {
  /**
   * Opens a connection to a port of a pod. If the pod cannot be reached, the promise rejects with a TransportError, or
   * the stream is destroyed with one. If the stream ends or breaks in another way, the pod ended it.
   */
  connect(pod: PodAddress, port: number, timeoutMs: number): Promise<Duplex>;
  /** The time to add to a call's deadline for network latency, in milliseconds. */
  readonly allowanceMs?: number;
}

/** The pod's port cannot be reached: there is no such pod, nothing listens on the port, or the network is broken. */
export class TransportError extends Error {
  override readonly name = "TransportError";
  readonly kind: FailureKind = "no-answer";
}

/** The connection to the cluster failed, which says nothing about the pod. */
export class LineError extends TransportError {
  override readonly kind = "unreached";
  /** Present if the server has asked to wait before the next connection. */
  pause?: Pause;
}

/** The user lacks permission to connect to pods. */
export class ForbiddenLine extends TransportError {
  override readonly kind = "forbidden";
}
