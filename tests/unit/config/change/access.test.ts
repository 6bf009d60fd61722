import { accessAfter, parseSpec } from "../../../../config";

const specOf = (tls, more = {}) => parseSpec({ tls, ...more }).spec;
const plain = specOf(undefined);
const shared = { issuerRef: { kind: "ClusterIssuer", name: "company" } };
const peer = { membersOnly: true };
const any = { allowedNames: "any" };
const auth = { secretName: "root", enabled: true };

const open = { peer: { membersOnly: false } };

test.each([
  [{ issuer: {} }, "every certificate of Issuer etcd-issuer-ca-1", "only members"],
  [
    { ...shared, ...open, client: any },
    "every certificate of ClusterIssuer company",
    "every certificate of ClusterIssuer company",
  ],
  [shared, "the cluster's own certificates", "only members"],
  [{ issuer: shared, client: any }, "every certificate of the root of ClusterIssuer company", "only members"],
  [{ ca: {}, peer, client: { auth: "none" } }, "anyone", "only members"],
  [
    { ...shared, peer, client: { allowedNames: ["a.example"] } },
    "the cluster's own certificates and those for a.example",
    "only members",
  ],
  [
    { ca: {}, ...open, trustedCAs: [{ secret: { name: "a" } }] },
    "every certificate of own CA etcd CA or tls.trustedCAs",
    "every certificate of own CA etcd CA or tls.trustedCAs",
  ],
])("adding %j says who can connect", (tls, clients, peers) => {
  expect(accessAfter(plain, specOf(tls)).notes).toEqual([
    `afterwards, port 2379 admits ${clients}`,
    `afterwards, port 2380 admits ${peers}`,
  ]);
});

test("a new cluster that admits only its own certificates by default says that it has no HTTP gateway", () => {
  expect(accessAfter(undefined, specOf(shared)).warnings).toEqual([
    expect.stringMatching(/signs for others.*HTTP gateway.*set etcd:tls.client.allowedNames/),
  ]);
  expect(accessAfter(specOf({ ...shared, client: { allowedNames: [] } }), specOf(shared)).warnings).toEqual([]);
});

test("authentication warns of the HTTP gateway, unless there is a certificate without a common name", () => {
  const warnings = (tls) => accessAfter(specOf(tls), specOf(tls, { auth })).warnings;
  expect(warnings({ issuer: {} })).toEqual([expect.stringMatching(/HTTP gateway.*commonName: ""/)]);
  expect(warnings({ issuer: {}, clients: [{ name: "apisix", commonName: "" }] })).toEqual([]);
});

test("an application without its user is named once", () => {
  const users = { auth: { ...auth, users: [{ name: "orders", permissions: [{ prefix: "/" }] }] } };
  const [before, after] = [["orders"], ["orders", "biling"]].map((names) =>
    specOf({ issuer: {}, clients: names.map((name) => ({ name })) }, users),
  );
  expect(accessAfter(before, after).warnings).toEqual([expect.stringMatching(/^etcd:tls.clients\[biling\]: /)]);
  expect(accessAfter(after, after).warnings).toEqual([]);
});

test("other updates of an open cluster stay quiet", () => {
  const next = specOf({ ...shared, rotate: "1" }, { auth });
  expect(accessAfter(specOf(shared, { auth }), next)).toEqual({ notes: [], warnings: [] });
});

test("a move from tls.issuer warns of applications' renamed Secrets, and of the peer port's limit", () => {
  const clients = [{ name: "orders" }];
  const warnings = (tls) => accessAfter(specOf({ issuer: {}, clients }), specOf({ ...tls, clients })).warnings;
  expect(warnings({ ca: {}, certificates: [{ alias: "client", sameAs: "server" }] })).toEqual([
    expect.stringContaining("deletes Secret etcd-client-orders-cert, and pods must mount etcd-client-orders-own-cert"),
    expect.stringContaining("set etcd:tls.peer.membersOnly to true"),
  ]);
  expect(warnings({ issuerRef: { name: "a" }, peer })).toEqual([]);
  expect(warnings({ issuer: {}, peer: { membersOnly: false } })).toEqual([]);
});

test("allowed names together with metrics over TLS get a warning, once", () => {
  const tls = { issuer: {}, client: { allowedNames: [] }, certificates: [{ alias: "metrics-exporter" }] };
  const both = specOf(tls, { monitoring: { tls: true } });
  expect(accessAfter(specOf(tls), both).warnings).toEqual([expect.stringContaining("refuses the metrics exporter")]);
  expect(accessAfter(both, both).warnings).toEqual([]);
});
