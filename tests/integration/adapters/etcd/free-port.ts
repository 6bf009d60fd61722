import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";

/** Ports below those that Linux gives to outgoing connections, and below the NodePorts of a local cluster. */
const PORTS = { first: 10_000, end: 30_000 };

/**
 * A TCP port that a process can listen on later. If the kernel chose it, an outgoing connection could get the same port
 * before that process starts.
 */
export async function freePort({ first, end } = PORTS): Promise<number> {
  for (;;) {
    const port = randomInt(first, end);
    if ((await reserve(port)) && (await isFree(port))) return port;
  }
}

/** Holds the UDP port of this number until this process ends, so that no test of any process draws it again. */
async function reserve(port: number): Promise<boolean> {
  const socket = createSocket("udp4").bind(port, "127.0.0.1").unref();
  try {
    await once(socket, "listening");
    return true;
  } catch {
    socket.close();
    return false;
  }
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, "127.0.0.1");
  try {
    await once(server, "listening");
  } catch {
    return false;
  }
  await once(server.close(), "close");
  return true;
}
