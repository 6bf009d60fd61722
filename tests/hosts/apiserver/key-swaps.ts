export const FILES = "/etc/etcd/tls";

/** What a client logs if etcd, or the client itself, has read the old certificate and then the new key. */
const MISMATCH = /tls: (internal error|private key does not match public key)/;

/** Prints when a host's private keys were moved into place, in seconds since 1970. */
export const SWAP_TIMES = `stat --format=%.3Z ${FILES}/*/tls.key`;

/**
 * Whether a refused handshake fell on the replacement of a certificate. etcd reads the two files one after the other, so even an
 * atomic swap can come between them. `line` begins with its time, in seconds like `swaps`.
 */
export function fellOnSwap(line: string, swaps: number[]): boolean {
  return MISMATCH.test(line) && swaps.some((at) => Math.abs(Number.parseFloat(line) - at) <= 0.5);
}
