import { between, type Raw, refusals } from "../between";
import { expectProblem } from "../problems-of";

const issuerRef = { name: "ca-a" };
const certificate = (fields: object) => ({ tls: { issuerRef, certificates: [{ alias: "server", ...fields }] } });
const ONE_AT_A_TIME = /^only one TLS reconfiguration operation is allowed at a time\./;

describe("sources of certificates", () => {
  const ALL = ["server", "peer", "client"];
  const secrets = { server: "a", peer: "b", client: "c" };
  const own = (fields: object = {}, more: object = {}) => ({ tls: { ca: fields, ...more } });
  const REISSUE = { kind: "reissue", aliases: ALL, issuerChanged: true, caMayChange: true, templateChanged: false };
  // By default, the peer port is not limited with given Secrets.
  const WITH_PEER_LIMIT = { ...REISSUE, templateChanged: true };

  test.each<[string, Raw, Raw, object]>([
    ["add TLS with the own CA", {}, own(), { kind: "add", aliases: ALL }],
    ["add TLS with given Secrets", {}, { tls: { secrets } }, { kind: "add", aliases: ALL }],
    ["remove TLS with given Secrets", { tls: { secrets } }, {}, { kind: "remove", aliases: [] }],
    ["from an issuer to the own CA", { tls: { issuerRef } }, own(), REISSUE],
    ["from the own CA to an issuer", own(), { tls: { issuerRef } }, REISSUE],
    ["from an issuer to given Secrets", { tls: { issuerRef } }, { tls: { secrets } }, WITH_PEER_LIMIT],
    ["from given Secrets to an issuer", { tls: { secrets } }, { tls: { issuerRef } }, WITH_PEER_LIMIT],
    ["from the own CA to given Secrets", own(), { tls: { secrets } }, WITH_PEER_LIMIT],
    ["from given Secrets to the own CA", { tls: { secrets } }, own(), WITH_PEER_LIMIT],
    ["the next generation of the own CA", own(), own({ generation: 2 }), REISSUE],
    ["another lifetime of the own CA", own(), own({ duration: "90000h", renewBefore: "8760h" }), REISSUE],
    ["another key of the own CA", own(), own({ privateKey: { size: 384 } }), REISSUE],
    [
      "an earlier renewal of the own CA, which reissues nothing now",
      own(),
      own({ renewBefore: "8761h" }),
      { kind: "reissue", aliases: [] },
    ],
    [
      "another common name in one certificate",
      own(),
      own({}, { certificates: [{ alias: "peer", commonName: "peers" }] }),
      { kind: "reissue", aliases: ["peer"], issuerChanged: false, caMayChange: false },
    ],
    ["rotation", own(), own({}, { rotate: "1" }), { kind: "rotate", aliases: ALL, issuerChanged: false }],
    [
      "one Secret for client and server",
      { tls: { issuerRef } },
      { tls: { issuerRef, certificates: [{ alias: "client", sameAs: "server" }] } },
      { kind: "reissue", aliases: ["client"], issuerChanged: false },
    ],
    [
      "another Secret for the peer certificate",
      { tls: { secrets } },
      { tls: { secrets: { ...secrets, peer: "d" } } },
      { ...REISSUE, aliases: ["peer"] },
    ],
    [
      "an additional Secret for the metrics exporter",
      { tls: { secrets } },
      { tls: { secrets: { ...secrets, "metrics-exporter": "d" } } },
      { kind: "reissue", aliases: ["metrics-exporter"] },
    ],
    ["the same CA with explicit defaults", own(), own({ generation: 1, duration: "87600h" }), { kind: "none" }],
    [
      "the next generation, with restartPolicy Always",
      own({}, { restartPolicy: "Always" }),
      own({ generation: 2 }, { restartPolicy: "Always" }),
      { kind: "reissue", templateChanged: true },
    ],
  ])("%s", (_, old, next, expected) => {
    expect(between(old, next)).toMatchObject(expected);
  });

  test.each<[string, Raw, Raw, string, RegExp]>([
    [
      "rotation and another generation",
      own(),
      own({ generation: 2 }, { rotate: "1" }),
      "etcd:tls.rotate",
      ONE_AT_A_TIME,
    ],
    ["rotation and another source", { tls: { issuerRef } }, own({}, { rotate: "1" }), "etcd:tls.rotate", ONE_AT_A_TIME],
    ["rotation while TLS is added", {}, own({}, { rotate: "1" }), "etcd:tls.rotate", /^requires TLS to be on already/],
    [
      "another source and plaintext for clients",
      own(),
      { tls: { secrets, client: { alsoPlaintext: true } } },
      "etcd:tls.client.alsoPlaintext",
      ONE_AT_A_TIME,
    ],
    [
      "another source with the same Secret",
      certificate({ secretName: "servers" }),
      own({}, { certificates: [{ alias: "server", secretName: "servers" }] }),
      "etcd:tls.certificates[server].secretName",
      /must change together with the source .*etcd:tls\.issuerRef before, etcd:tls\.ca now.*Choose another name/,
    ],
    [
      "another source with the Secret of another certificate",
      own(),
      { tls: { issuerRef, certificates: [{ alias: "peer", secretName: "etcd-server-own-cert" }] } },
      "etcd:tls.certificates[peer].secretName",
      /must change together with the source .*etcd:tls\.ca before, etcd:tls\.issuerRef now/,
    ],
  ])("refused: %s", (_, old, next, path, text) => expectProblem(refusals(old, next), path, text));

  test("another issuer may write to the same Secrets", () => {
    const named = (name: string) => ({
      tls: { issuerRef: { name }, certificates: [{ alias: "peer", secretName: "x" }] },
    });
    expect(refusals(named("ca-a"), named("ca-b"))).toEqual([]);
  });
});
