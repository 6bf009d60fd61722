import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import { connect, type TLSSocket } from "node:tls";
import type { ClientCredentials } from "../../ports";
import { TransportError } from "../transport";
import { clientContext } from "./secure-context";

/** Why an attempt to talk to a port failed. */
export type Failure =
  /** The peer refused: it sent a TLS alert, or spoke another protocol. */
  | { kind: "refused"; why: string }
  /** The peer closed the connection without an answer. */
  | { kind: "closed"; why: string }
  /** The peer could not be reached, or did not answer in time. */
  | { kind: "unreachable"; why: string; cause?: TransportError };

export type Handshake = { kind: "done"; socket: TLSSocket } | Failure;

/**
 * Starts TLS over a connection and accepts every server certificate. `authorized` and `authorizationError` of the
 * socket say whether the trust bundle and the host name match the certificate.
 *
 * With TLS 1.3 the client's handshake ends before the server has checked the client's certificate: a refusal arrives as
 * an error of the first read.
 *
 * @throws OpenSSL's error if the credentials contain no valid certificate and key.
 */
export function handshake(
  connection: Duplex,
  host: string,
  credentials: ClientCredentials | undefined,
  signal: AbortSignal,
  protocol: "http/1.1" | "h2" = "http/1.1",
): Promise<Handshake> {
  // The connection emits no event for an error that occurred before this point.
  if (connection.destroyed) return Promise.resolve(failureOf(connection.errored, signal));
  const socket = connect({
    socket: connection,
    // The server name must not be an address.
    ...(isIP(host) ? { host } : { servername: host }),
    secureContext: clientContext(credentials),
    rejectUnauthorized: false,
    ALPNProtocols: [protocol],
  });
  return new Promise((resolve) => {
    const settle = (result: Handshake) => {
      if (result.kind !== "done") socket.destroy();
      resolve(result);
    };
    const lost = (error?: Error) => settle(failureOf(connection.errored ?? error, signal));
    socket.on("error", lost);
    socket.on("close", () => lost());
    connection.on("error", lost);
    signal.addEventListener("abort", () => lost(), { once: true });
    socket.on("secureConnect", () => settle({ kind: "done", socket }));
  });
}

/** What an error of a connection says about the peer. Without an error the peer closed the connection. */
export function failureOf(error: Error | null | undefined, signal: AbortSignal): Failure {
  const { code = "", message = "the connection was closed" } = (error ?? {}) as { code?: string; message?: string };
  if (error instanceof TransportError) return { kind: "unreachable", why: message, cause: error };
  if (signal.aborted) return { kind: "unreachable", why: "no answer in time" };
  // ERR_SSL_*, EPROTO: a TLS alert, or an answer that is not TLS. HPE_*: an answer that is not HTTP.
  if (/^(ERR_SSL_|EPROTO|HPE_)/.test(code)) return { kind: "refused", why: message };
  return { kind: "closed", why: message };
}
