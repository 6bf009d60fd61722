import type { Duplex } from "node:stream";
import type { PodAddress } from "../../ports";
import { type Transport, TransportError } from "../transport";
import { within } from "../within";
import type { Ssh } from "./ssh";

/** The parts of a host that are needed to connect to its member. */
export interface Place {
  ssh: Ssh;
  /** Opens a connection from the host itself to a port of its member. */
  open(port: number): Promise<Duplex>;
}

/** Opens connections to members through the SSH servers of their hosts. */
export class SshTransport implements Transport {
  readonly #places: Map<string, Place>;

  /** @param places By member name. */
  constructor(places: Map<string, Place>) {
    this.#places = places;
  }

  get allowanceMs(): number {
    return Math.max(...[...this.#places.values()].map(({ ssh }) => ssh.roundTrip.allowanceMs));
  }

  async connect(pod: PodAddress, port: number, timeoutMs: number): Promise<Duplex> {
    const place = this.#places.get(pod.pod);
    if (!place) throw new TransportError(`${pod.pod}: no such host`);
    const opening = place.open(port);
    try {
      return await within(timeoutMs, opening, () => new Error(`no connection within ${timeoutMs} ms`));
    } catch (error) {
      // Close a connection that opens after the timeout, since nobody will use it.
      opening.then((connection) => connection.destroy()).catch(() => {});
      throw new TransportError((error as Error).message);
    }
  }
}
