import type { CallOptions } from "@grpc/grpc-js";
import type { Etcd3 } from "etcd3";
import type { HashAnswer } from "../../ports";
import { decodeAs, encodeAs } from "./messages";
import { rawCall } from "./raw-call";
import { COMPACTED } from "./storage";

const FUTURE = "required revision is a future revision";

/** The client library's own `hashKV` calls a method that its gRPC client does not have. */
export async function hashKeys(client: Etcd3, revision: bigint | undefined, options: CallOptions): Promise<HashAnswer> {
  try {
    const request = encodeAs("HashRequest", { revision: String(revision ?? 0) });
    const answer = decodeAs("HashResponse", await rawCall(client, "Maintenance/HashKV", request, options));
    return {
      hash: answer.hash,
      // The header has the member's newest revision, whichever one was hashed.
      revision: revision ?? BigInt(String(answer.header.revision)),
      compactRevision: BigInt(String(answer.compactRevision)),
    };
  } catch (error) {
    const { message } = error as Error;
    if (message.includes(FUTURE)) return "future";
    if (message.includes(COMPACTED)) return "compacted";
    throw error;
  }
}
