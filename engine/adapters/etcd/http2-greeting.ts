import { addAbortSignal, type Duplex } from "node:stream";

const SETTINGS = 4;

/** The preface of RFC 9113, and an empty SETTINGS frame. */
const GREETING = Buffer.concat([
  Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
  Buffer.from([0, 0, 0, SETTINGS, 0, 0, 0, 0, 0]),
]);

/**
 * Whether the peer responds with its own SETTINGS frame. Throws if the connection closes first, as it does when the
 * certificate is rejected.
 */
export async function speaksHttp2(stream: Duplex, signal: AbortSignal): Promise<boolean> {
  // The loop below reports errors, but the signal may also fire after the loop has ended.
  addAbortSignal(signal, stream)
    .on("error", () => {})
    .write(GREETING);
  let answer = Buffer.alloc(0);
  for await (const chunk of stream.iterator({ destroyOnReturn: false })) {
    answer = Buffer.concat([answer, chunk]);
    // A frame begins with three bytes for its length, and one for its type.
    if (answer.length > 3) return answer[0] === 0 && answer[3] === SETTINGS;
  }
  throw new Error("the connection was closed");
}
