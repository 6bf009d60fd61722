import { changedCaProblems, changeLines, classify, describeProblem, parseIssuer, parseSpec } from "../../../../config";

const peer = { membersOnly: true };
const specOf = (tls, more = {}) => parseSpec({ tls, ...more }).spec;
const issuerRef = { name: "shared" };

describe("tls.issuer", () => {
  test.each([[{}], ["{}"]])("%j names its issuer in every certificate, and closes the peer port", (issuer) => {
    const { tls } = specOf({ issuer, clients: [{ name: "orders" }] });
    const own = { apiGroup: "cert-manager.io", kind: "Issuer", name: "etcd-issuer-ca-1" };
    expect([...tls.certificates, ...tls.clients].map((each) => each.issuerRef)).toEqual(Array(4).fill(own));
    expect(tls.peer).toEqual({ membersOnly: true });
  });

  test("other sources keep the spec of earlier releases", () => {
    expect(Object.keys(specOf({ issuerRef }).tls).filter((key) => /^(issuer|clients)$/.test(key))).toEqual([]);
    expect(specOf({ issuer: {}, peer: { membersOnly: false } }).tls.peer).toBeUndefined();
  });

  test("the longest name leaves room for the generation in the CA's common name", () => {
    const { commonName } = specOf({ issuer: { generation: 100 } }, { name: "a".repeat(52) }).tls.issuer;
    expect([commonName.length, commonName.slice(-7)]).toEqual([64, " CA 100"]);
  });

  test("a new generation is a new issuer, which the preview shows once", () => {
    const [first, second] = [1, 2].map((generation) => specOf({ issuer: { generation }, clients: [{ name: "a" }] }));
    expect(classify(first, second)).toMatchObject({ kind: "reissue", issuerChanged: true, templateChanged: false });
    expect(changeLines(first, second)).toEqual([
      'tls.issuer.commonName: "etcd-issuer CA" => "etcd-issuer CA 2"',
      "tls.issuer.generation: 1 => 2",
    ]);
  });

  test("a move from an existing issuer is one update, although it closes the peer port too", () => {
    const [from, to] = [specOf({ issuerRef, peer: { membersOnly: false } }), specOf({ issuer: {} })];
    expect(classify(from, to)).toMatchObject({ kind: "reissue", issuerChanged: true, templateChanged: true });
    expect(changeLines(from, to)[0]).toBe("tls: Issuer shared => own Issuer etcd-issuer-ca-1");
  });
});

describe("tls.clients", () => {
  test("a certificate is for clients only, and names its application unless it is to have no common name", () => {
    const { clients } = specOf({ ca: {}, clients: [{ name: "orders" }, { name: "apisix", commonName: "" }] }).tls;
    expect(clients.map(({ commonName, secretName }) => [commonName, secretName])).toEqual([
      ["orders", "etcd-client-orders-own-cert"],
      ["", "etcd-client-apisix-own-cert"],
    ]);
    expect(clients[0].usages.filter((usage) => usage.endsWith("auth"))).toEqual(["client auth"]);
  });

  test("another one changes no member, even with restartPolicy Always", () => {
    const [from, to] = [[], [{ name: "orders" }]].map((clients) =>
      specOf({ issuerRef, clients, restartPolicy: "Always" }),
    );
    expect(classify(from, to)).toMatchObject({ aliases: ["client-orders"], templateChanged: false });
    expect(changeLines(from, to)).toEqual(['tls.clients: + "orders"']);
  });

  test("its Secret must change with the source, because the previous one still writes to it", () => {
    const clients = [{ name: "orders", secretName: "orders" }];
    expect(() => classify(specOf({ issuer: {}, clients }), specOf({ ca: {}, clients }))).toThrow(
      /etcd:tls.clients\[orders\].secretName = "orders": must change together with the source/,
    );
  });
});

const secrets = { server: "a", peer: "a", client: "a" };
const named = { issuerRef, client: { allowedNames: [] } };

