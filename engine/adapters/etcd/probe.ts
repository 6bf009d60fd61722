import type { Duplex } from "node:stream";
import type { Scheme } from "../../../config";
import type { MemberAddress, ProbeResult, ProbeTarget } from "../../ports";
import { type Transport, TransportError } from "../transport";
import { EtcdError } from "./error";
import { get } from "./http";
import { speaksHttp2 } from "./http2-greeting";
import { type Failure, failureOf, handshake } from "./tls-handshake";

interface Outcome {
  /** `answered`: by etcd. `dropped`: the peer closed the connection without an answer, after the TLS handshake. */
  kind: "answered" | "dropped" | Failure["kind"];
  /** Why the client does not trust the certificate of a member that answered. */
  distrust?: string;
}

/**
 * Tests one way of connecting to a member, with `GET /version`, or with the HTTP/2 preface if the port serves only
 * gRPC. Neither needs a quorum or a user. A gRPC call would not work, because its errors do not distinguish a rejection
 * from a broken connection.
 *
 * - `accepted`: etcd answered.
 * - `refused`: the member sent a TLS alert, an HTTP error, or an answer in another protocol. A closed connection alone
 *   is no proof, because the member may be stopping. It counts as `refused` if a second attempt shows that the port
 *   speaks the **other** scheme, or again closes the connection after the TLS handshake.
 * - `unreachable`: everything else: there is no such pod, nothing listens, or no answer by the deadline. The deadline
 *   should be 3 s or more, because a port-forward takes a second to report a closed connection.
 *
 * @throws EtcdError with code `UNAUTHENTICATED` if the member answers, but the trust bundle or the member's name does
 * not match its certificate.
 */
export async function probeMember(
  transport: Transport,
  member: MemberAddress,
  target: Required<ProbeTarget>,
  deadlineMs: number,
): Promise<ProbeResult> {
  const deadline = performance.now() + deadlineMs;
  const fail = (code: string, detail: string, cause?: Error) =>
    new EtcdError({ member: member.pod, call: "probe", code, detail, deadlineMs }, { cause });
  const attempt = (scheme: Scheme) =>
    tryScheme(transport, { ...member, scheme }, target, deadline).catch((error: Error) => {
      throw fail(error instanceof TransportError ? "UNAVAILABLE" : "INVALID_ARGUMENT", error.message, error);
    });
  const { kind, distrust } = await attempt(member.scheme);
  if (distrust !== undefined) {
    throw fail("UNAUTHENTICATED", `its certificate is not trusted for ${member.host}: ${distrust}`);
  }
  if (kind === "answered") return "accepted";
  if (kind === "dropped") return verdict(await attempt("https"), ["dropped", "refused"]);
  if (kind === "closed" && member.scheme === "http") {
    return verdict(await attempt("https"), ["answered", "dropped", "refused"]);
  }
  if (kind === "closed") return verdict(await attempt("http"), ["answered"]);
  return kind;
}

/** Whether the second attempt proves that the member refused the first one. */
function verdict({ kind }: Outcome, proof: Outcome["kind"][]): "refused" | "unreachable" {
  return proof.includes(kind) ? "refused" : "unreachable";
}

async function tryScheme(
  transport: Transport,
  member: MemberAddress,
  { port, protocol }: Required<ProbeTarget>,
  deadline: number,
): Promise<Outcome> {
  const left = Math.ceil(deadline - performance.now());
  if (left <= 0) return { kind: "unreachable" };
  const signal = AbortSignal.timeout(left);
  let connection: Duplex;
  try {
    connection = await transport.connect(member, port, left);
  } catch (error) {
    if (error instanceof TransportError && error.kind === "no-answer") return { kind: "unreachable" };
    throw error;
  }
  const isEtcd = (stream: Duplex): Promise<boolean> =>
    protocol === "grpc" ? speaksHttp2(stream, signal) : answers(stream, member.host, protocol, signal);
  try {
    if (member.scheme === "http") return await ask(connection, connection, isEtcd, signal);
    const result = await handshake(
      connection,
      member.host,
      member.credentials,
      signal,
      protocol === "grpc" ? "h2" : undefined,
    );
    if (result.kind !== "done") return result;
    const { socket } = result;
    const answer = await ask(socket, connection, isEtcd, signal);
    if (answer.kind === "closed") return { kind: "dropped" };
    if (answer.kind === "answered" && !socket.authorized) {
      return { ...answer, distrust: `${socket.authorizationError}` };
    }
    return answer;
  } finally {
    connection.destroy();
  }
}

/** @param below The underlying connection, whose error is more precise than the stream's. */
async function ask(
  stream: Duplex,
  below: Duplex,
  isEtcd: (stream: Duplex) => Promise<boolean>,
  signal: AbortSignal,
): Promise<Outcome> {
  if (below.destroyed) return failureOf(below.errored, signal);
  below.once("error", (error) => stream.destroy(error));
  try {
    return { kind: (await isEtcd(stream)) ? "answered" : "refused" };
  } catch (error) {
    return failureOf(below.errored ?? (error as Error), signal);
  }
}

async function answers(
  stream: Duplex,
  host: string,
  protocol: "http" | "metrics",
  signal: AbortSignal,
): Promise<boolean> {
  const { status, body } = await get(stream, host, protocol === "http" ? "/version" : "/metrics", signal);
  return status === 200 && body.includes(protocol === "http" ? "etcdserver" : "etcd_server");
}
