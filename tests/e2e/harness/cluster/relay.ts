import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

export interface Relay {
  port: number;
  /** Connections accepted so far. */
  connections(): number;
  close(): Promise<void>;
}

export interface Clock {
  now(): number;
  sleep(ms: number): Promise<unknown>;
}

/** Runs each action `delayMs` after it was handed over, in order. Nothing sets out during the first `closedMs`. */
export function lane(delayMs: number, closedMs: number, clock: Clock): (action: () => void) => Promise<void> {
  const opensAt = clock.now() + closedMs;
  let last = Promise.resolve();
  return (action) => {
    const dueAt = Math.max(clock.now(), opensAt) + delayMs;
    last = last.then(async () => {
      const left = dueAt - clock.now();
      if (left > 0) await clock.sleep(left);
      action();
    });
    return last;
  };
}

/** A port on loopback from which `target` is `roundTripMs` away. TCP's handshake costs a round trip, too. */
export async function startRelay(
  target: { host: string; port: number },
  roundTripMs: number,
  clock: Clock = { now: () => performance.now(), sleep },
): Promise<Relay> {
  const sockets = new Set<Socket>();
  const carry = (from: Socket, to: Socket): void => {
    const later = lane(roundTripMs / 2, roundTripMs, clock);
    sockets.add(from);
    from.on("data", (chunk) => later(() => to.write(chunk)));
    from.on("end", () => later(() => to.end()));
    from.on("error", () => later(() => to.destroy()));
    from.on("close", () => sockets.delete(from));
  };
  let accepted = 0;
  const options = { allowHalfOpen: true, noDelay: true };
  const server = createServer(options, (near) => {
    accepted++;
    const far = connect({ ...target, ...options });
    carry(near, far);
    carry(far, near);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    port: (server.address() as AddressInfo).port,
    connections: () => accepted,
    async close() {
      for (const socket of sockets) socket.destroy();
      await once(server.close(), "close");
    },
  };
}
