import { parseSpec } from "../../../../config";
import { CA_A, CA_B } from "../../manifests/pem";
import { expectProblem, problemsOf } from "../problems-of";

const issuerRef = { name: "ca" };
const certificate = (fields: object) => ({ tls: { issuerRef, certificates: [{ alias: "server", ...fields }] } });

const tls = (fields: object) => ({ tls: { issuerRef, ...fields } });
const SUITE = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
const ECDSA_SUITE = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

describe("refusals of TLS settings", () => {
  test.each<[string, Record<string, unknown>, string, RegExp]>([
    [
      "unknown key, another case",
      { tls: { issuerref: {}, issuerRef } },
      "etcd:tls.issuerref",
      /Did you mean `issuerRef`/,
    ],
    ["unknown key in a list", certificate({ dnsName: "x" }), "etcd:tls.certificates[0].dnsName", /`dnsNames`/],
    ["issuer without a name", { tls: { issuerRef: {} } }, "etcd:tls.issuerRef.name", /is required/],
    [
      "issuer's kind",
      { tls: { issuerRef: { name: "ca", kind: "CA" } } },
      "etcd:tls.issuerRef.kind",
      /Issuer or ClusterIssuer/,
    ],
    [
      "issuer's kind of one certificate",
      certificate({ issuerRef: { name: "ca", kind: "issuer" } }),
      "etcd:tls.certificates[0].issuerRef.kind",
      /Issuer or ClusterIssuer/,
    ],
    ["duration in days", certificate({ duration: "90d" }), "etcd:tls.certificates[0].duration", /Write days as hours/],
    ["short duration", certificate({ duration: "59m" }), "etcd:tls.certificates[0].duration", /at least 1h/],
    ["short renewal", certificate({ renewBefore: "4m" }), "etcd:tls.certificates[0].renewBefore", /at least 5m/],
    [
      "renewal as soon as the certificate is issued",
      certificate({ duration: "2h", renewBefore: "2h" }),
      "etcd:tls.certificates[0].renewBefore",
      /less than the duration, which is 2h/,
    ],
    [
      "the same with the default duration",
      certificate({ renewBefore: "2160h" }),
      "etcd:tls.certificates[0].renewBefore",
      /which is 2160h/,
    ],
    ["DNS name", certificate({ dnsNames: ["a b"] }), "etcd:tls.certificates[0].dnsNames[0]", /DNS name/],
    [
      "wildcard in the middle",
      certificate({ dnsNames: ["a.*.org"] }),
      "etcd:tls.certificates[0].dnsNames[0]",
      /first label/,
    ],
    ["IP", certificate({ ipAddresses: ["10.0.0.256"] }), "etcd:tls.certificates[0].ipAddresses[0]", /IP address/],
    ["URI", certificate({ uris: ["example.org"] }), "etcd:tls.certificates[0].uris[0]", /absolute URI/],
    ["e-mail", certificate({ emailAddresses: ["me"] }), "etcd:tls.certificates[0].emailAddresses[0]", /email address/],
    ["usage", certificate({ usages: ["serverAuth"] }), "etcd:tls.certificates[0].usages[0]", /`server auth`/],
    [
      "RSA size",
      certificate({ privateKey: { size: 1024 } }),
      "etcd:tls.certificates[0].privateKey.size",
      /2048 and 8192/,
    ],
    [
      "ECDSA size",
      certificate({ privateKey: { algorithm: "ECDSA", size: 2048 } }),
      "etcd:tls.certificates[0].privateKey.size",
      /256, 384 or 521/,
    ],
    [
      "Ed25519 in PKCS1",
      certificate({ privateKey: { algorithm: "Ed25519", encoding: "PKCS1" } }),
      "etcd:tls.certificates[0].privateKey.encoding",
      /PKCS8/,
    ],
    [
      "alias twice",
      { tls: { issuerRef, certificates: [{ alias: "peer" }, { alias: "peer", secretName: "x" }] } },
      "etcd:tls.certificates[1].alias",
      /tls\.certificates\[0\] has the same alias/,
    ],
    [
      "one Secret for two listed certificates",
      {
        tls: {
          issuerRef,
          certificates: [
            { alias: "peer", secretName: "x" },
            { alias: "server", secretName: "x" },
          ],
        },
      },
      "etcd:tls.certificates[1].secretName",
      /one certificate only/,
    ],
    [
      "Secret of a certificate that is not listed",
      certificate({ secretName: "etcd-peer-cert" }),
      "etcd:tls.certificates[0].secretName",
      /the peer certificate uses it/,
    ],
    ["client auth", tls({ client: { auth: "requiered" } }), "etcd:tls.client.auth", /Did you mean `required`/],
    ["plaintext as text", tls({ client: { alsoPlaintext: "yes" } }), "etcd:tls.client.alsoPlaintext", /true or false/],
    ["unknown key of the client", tls({ client: { plaintext: true } }), "etcd:tls.client.plaintext", /alsoPlaintext/],
    ["TLS version", tls({ minVersion: "1.3" }), "etcd:tls.minVersion", /TLS1\.2, TLS1\.3/],
    [
      "TLS version that etcd does not support",
      tls({ minVersion: "TLS1.1" }),
      "etcd:tls.minVersion",
      /Did you mean `TLS1/,
    ],
    [
      "cipher suite in OpenSSL's spelling",
      tls({ cipherSuites: ["ECDHE-RSA-AES128-GCM-SHA256"] }),
      "etcd:tls.cipherSuites[0]",
      /most similar ones are `TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256`, `/,
    ],
    [
      "cipher suite with a typing error",
      tls({ cipherSuites: [SUITE, "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA38"] }),
      "etcd:tls.cipherSuites[1]",
      /most similar ones are `TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384`, `/,
    ],
    [
      "insecure cipher suite",
      tls({ cipherSuites: ["TLS_RSA_WITH_RC4_128_SHA"] }),
      "etcd:tls.cipherSuites[0]",
      /is insecure/,
    ],
    [
      "cipher suite of TLS 1.3",
      tls({ cipherSuites: ["TLS_AES_128_GCM_SHA256"] }),
      "etcd:tls.cipherSuites[0]",
      /cannot be chosen\. Leave it out/,
    ],
    [
      "cipher suites although only TLS 1.3 is allowed",
      tls({ cipherSuites: [SUITE], minVersion: "TLS1.3" }),
      "etcd:tls.cipherSuites",
      /cannot be combined with minVersion TLS1\.3/,
    ],
    [
      "cipher suites without one that HTTP/2 requires",
      tls({ cipherSuites: ["TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"] }),
      "etcd:tls.cipherSuites",
      /HTTP\/2 requires: TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 or TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256/,
    ],
    [
      "newest TLS version older than the oldest",
      { ...tls({ minVersion: "TLS1.3" }), extraArgs: { "tls-max-version": "TLS1.2" } },
      "etcd:extraArgs.tls-max-version",
      /older than etcd:tls\.minVersion/,
    ],
    [
      "only TLS 1.2, only suites for RSA keys, and an ECDSA key",
      {
        ...tls({ cipherSuites: [SUITE], certificates: [{ alias: "peer", privateKey: { algorithm: "ECDSA" } }] }),
        extraArgs: { "tls-max-version": "TLS1.2" },
      },
      "etcd:tls.cipherSuites",
      /work only with RSA keys .* the peer certificate has an ECDSA key.*certificates\[peer\]\.privateKey\.algorithm to RSA/,
    ],
    [
      "only TLS 1.2, only suites for ECDSA keys, and an RSA key",
      {
        ...tls({
          cipherSuites: [ECDSA_SUITE],
          certificates: [{ alias: "peer", privateKey: { algorithm: "Ed25519" } }],
        }),
        extraArgs: { "tls-max-version": "TLS1.2" },
      },
      "etcd:tls.cipherSuites",
      /work only with ECDSA or Ed25519 keys .* the server certificate has an RSA key/,
    ],
    [
      "the same with the cluster's own CA",
      {
        tls: { ca: {}, cipherSuites: [SUITE], certificates: [{ alias: "server", privateKey: { algorithm: "ECDSA" } }] },
        extraArgs: { "tls-max-version": "TLS1.2" },
      },
      "etcd:tls.cipherSuites",
      /work only with RSA keys .* the server certificate has an ECDSA key/,
    ],
    ["restart policy", tls({ restartPolicy: "always" }), "etcd:tls.restartPolicy", /Did you mean `Always`/],
    ["additional CA without a source", tls({ trustedCAs: [{}] }), "etcd:tls.trustedCAs[0]", /exactly one of pem/],
    [
      "additional CA with two sources",
      tls({ trustedCAs: [{ pem: CA_A }, { pem: CA_A, secret: { name: "ca" } }] }),
      "etcd:tls.trustedCAs[1]",
      /exactly one of pem, configMap and secret\. Write a separate entry for each/,
    ],
    ["additional CA as text", tls({ trustedCAs: [CA_A] }), "etcd:tls.trustedCAs[0]", /map of keys/],
    [
      "file name instead of a certificate",
      tls({ trustedCAs: [{ pem: "ca.crt" }] }),
      "etcd:tls.trustedCAs[0].pem",
      /certificate in PEM/,
    ],
    [
      "certificate request",
      tls({ trustedCAs: [{ pem: CA_A.replaceAll("CERTIFICATE", "CERTIFICATE REQUEST") }] }),
      "etcd:tls.trustedCAs[0].pem",
      /certificate in PEM/,
    ],
    [
      "certificate with a wrong letter",
      tls({ trustedCAs: [{ pem: CA_A.replaceAll("MIIB", "MIIC") }] }),
      "etcd:tls.trustedCAs[0].pem",
      /only readable certificates/,
    ],
    [
      "one valid certificate and one that is cut off",
      tls({ trustedCAs: [{ pem: `${CA_A}${CA_B.slice(0, 200)}` }] }),
      "etcd:tls.trustedCAs[0].pem",
      /only readable certificates/,
    ],
    [
      "reference without a name",
      tls({ trustedCAs: [{ secret: {} }] }),
      "etcd:tls.trustedCAs[0].secret.name",
      /required/,
    ],
    [
      "reference with an invalid name",
      tls({ trustedCAs: [{ configMap: { name: "Old_CA" } }] }),
      "etcd:tls.trustedCAs[0].configMap.name",
      /DNS subdomain/,
    ],
    [
      "reference with an invalid key",
      tls({ trustedCAs: [{ configMap: { name: "ca", key: "../ca" } }] }),
      "etcd:tls.trustedCAs[0].configMap.key",
      /key of a ConfigMap/,
    ],
  ])("%s", (_, raw, path, text) => expectProblem(problemsOf(raw), path, text));

  describe("a private key in the config", () => {
    const KEY = "-----BEGIN EC PRIVATE KEY-----\nc2VjcmV0\n-----END EC PRIVATE KEY-----\n";

    test("is refused in one problem, even if a certificate comes with it", () => {
      expect(problemsOf(tls({ trustedCAs: [{ pem: CA_A + KEY }] }))).toEqual([
        { path: "etcd:tls.trustedCAs[0].pem", rule: "must not contain a private key", fix: expect.any(String) },
      ]);
    });

    test.each<[string, Record<string, unknown>]>([
      ["alone", tls({ trustedCAs: [{ pem: KEY }] })],
      ["under an unknown key", tls({ trustedCAs: [{ ca: KEY }] })],
      ["as a list item", tls({ trustedCAs: [KEY] })],
      ["deep in an unknown section", { tlss: { ca: { key: KEY } } }],
      ["as JSON text", { tls: JSON.stringify({ issuerRef, trustedCAs: [{ pem: KEY }] }) }],
    ])("is never shown: %s", (_, raw) => {
      expect(problemsOf(raw)).not.toEqual([]);
      expect(JSON.stringify(problemsOf(raw))).not.toContain("c2VjcmV0");
      expect(() => parseSpec(raw)).toThrow(expect.objectContaining({ message: expect.not.stringContaining("c2Vj") }));
    });
  });

  test("a long value is shortened in the message", () => {
    expect(() => parseSpec(tls({ trustedCAs: [{ pem: CA_A.replaceAll("MIIB", "MIIC") }] }))).toThrow(/^.{100,400}$/);
  });

  test.each([{}, { certificates: [{ alias: "server" }] }, { rotate: "1" }])("TLS without an issuer: %j", (tls) => {
    const rules = problemsOf({ tls }).map(({ path, rule }) => ({ path, rule }));
    expect(rules).toEqual([
      {
        path: "etcd:tls",
        rule: "needs a source of certificates",
      },
    ]);
  });

  test("an external issuer may be of any kind", () => {
    const external = { apiGroup: "awspca.cert-manager.io", kind: "AWSPCAClusterIssuer", name: "pca" };
    expect(parseSpec({ tls: { issuerRef: external } }).spec.tls?.issuerRef).toEqual(external);
  });
});