test.each([
  [{ issuer: {}, issuerRef }, {}, /^etcd:tls = .*exactly one of/],
  [{ issuer: { duration: "720h" } }, {}, /^etcd:tls.issuer.duration = "720h": .* 2160h/],
  [{ issuer: { duration: "10y" } }, {}, /^etcd:tls.issuer.duration = "10y": must be a Go duration/],
  [{ issuer: { generation: 0 } }, {}, /^etcd:tls.issuer.generation = 0/],
  [{ issuer: { name: "shared" } }, {}, /^etcd:tls.issuer.name: .*etcd:tls.issuerRef/],
  [{ issuer: { commonName: "root" } }, {}, /^etcd:tls.issuer.commonName = "root": must differ/],
  [{ issuer: { privateKey: { size: 2048 } } }, {}, /^etcd:tls.issuer.privateKey.size = 2048/],
  [{ issuer: { issuerRef: { name: "a", kind: "issuer" } } }, {}, /^etcd:tls.issuer.issuerRef.kind/],
  [{ issuer: {}, certificates: [{ alias: "peer", issuerRef }] }, {}, /^etcd:tls.certificates\[0\].issuerRef/],
  [{ issuer: {}, clients: [{ name: "a", secretName: "etcd-issuer-ca-1" }] }, {}, /but the issuer's CA uses it/],
  [{ issuer: {}, clients: [{ name: "a", secretName: "etcd-client-cert" }] }, {}, /but the client certificate uses it/],
  [{ issuer: {}, clients: [{ name: "My App" }] }, {}, /^etcd:tls.clients\[0\].name = "My App"/],
  [{ issuer: {}, clients: [{ name: "a" }, { name: "a", secretName: "b" }] }, {}, /^etcd:tls.clients\[1\].name = "a"/],
  [{ issuer: {}, clients: [{ name: "a", renewBefore: "9000h" }] }, {}, /^etcd:tls.clients\[0\].renewBefore/],
  [{ ca: {}, clients: [{ name: "a", duration: "90m" }] }, {}, /^etcd:tls.clients\[0\].duration = "90m"/],
  [{ secrets, clients: [{ name: "a" }] }, {}, /^etcd:tls.clients: cannot be combined with etcd:tls.secrets/],
  [{ issuer: {}, peer }, { migrate: { statefulSet: "old" } }, /^etcd:tls.peer.membersOnly = true: .*Set it to false/],
  [
    { issuer: {}, peer },
    { extraArgs: { "peer-cert-allowed-cn": "etcd-pods" } },
    /^etcd:extraArgs.peer-cert-allowed-cn/,
  ],
  [
    { issuer: {}, peer, certificates: [{ alias: "client", dnsNames: ["*.etcd-pods.etcd.svc.cluster.local"] }] },
    { namespace: "etcd" },
    /^etcd:tls.certificates\[client\].dnsNames = .*peer port/,
  ],
  [{ issuerRef, client: { allowedNames: ["*.example.org"] } }, {}, /^etcd:tls.client.allowedNames\[0\]/],
  [{ issuerRef, client: { allowedNames: ["a,b"] } }, {}, /^etcd:tls.client.allowedNames\[0\]/],
  [{ issuerRef, client: { allowedNames: [], auth: "none" } }, {}, /^etcd:tls.client.allowedNames = \[\]: cannot/],
  [named, { version: "3.5.14" }, /requires etcd 3.5.15/],
  [{ issuerRef, rotateCertificates: true }, {}, /pulumi config set --path tls.rotate /],
  [{ remove: true }, {}, /^etcd:tls.remove: .*pulumi config rm tls/],
])("%j with %j is refused", (tls, more, message) => {
  expect(() => specOf(tls, more)).toThrow(message);
});

test("a client that has the server's certificate is not kept from the peer port, which is a warning", () => {
  const { warnings } = parseSpec({ tls: { issuer: {}, certificates: [{ alias: "client", sameAs: "server" }] } });
  expect(warnings.map(({ path }) => path)).toEqual(["etcd:tls.peer.membersOnly"]);
});

describe("EtcdIssuer", () => {
  const issuerOf = (args) => parseIssuer("shop", { namespace: "shop", ...args }).spec;

  test("a ClusterIssuer has its CA where cert-manager looks for it", () => {
    expect(parseIssuer("shop", { kind: "ClusterIssuer" }).spec.namespace).toBe("cert-manager");
  });

  test.each([
    ["shop", {}, /^etcd:namespace: is required/],
    ["My Shop", { namespace: "shop" }, /^etcd:name: is required/],
  ])("%s with %j is refused", (component, args, message) => {
    expect(() => parseIssuer(component, args)).toThrow(message);
  });

  test.each([
    [{ commonName: "other" }],
    [{ subject: { organizations: ["Shop"] } }],
    [{ privateKey: { algorithm: "RSA" } }],
    [{ issuerRef }],
  ])("%j needs a new generation", (change) => {
    const problems = (more) => changedCaProblems(issuerOf({}), issuerOf({ ...change, ...more }), "tls.issuer");
    expect(problems({}).map(describeProblem)).toEqual([expect.stringContaining("Set etcd:tls.issuer.generation to 2")]);
    expect(problems({ generation: 2 })).toEqual([]);
  });

  test("another duration needs none", () => {
    expect(changedCaProblems(issuerOf({}), issuerOf({ duration: "43800h" }), "")).toEqual([]);
  });
});
