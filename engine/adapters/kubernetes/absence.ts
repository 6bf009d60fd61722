import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { ApiServer } from "./api-server";

/** Long enough for an API server to restart. */
const ABSENT_FOR_MS = 15_000;
const PAUSE_MS = 500;
const CONNECT_MS = 5000;

/**
 * Whether the API server is gone, meaning that for some time its name does not resolve or nothing listens on its port.
 * This needs no login. A timeout or a missing route proves nothing, because a firewall or a disconnected VPN looks the
 * same. A proxy's response proves nothing either.
 */
export async function isAbsent(
  { address, proxy }: Pick<ApiServer, "address" | "proxy">,
  forMs = ABSENT_FOR_MS,
): Promise<boolean> {
  if (proxy) return false;
  const end = performance.now() + forMs;
  while (await isDenied(new URL(address))) {
    if (performance.now() >= end) return true;
    await sleep(PAUSE_MS);
  }
  return false;
}

function isDenied({ hostname, port, protocol }: URL): Promise<boolean> {
  const host = hostname.replace(/^\[|\]$/g, "");
  const socket = connect({ host, port: Number(port || (protocol === "http:" ? 80 : 443)), timeout: CONNECT_MS });
  return new Promise<boolean>((resolve) => {
    socket.once("connect", () => resolve(false));
    socket.once("timeout", () => resolve(false));
    socket.on("error", (error) => resolve(provesAbsence(error)));
  }).finally(() => socket.destroy());
}

/** A name with several addresses has one error for each. A machine without IPv6 cannot try the IPv6 addresses. */
export function provesAbsence(error: NodeJS.ErrnoException & { errors?: NodeJS.ErrnoException[] }): boolean {
  const codes = (error.errors ?? [error]).map(({ code = "" }) => code);
  const tried = codes.filter((code) => !["EADDRNOTAVAIL", "EAFNOSUPPORT"].includes(code));
  return tried.length > 0 && tried.every((code) => code === "ECONNREFUSED" || code === "ENOTFOUND");
}
