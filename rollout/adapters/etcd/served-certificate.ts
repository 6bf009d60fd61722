import { X509Certificate } from "node:crypto";
import type { ClientCredentials, PodAddress } from "../../ports";
import { type Transport, TransportError } from "../transport";
import { EtcdError } from "./error";
import { handshake } from "./tls-handshake";

/**
 * The leaf certificate that a port of a member serves, PEM, trusted or not.
 *
 * With TLS 1.3 the leaf is visible even to a client without a certificate. With TLS 1.2 it is not, if the port demands
 * a client certificate: pass credentials if there are any.
 *
 * @throws EtcdError with code `UNAVAILABLE` if the port cannot be reached, `FAILED_PRECONDITION` if it speaks no TLS.
 */
export async function servedCertificate(
  transport: Transport,
  pod: PodAddress,
  port: number,
  credentials: ClientCredentials | undefined,
  deadlineMs: number,
): Promise<string> {
  const fail = (code: string, why: string, cause?: unknown) =>
    new EtcdError(
      { member: pod.pod, call: "servedCertificate", code, detail: `port ${port}: ${why}`, deadlineMs },
      { cause },
    );
  const signal = AbortSignal.timeout(deadlineMs);
  try {
    const result = await handshake(await transport.connect(pod, port, deadlineMs), pod.host, credentials, signal);
    if (result.kind === "unreachable") throw fail("UNAVAILABLE", result.why, result.cause);
    if (result.kind !== "done") throw fail("FAILED_PRECONDITION", `no TLS handshake: ${result.why}`);
    const { raw } = result.socket.getPeerCertificate();
    result.socket.destroy();
    return new X509Certificate(raw).toString();
  } catch (error) {
    if (error instanceof TransportError) throw fail("UNAVAILABLE", error.message, error);
    throw error instanceof EtcdError ? error : fail("INVALID_ARGUMENT", (error as Error).message);
  }
}
