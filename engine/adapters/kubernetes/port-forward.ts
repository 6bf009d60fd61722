import type { Duplex } from "node:stream";
import type { PodAddress } from "../../ports";
import type { Transport } from "../transport";
import type { ApiServer } from "./api-server";
import { type ClusterAccess, serverFor } from "./kubeconfig";
import { PodStream } from "./pod-stream";

/**
 * Connections to pods through the API server's port-forward, for a machine outside the pod network.
 *
 * Every connection looks the pod up by name, so it also reaches a pod that was restarted in the meantime.
 */
export class PodForward implements Transport {
  readonly #server: ApiServer;
  readonly #streams = new Set<Duplex>();
  #closed = false;

  /** @throws KubeError with reason `Kubeconfig` if the kubeconfig cannot be read. */
  constructor(access: ClusterAccess | ApiServer) {
    this.#server = serverFor(access);
  }

  get allowanceMs(): number {
    return this.#server.roundTrip.allowanceMs;
  }

  async connect(pod: Pick<PodAddress, "namespace" | "pod">, port: number, timeoutMs: number): Promise<Duplex> {
    if (this.#closed) throw new Error("the port-forward was closed");
    const stream = await PodStream.open(this.#server, pod, port, timeoutMs);
    this.#streams.add(stream);
    stream.once("close", () => this.#streams.delete(stream));
    if (this.#closed) stream.destroy();
    return stream;
  }

  async close(): Promise<void> {
    this.#closed = true;
    for (const stream of this.#streams) stream.destroy();
  }
}
