import { X509Certificate } from "node:crypto";
import type { ClientCredentials, PodAddress } from "../../ports";
import { type Transport, TransportError } from "../transport";
import { EtcdError } from "./error";
import { handshake } from "./tls-handshake";

/**
 * The certificate that a member serves on a port, as PEM, whether or not it is trusted.
 *
 * With TLS 1.3, even a client without a certificate can see it. With TLS 1.2 it cannot if the port requires a client
 * certificate, so pass credentials if there are any.
 *
 * @throws EtcdError with code `UNAVAILABLE` if the port is unreachable, `FAILED_PRECONDITION` if it does not speak TLS.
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
