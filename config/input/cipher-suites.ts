import type { Check } from "../fields";
import { bySimilarity, quoted } from "../suggestion";

const KEY_EXCHANGES = ["ECDHE_ECDSA", "ECDHE_RSA"];
const CIPHERS = [
  "AES_128_GCM_SHA256",
  "AES_256_GCM_SHA384",
  "CHACHA20_POLY1305_SHA256",
  "AES_128_CBC_SHA",
  "AES_256_CBC_SHA",
];

/** Go's suites for TLS 1.2, by the names that etcd accepts. Excludes the suites that Go marks insecure. */
export const CIPHER_SUITES: readonly string[] = KEY_EXCHANGES.flatMap((exchange) =>
  CIPHERS.map((cipher) => `TLS_${exchange}_WITH_${cipher}`),
);

/** HTTP/2 requires one of them; without it, etcd serves no client. */
export const HTTP2_SUITES: readonly string[] = KEY_EXCHANGES.map(
  (exchange) => `TLS_${exchange}_WITH_AES_128_GCM_SHA256`,
);

const TLS13_SUITES = ["TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256"];

export const CIPHER_SUITE: Check<string>[] = [
  {
    test: (suite) => !TLS13_SUITES.includes(suite),
    rule: "belongs to TLS 1.3, whose suites are always on and cannot be chosen",
    fix: "Leave it out",
  },
  {
    test: (suite) => !/_(RC4|3DES)_|^TLS_RSA_|_CBC_SHA256$/.test(suite),
    rule: "is insecure, and HTTP/2 forbids it",
    fix: mostSimilar,
  },
  {
    test: (suite) => CIPHER_SUITES.includes(suite),
    rule: "must be the Go name of a cipher suite",
    fix: mostSimilar,
  },
];

function mostSimilar(suite: string): string {
  return `The most similar ones are ${quoted(bySimilarity(suite, CIPHER_SUITES).slice(0, 3))}`;
}
