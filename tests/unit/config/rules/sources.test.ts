import { problemsOf } from "../problems-of";

const issuerRef = { name: "ca" };
const certificate = (fields: object) => ({ tls: { issuerRef, certificates: [{ alias: "server", ...fields }] } });

describe("sources of certificates", () => {
  const ca = (fields: object = {}, more: object = {}) => ({ tls: { ca: fields, ...more } });
  const own = (fields: object) => ca({}, { certificates: [{ alias: "server", ...fields }] });
  const SECRETS = { server: "a", peer: "b", client: "c" };
  const secrets = (fields: object, more: object = {}) => ({ tls: { secrets: { ...SECRETS, ...fields }, ...more } });
  const LEAF = "etcd:tls.certificates[0]";

  test.each<[string, Record<string, unknown>, string, unknown, RegExp]>([
    [
      "two sources",
      { tls: { issuerRef, ca: {} } },
      "etcd:tls",
      ["issuerRef", "ca"],
      /exactly one of issuer, issuerRef, ca and secrets, because .*\. Keep one of etcd:tls\.issuerRef and etcd:tls\.ca/,
    ],
    [
      "three sources",
      { tls: { issuerRef, ca: {}, secrets: SECRETS } },
      "etcd:tls",
      ["issuerRef", "ca", "secrets"],
      /To trust the CA of another one, add it to etcd:tls\.trustedCAs/,
    ],
    ["generation 0", ca({ generation: 0 }), "etcd:tls.ca.generation", 0, /1 or more\. Count up from 1/],
    ["fraction of a generation", ca({ generation: 1.5 }), "etcd:tls.ca.generation", 1.5, /whole number/],
    [
      "a CA with a name that is too long",
      ca({ commonName: "x".repeat(65) }),
      "etcd:tls.ca.commonName",
      "x".repeat(65),
      /64/,
    ],
    [
      "a CA with the administrator's name",
      ca({ commonName: "root" }),
      "etcd:tls.ca.commonName",
      "root",
      /differ from the common name of the client certificate.*\. Choose another/,
    ],
    ["a CA with the cluster's name", ca({ commonName: "etcd" }), "etcd:tls.ca.commonName", "etcd", /the server certif/],
    ["a CA with a short lifetime", ca({ duration: "59m" }), "etcd:tls.ca.duration", "59m", /at least 1h/],
    [
      "a CA lifetime with half an hour",
      ca({ duration: "8760h30m" }),
      "etcd:tls.ca.duration",
      "8760h30m",
      /whole hours with etcd:tls\.ca\. Write hours only/,
    ],
    [
      "a CA that is renewed as soon as it is created",
      ca({ renewBefore: "87600h" }),
      "etcd:tls.ca.renewBefore",
      "87600h",
      /less than the duration, which is 87600h\. Choose/,
    ],
    [
      "a CA that expires before certificates with the default duration",
      ca({ duration: "100h" }),
      "etcd:tls.ca.duration",
      "100h",
      /not be shorter than the duration of the server certificate, which is 8760h\. Increase it/,
    ],
    [
      "a CA key with the wrong size",
      ca({ privateKey: { algorithm: "ECDSA", size: 2048 } }),
      "etcd:tls.ca.privateKey.size",
      2048,
      /256, 384 or 521/,
    ],
    [
      "a CA key with a size although the algorithm has only one",
      ca({ privateKey: { algorithm: "Ed25519", size: 256 } }),
      "etcd:tls.ca.privateKey.size",
      256,
      /Ed25519/,
    ],
    [
      "a CA key with the wrong size for the default algorithm",
      ca({ privateKey: { size: 2048 } }),
      "etcd:tls.ca.privateKey.size",
      2048,
      /ECDSA/,
    ],
    [
      "two organizations in a CA's subject",
      ca({ subject: { organizations: ["a", "b"] } }),
      "etcd:tls.ca.subject.organizations",
      ["a", "b"],
      /only one value with etcd:tls\.ca\. Keep one/,
    ],
    [
      "two countries in a certificate's subject",
      own({ subject: { countries: ["a", "b"] } }),
      `${LEAF}.subject.countries`,
      ["a", "b"],
      /one/,
    ],
    [
      "an issuer in addition to the own CA",
      own({ issuerRef }),
      `${LEAF}.issuerRef`,
      { apiGroup: "cert-manager.io", kind: "Issuer", name: "ca" },
      /cannot be combined with etcd:tls\.ca, which issues every certificate\. Remove it/,
    ],
    [
      "e-mail addresses, which @pulumi/tls does not support",
      own({ emailAddresses: ["a@example.org"] }),
      `${LEAF}.emailAddresses`,
      ["a@example.org"],
      /cannot be combined with etcd:tls\.ca: @pulumi\/tls supports only.*\. Remove it, or use a cert-manager issuer/,
    ],
    [
      "a rotation policy for keys",
      own({ privateKey: { rotationPolicy: "Never" } }),
      `${LEAF}.privateKey.rotationPolicy`,
      "Never",
      /kept until etcd:tls\.rotate/,
    ],
    ["a certificate lifetime with half an hour", own({ duration: "90m" }), `${LEAF}.duration`, "90m", /whole hours/],
    [
      "a certificate renewal with half an hour",
      own({ renewBefore: "90m" }),
      `${LEAF}.renewBefore`,
      "90m",
      /whole hours/,
    ],
    [
      "a certificate that is renewed as soon as it is issued, with the default duration",
      own({ renewBefore: "8760h" }),
      `${LEAF}.renewBefore`,
      "8760h",
      /less than the duration, which is 8760h/,
    ],
    [
      "a certificate that outlives its CA",
      own({ duration: "87601h" }),
      `${LEAF}.duration`,
      "87601h",
      /not be longer than the CA's, which is 87600h\. Shorten it, or increase/,
    ],
    [
      "a certificate with the name of its CA",
      own({ commonName: "etcd CA" }),
      `${LEAF}.commonName`,
      "etcd CA",
      /must differ from the common name of the CA.*\. Choose another/,
    ],
    [
      "a certificate with a name that is too long",
      own({ commonName: "x".repeat(65) }),
      `${LEAF}.commonName`,
      "x".repeat(65),
      /1 to 64 bytes/,
    ],
    ["a certificate with an empty name", certificate({ commonName: " " }), `${LEAF}.commonName`, " ", /1 to 64 bytes/],
    [
      "the default Secret of another certificate",
      own({ secretName: "etcd-peer-own-cert" }),
      `${LEAF}.secretName`,
      "etcd-peer-own-cert",
      /the peer certificate uses it, too/,
    ],
    [
      "sameAs for another alias than client",
      ca({}, { certificates: [{ alias: "peer", sameAs: "server" }] }),
      `${LEAF}.sameAs`,
      "server",
      /allowed only for the `client` alias\. Remove it/,
    ],
    [
      "sameAs with another certificate than the server's",
      ca({}, { certificates: [{ alias: "client", sameAs: "peer" }] }),
      `${LEAF}.sameAs`,
      "peer",
      /server/,
    ],
    [
      "a setting in addition to sameAs",
      { tls: { issuerRef, certificates: [{ alias: "client", sameAs: "server", duration: "24h" }] } },
      `${LEAF}.duration`,
      "24h",
      /cannot be combined with sameAs\. Move it to the server's certificate/,
    ],
    [
      "settings for certificates that are issued elsewhere",
      secrets({}, { certificates: [{ alias: "peer" }] }),
      "etcd:tls.certificates",
      undefined,
      /issued elsewhere\. Remove it/,
    ],
    [
      "rotation of certificates that are issued elsewhere",
      secrets({}, { rotate: "1" }),
      "etcd:tls.rotate",
      undefined,
      /elsewhere/,
    ],
    [
      "no Secret for the peer certificate",
      secrets({ peer: undefined }),
      "etcd:tls.secrets.peer",
      undefined,
      /is required/,
    ],
    ["an invalid Secret name", secrets({ peer: "A" }), "etcd:tls.secrets.peer", "A", /DNS subdomain/],
    ["an unknown alias", secrets({ admin: "d" }), "etcd:tls.secrets.admin", undefined, /Choose from `server`/],
    [
      "the Secret that pulumi-etcd uses for its own copy",
      secrets({ client: "etcd-peer-copied-cert" }),
      "etcd:tls.secrets.client",
      "etcd-peer-copied-cert",
      /uses this name for its own copy\. Write the name of the Secret to copy/,
    ],
  ])("%s", (_, raw, path, value, text) => {
    const found = problemsOf(raw);
    expect(found.map((problem) => problem.path)).toEqual([path]);
    expect(found[0]?.value).toEqual(value);
    expect(`${found[0]?.rule}. ${found[0]?.fix}`).toMatch(text);
  });

  test.each<[string, Record<string, unknown>]>([
    ["a short CA with shorter certificates", ca({ duration: "100h" }, { certificates: lasting("24h") })],
    [
      "a CA with a certificate's default name, if that certificate has another name",
      ca({ commonName: "root" }, { certificates: [{ alias: "client", commonName: "admin" }] }),
    ],
    [
      "a CA with the client's default name, if the client uses the server's certificate",
      ca({ commonName: "root" }, { certificates: [{ alias: "client", sameAs: "server" }] }),
    ],
    ["an empty list of certificates", secrets({}, { certificates: [] })],
    ["one Secret for all certificates", secrets({ server: "a", peer: "a", client: "a" })],
  ])("accepted: %s", (_, raw) => {
    expect(problemsOf(raw)).toEqual([]);
  });

  function lasting(duration: string): object[] {
    return ["server", "peer", "client"].map((alias) => ({ alias, duration }));
  }
});
