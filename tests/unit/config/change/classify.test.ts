import * as fc from "fast-check";
import { classify } from "../../../../config";
import { CA_B } from "../../manifests/pem";
import { rawConfig } from "../arbitraries";
import { between, certificate, issuerRef, type Raw, spec } from "../between";

const TEMPLATE = { kind: "template", aliases: [], issuerChanged: false, caMayChange: false, templateChanged: true };
const RSA_SUITE = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";

describe("operation", () => {
  test.each<[string, Raw, Raw, object]>([
    [
      "add TLS",
      {},
      { tls: { issuerRef } },
      { kind: "add", aliases: ["server", "peer", "client"], templateChanged: false },
    ],
    [
      "a defragmentation",
      { maintenance: { defragment: "1" } },
      { maintenance: { defragment: 2, keepRevisions: 0 } },
      { kind: "defragment", aliases: [], templateChanged: false },
    ],
    ["the end of a defragmentation's token", { maintenance: { defragment: "1" } }, {}, { kind: "none" }],
    ["labels of the volumes", {}, { storage: { labels: { team: "db" } } }, { kind: "none", templateChanged: false }],
    [
      "a defragmentation and another flag",
      {},
      { maintenance: { defragment: "1" }, extraArgs: { "max-learners": 2 } },
      { kind: "template" },
    ],
    ["remove TLS", { tls: { issuerRef } }, {}, { kind: "remove", aliases: [], templateChanged: false }],
    [
      "another issuer",
      { tls: { issuerRef } },
      { tls: { issuerRef: { name: "ca-b" } } },
      { kind: "reissue", aliases: ["server", "peer", "client"], issuerChanged: true },
    ],
    [
      "another issuer for one certificate",
      { tls: { issuerRef } },
      certificate({ issuerRef: { name: "ca-b" } }),
      { kind: "reissue", aliases: ["server"], issuerChanged: true },
    ],
    [
      "additional names",
      { tls: { issuerRef } },
      certificate({ dnsNames: ["etcd.example.org"] }),
      { kind: "reissue", aliases: ["server"], issuerChanged: false, templateChanged: false },
    ],
    [
      "an additional certificate",
      { tls: { issuerRef } },
      { tls: { issuerRef, certificates: [{ alias: "metrics-exporter" }] } },
      { kind: "reissue", aliases: ["metrics-exporter"] },
    ],
    [
      "a first rotation token",
      { tls: { issuerRef } },
      { tls: { issuerRef, rotate: "1" } },
      { kind: "rotate", aliases: ["server", "peer", "client"], issuerChanged: false },
    ],
    [
      "another rotation token",
      { tls: { issuerRef, rotate: "1" } },
      { tls: { issuerRef, rotate: "2" } },
      { kind: "rotate" },
    ],
    [
      "a member to replace",
      {},
      { rollout: { replace: "etcd-1" } },
      { kind: "replace", aliases: [], templateChanged: false },
    ],
    ["a member that was replaced", { rollout: { replace: "etcd-1" } }, {}, { kind: "none" }],
    [
      "a removed rotation token",
      { tls: { issuerRef, rotate: "1" } },
      { tls: { issuerRef } },
      { kind: "none", aliases: [] },
    ],
    [
      "another issuer and a removed rotation token",
      { tls: { issuerRef, rotate: "1" } },
      { tls: { issuerRef: { name: "ca-b" } } },
      { kind: "reissue" },
    ],
    ["an etcd flag", {}, { extraArgs: { "pre-vote": true } }, { kind: "template", templateChanged: true }],
    ["the next minor release", { version: "3.6.17" }, { version: "3.7.3" }, { kind: "template" }],
    ["a timeout", {}, { rollout: { stepTimeout: "9m" } }, { kind: "none", templateChanged: false }],
    [
      "another type of Service",
      {},
      { service: { type: "NodePort", allowInsecure: true } },
      { kind: "none", templateChanged: false },
    ],
    [
      "a NetworkPolicy and a PodMonitor",
      {},
      { networkPolicy: {}, monitoring: { podMonitor: {}, rules: {} } },
      { kind: "none", templateChanged: false },
    ],
    ["metrics over TLS", { tls: { issuerRef } }, { tls: { issuerRef }, monitoring: { tls: true } }, TEMPLATE],
    [
      "add TLS and an etcd flag",
      {},
      { tls: { issuerRef }, extraArgs: { "pre-vote": true } },
      { kind: "add", templateChanged: true },
    ],
    [
      "an additional CA",
      { tls: { issuerRef } },
      { tls: { issuerRef, trustedCAs: [{ pem: CA_B }] } },
      { kind: "reissue", aliases: [], issuerChanged: false, caMayChange: true, templateChanged: false },
    ],
    [
      "an additional CA and another issuer, which are one operation",
      { tls: { issuerRef } },
      { tls: { issuerRef: { name: "ca-b" }, trustedCAs: [{ configMap: { name: "old-ca" } }] } },
      { kind: "reissue", aliases: ["server", "peer", "client"], issuerChanged: true, caMayChange: true },
    ],
    [
      "another comment in an additional CA",
      { tls: { issuerRef, trustedCAs: [{ pem: CA_B }] } },
      { tls: { issuerRef, trustedCAs: [{ pem: `# of old\n${CA_B.replaceAll("\n", "\r\n")}` }] } },
      { kind: "none", changes: [] },
    ],
    [
      "add TLS and keep plaintext for clients",
      {},
      { tls: { issuerRef, client: { alsoPlaintext: true } } },
      { kind: "add", templateChanged: false },
    ],
    [
      "remove TLS while clients may still use plaintext",
      { tls: { issuerRef, client: { alsoPlaintext: true } } },
      {},
      { kind: "remove", templateChanged: false },
    ],
    [
      "end plaintext for clients",
      { tls: { issuerRef, client: { alsoPlaintext: true } } },
      { tls: { issuerRef } },
      {
        kind: "template",
        aliases: [],
        caMayChange: false,
        templateChanged: true,
        changes: [{ path: "tls.client.alsoPlaintext", old: true, new: false }],
      },
    ],
    ["no client certificates", { tls: { issuerRef } }, { tls: { issuerRef, client: { auth: "none" } } }, TEMPLATE],
    ["another minimum TLS version", { tls: { issuerRef } }, { tls: { issuerRef, minVersion: "TLS1.3" } }, TEMPLATE],
    ["other cipher suites", { tls: { issuerRef } }, { tls: { issuerRef, cipherSuites: [RSA_SUITE] } }, TEMPLATE],
    [
      "another minimum TLS version and a removed rotation token",
      { tls: { issuerRef, rotate: "1" } },
      { tls: { issuerRef, minVersion: "TLS1.3" } },
      TEMPLATE,
    ],
    [
      "another restart token",
      { rollout: { restart: "1" } },
      { rollout: { restart: "2" } },
      { ...TEMPLATE, changes: [{ path: "rollout.restart", old: "1", new: "2" }] },
    ],
    [
      "a rotation with restartPolicy Always",
      { tls: { issuerRef, restartPolicy: "Always" } },
      { tls: { issuerRef, restartPolicy: "Always", rotate: "1" } },
      { kind: "rotate", templateChanged: true, changes: [{ path: "tls.rotate", old: undefined, new: "1" }] },
    ],
    [
      "a reissue with restartPolicy Always",
      { tls: { issuerRef, restartPolicy: "Always" } },
      { tls: { ...certificate({ duration: "24h" }).tls, restartPolicy: "Always" } },
      { kind: "reissue", templateChanged: true },
    ],
    [
      "an additional CA with restartPolicy Always, which needs no restart token",
      { tls: { issuerRef, restartPolicy: "Always" } },
      { tls: { issuerRef, restartPolicy: "Always", trustedCAs: [{ pem: CA_B }] } },
      { kind: "reissue", templateChanged: false },
    ],
    [
      "another restartPolicy",
      { tls: { issuerRef } },
      { tls: { issuerRef, restartPolicy: "Always" } },
      { ...TEMPLATE, changes: [{ path: "tls.restartPolicy", old: "IfRequired", new: "Always" }] },
    ],
  ])("%s", (_, old, next, expected) => {
    expect(between(old, next)).toMatchObject(expected);
  });

  test("create a cluster", () => {
    expect(classify(undefined, spec({ tls: { issuerRef } }))).toEqual({
      kind: "create",
      changes: [],
      aliases: ["server", "peer", "client"],
      issuerChanged: false,
      caMayChange: false,
      templateChanged: false,
    });
  });

  test("a rotation token does not matter while the cluster is created", () => {
    expect(classify(undefined, spec({ tls: { issuerRef, rotate: "1" } })).kind).toBe("create");
  });

  test("the same config is never a change", async () => {
    await fc.assert(
      fc.property(rawConfig, (raw) => {
        expect(classify(spec(raw), spec(structuredClone(raw)))).toMatchObject({
          kind: "none",
          changes: [],
          aliases: [],
        });
      }),
    );
  });
});
