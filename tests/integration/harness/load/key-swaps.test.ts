import { fellOnSwap } from "../../../hosts/apiserver/key-swaps";

test.each([
  ["100.1 remote error: tls: internal error", true],
  ["100.1 tls: private key does not match public key", true],
  ["100.6 remote error: tls: internal error", false],
  ["99.4 remote error: tls: internal error", false],
  ["100.1 remote error: tls: unknown certificate authority", false],
  ["100.1 x509: certificate signed by unknown authority", false],
])("a key that is replaced at second 100 explains '%s': %s", (line, expected) => {
  expect(fellOnSwap(line, [50, 100])).toBe(expected);
});
