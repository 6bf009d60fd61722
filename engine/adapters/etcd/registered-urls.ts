import type { Duplex } from "node:stream";
import { PEER_PORT } from "../../../config";
import type { MemberAddress } from "../../ports";
import type { Transport } from "../transport";
import { EtcdError } from "./error";
import { get } from "./http";
import { handshake } from "./tls-handshake";

/**
 * Reads the member list from a member's peer port, as a new member does.
 *
 * @throws EtcdError with code `UNAVAILABLE`
 */
export async function registeredUrls(
  transport: Transport,
  member: MemberAddress,
  deadlineMs: number,
): Promise<string[]> {
  const signal = AbortSignal.timeout(deadlineMs);
  let connection: Duplex | undefined;
  try {
    connection = (await transport.connect(member, PEER_PORT, deadlineMs)).on("error", () => {});
    const tls = member.scheme === "https" && (await handshake(connection, member.host, member.credentials, signal));
    if (tls && tls.kind !== "done") throw new Error(tls.why);
    const { body } = await get(tls ? tls.socket : connection, member.host, "/members", signal);
    return (JSON.parse(body) as { peerURLs: string[] }[]).flatMap(({ peerURLs }) => peerURLs);
  } catch (cause) {
    const detail = `port ${PEER_PORT}: ${(cause as Error).message}`;
    throw new EtcdError(
      { member: member.pod, call: "GET /members", code: "UNAVAILABLE", detail, deadlineMs },
      { cause },
    );
  } finally {
    connection?.destroy();
  }
}
