import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { mkdtemp } from "node:fs/promises";
import { createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Duplex } from "node:stream";

/**
 * A Unix socket that forwards to another connection, for clients that insist on dialing an address. It carries one
 * connection and then stops listening, so that a killed process leaves no file behind. On Windows it is a named pipe
 * that only its owner can write to.
 *
 * The socket is in a directory that only this user can enter. A port on 127.0.0.1 would let every user of the machine
 * reach a cluster that has no TLS.
 */
export class Tunnel {
  readonly path: string;
  /** The last error of the far end. */
  farError: Error | undefined;
  readonly #folder: string;
  readonly #server: Server;
  readonly #open: () => Promise<Duplex>;
  readonly #ends = new Set<Duplex>();
  #closed = false;

  /** @param open Opens a connection to the far end. */
  static async listen(open: () => Promise<Duplex>): Promise<Tunnel> {
    // mkdtemp creates the directory with mode 0700.
    const tunnel = new Tunnel(open, await mkdtemp(join(tmpdir(), "pulumi-etcd-")));
    await new Promise<void>((resolve, reject) => {
      tunnel.#server.once("error", reject);
      tunnel.#server.listen(tunnel.path, resolve);
    });
    tunnel.#server.unref();
    return tunnel;
  }

  private constructor(open: () => Promise<Duplex>, folder: string) {
    this.#open = open;
    this.#folder = folder;
    this.path = process.platform === "win32" ? `\\\\.\\pipe\\pulumi-etcd-${randomUUID()}` : join(folder, "etcd");
    this.#server = createServer((socket) => this.#carry(socket));
  }

  /** Whether its connection has ended. */
  get isSpent(): boolean {
    return !this.#server.listening && this.#ends.size === 0;
  }

  /** Stops listening and closes every connection, including those that the client still holds. */
  close(): void {
    this.#closed = true;
    this.#stopListening();
    for (const end of this.#ends) end.destroy();
  }

  #stopListening(): void {
    this.#server.close();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #carry(socket: Socket): Promise<void> {
    socket.on("error", () => {});
    // Calls have their own timers, so an idle connection need not keep the process alive.
    this.#track(socket.unref());
    this.#stopListening();
    let far: Duplex;
    try {
      far = this.#track(await this.#open());
      // The stream emits no event for an error that occurred before this point.
      if (far.destroyed) throw far.errored ?? new Error("the connection was closed");
    } catch (error) {
      this.farError = error as Error;
      socket.destroy();
      return;
    }
    far.on("error", (error: Error) => {
      this.farError = error;
    });
    // If the far end closed normally, deliver the remaining data; if it broke, break this side, too.
    far.on("close", () => (far.readableEnded ? socket.end() : socket.destroy()));
    socket.on("close", () => far.destroy());
    if (this.#closed || socket.destroyed) far.destroy();
    socket.pipe(far).pipe(socket);
  }

  #track<T extends Duplex>(end: T): T {
    this.#ends.add(end);
    end.once("close", () => this.#ends.delete(end));
    return end;
  }
}
