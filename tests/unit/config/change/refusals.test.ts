import { CA_B } from "../../manifests/pem";
import { between, certificate, issuerRef, type Raw, refusals } from "../between";
import { expectProblem } from "../problems-of";

const RSA_SUITE = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
const ECDSA_SUITE = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
const ONE_AT_A_TIME = /^only one TLS reconfiguration operation is allowed at a time\./;

describe("refusals", () => {
  test.each<[string, Raw, Raw, string, RegExp]>([
    [
      "another number of members, and TLS",
      {},
      { replicas: 5, tls: { issuerRef } },
      "etcd:replicas",
      /^must be changed in a separate update, because it adds or removes members\. .* etcd:tls in another/,
    ],
    [
      "another number of members, and another issuer",
      { tls: { issuerRef } },
      { replicas: 1, tls: { issuerRef: { name: "ca-b" } } },
      "etcd:replicas",
      /etcd:tls\.issuerRef\.name in another/,
    ],
    [
      "another number of members, and a rotation",
      { tls: { issuerRef } },
      { replicas: 5, tls: { issuerRef, rotate: "1" } },
      "etcd:replicas",
      /etcd:tls\.rotate in another/,
    ],
    [
      "another number of members, and another version",
      { version: "3.7.2" },
      { version: "3.7.3", replicas: 5 },
      "etcd:replicas",
      /etcd:version in another/,
    ],
    [
      "more members of a release that forgets promotions",
      { version: "3.6.3" },
      { version: "3.6.3", replicas: 5 },
      "etcd:replicas",
      /^requires etcd 3\.6\.4 or later to add members.* Set etcd:version to 3\.6\.4 or later first/,
    ],
    ["name", {}, { name: "other" }, "etcd:name", /would replace the workload/],
    ["namespace", {}, { namespace: "other" }, "etcd:namespace", /would replace the workload/],
    ["workload", {}, { workload: "PetSet" }, "etcd:workload.kind", /Set it back to "StatefulSet"/],
    [
      "smaller volumes",
      {},
      { storage: { size: "7.9Gi" } },
      "etcd:storage.size",
      /less than the current size, 8Gi.* Set it back to 8Gi/,
    ],
    ["StorageClass without a name", { storage: { class: "a" } }, {}, "etcd:storage.class", /Set it back to "a"/],
    ["cluster domain", {}, { clusterDomain: "k8s.local" }, "etcd:clusterDomain", /registered/],
    [
      "namespace that is no longer created by the stack",
      {},
      { createNamespace: false },
      "etcd:createNamespace",
      /delete the namespace/,
    ],
    [
      "rotation while TLS is added",
      {},
      { tls: { issuerRef, rotate: "1" } },
      "etcd:tls.rotate",
      /^requires TLS to be on already \(KubeDB: "rotateCertificates requires TLS to already be enabled with issuerRef on Etcd"\)\./,
    ],
    [
      "rotation and another issuer",
      { tls: { issuerRef } },
      { tls: { issuerRef: { name: "ca-b" }, rotate: "1" } },
      "etcd:tls.rotate",
      /^only one TLS reconfiguration operation is allowed at a time\./,
    ],
    [
      "rotation and an additional CA",
      { tls: { issuerRef } },
      { tls: { issuerRef, trustedCAs: [{ pem: CA_B }], rotate: "1" } },
      "etcd:tls.rotate",
      ONE_AT_A_TIME,
    ],
    [
      "rotation and no client certificates",
      { tls: { issuerRef, rotate: "1" } },
      { tls: { issuerRef, rotate: "2", client: { auth: "none" } } },
      "etcd:tls.rotate",
      /^only one TLS .* change etcd:tls\.client\.auth in another/,
    ],
    [
      "another issuer and plaintext for clients",
      { tls: { issuerRef } },
      { tls: { issuerRef: { name: "ca-b" }, client: { alsoPlaintext: true } } },
      "etcd:tls.client.alsoPlaintext",
      ONE_AT_A_TIME,
    ],
    [
      "other certificates and another minimum TLS version",
      { tls: { issuerRef } },
      { tls: { ...certificate({ duration: "24h" }).tls, minVersion: "TLS1.3" } },
      "etcd:tls.minVersion",
      /^only one TLS .* etcd:tls\.certificates\[server\]\.duration in another/,
    ],
    [
      "an additional CA and cipher suites",
      { tls: { issuerRef } },
      { tls: { issuerRef, trustedCAs: [{ pem: CA_B }], cipherSuites: [RSA_SUITE] } },
      "etcd:tls.cipherSuites",
      ONE_AT_A_TIME,
    ],
    [
      "from only TLS 1.2 to only TLS 1.3",
      { extraArgs: { "tls-max-version": "TLS1.2" }, tls: { issuerRef } },
      { tls: { issuerRef, minVersion: "TLS1.3" } },
      "etcd:tls",
      /without a common TLS version and cipher suite/,
    ],
    [
      "from only TLS 1.2 with some suites to other suites",
      { extraArgs: { "tls-max-version": "TLS1.2" }, tls: { issuerRef, cipherSuites: [RSA_SUITE] } },
      {
        extraArgs: { "tls-max-version": "TLS1.2" },
        tls: {
          issuerRef,
          cipherSuites: [ECDSA_SUITE],
          certificates: ["server", "peer"].map((alias) => ({ alias, privateKey: { algorithm: "ECDSA" } })),
        },
      },
      "etcd:tls",
      /Make two updates/,
    ],
    [
      "another algorithm for a key with rotationPolicy Never",
      certificate({ privateKey: { rotationPolicy: "Never" } }),
      certificate({ privateKey: { rotationPolicy: "Never", algorithm: "ECDSA" } }),
      "etcd:tls.certificates[server].privateKey.algorithm",
      /rotationPolicy is Never/,
    ],
    [
      "another class of a load balancer",
      { service: { type: "LoadBalancer", allowInsecure: true } },
      { service: { type: "LoadBalancer", allowInsecure: true, loadBalancerClass: "example.org/internal" } },
      "etcd:service.loadBalancerClass",
      /Set the type to ClusterIP in one update/,
    ],
    [
      "another first IP family",
      { service: { ipFamilies: ["IPv4"] } },
      { service: { ipFamilies: ["IPv6", "IPv4"] } },
      "etcd:service.ipFamilies",
      /Put IPv4 first/,
    ],
  ])("%s", (_, old, next, path, text) => expectProblem(refusals(old, next), path, text));

  test.each<[string, Raw, Raw]>([
    [
      "other suites, with TLS 1.3 allowed",
      { tls: { issuerRef, cipherSuites: [RSA_SUITE] } },
      { tls: { issuerRef, cipherSuites: [ECDSA_SUITE] } },
    ],
    [
      "an additional suite, with only TLS 1.2",
      { extraArgs: { "tls-max-version": "TLS1.2" }, tls: { issuerRef, cipherSuites: [RSA_SUITE] } },
      { extraArgs: { "tls-max-version": "TLS1.2" }, tls: { issuerRef, cipherSuites: [RSA_SUITE, ECDSA_SUITE] } },
    ],
    [
      "only TLS 1.2",
      { tls: { issuerRef } },
      { extraArgs: { "tls-max-version": "TLS1.2" }, tls: { issuerRef, minVersion: "TLS1.2" } },
    ],
  ])("accepted, because members have a common TLS version and suite: %s", (_, old, next) => {
    expect(refusals(old, next)).toEqual([]);
    expect(refusals(next, old)).toEqual([]);
  });

  test.each<[string, Raw, Raw, string[]]>([
    ["without TLS", {}, { replicas: 5 }, []],
    [
      "with TLS, whose certificates get the new names",
      { tls: { issuerRef } },
      { replicas: 5, tls: { issuerRef } },
      ["server", "peer"],
    ],
    ["fewer members, and other resources", {}, { replicas: 1, resources: { requests: { cpu: "1" } } }, []],
    ["fewer members of a release that forgets promotions", { version: "3.6.3" }, { version: "3.6.3", replicas: 1 }, []],
  ])("another number of members is accepted %s", (_, old, next, aliases) => {
    expect(between(old, next)).toMatchObject({ kind: "scale", aliases, issuerChanged: false, caMayChange: false });
  });

  test("older patch releases are accepted, too", () => {
    expect(between({ version: "3.6.16" }, { version: "3.6.8" }).kind).toBe("template");
  });
});
