import { parseSpec } from "../../../../config";
import { unservableKey } from "../../../../engine/x509/served-key";
import { CA_A } from "../../manifests/pem";

const ECDSA_SUITE = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
const RSA_SUITE = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
/** Judges a given certificate for members with only TLS 1.2 and one cipher suite. */
function judge(suite: string, pem: string, alias: "server" | "client" = "server") {
  const secrets = { server: "s", peer: "p", client: "c" };
  const { spec } = parseSpec({
    tls: { secrets, minVersion: "TLS1.2", cipherSuites: [suite] },
    extraArgs: { "tls-max-version": "TLS1.2" },
  });
  const certificate = spec.tls!.certificates.find((each) => each.alias === alias)!;
  return unservableKey(spec, certificate, pem);
}

// CA_A stands for a leaf: it has an ECDSA key.
test("a key that fits no chosen cipher suite is reported", () => {
  expect(judge(RSA_SUITE, CA_A)).toMatch(/^has a key of ECDSA, but etcd:tls.cipherSuites fit only RSA keys/);
});

test("a fitting key, a certificate that is not served, and a missing certificate are no problem", () => {
  expect(judge(ECDSA_SUITE, CA_A)).toBeUndefined();
  expect(judge(RSA_SUITE, CA_A, "client")).toBeUndefined();
  expect(judge(RSA_SUITE, "")).toBeUndefined();
});
