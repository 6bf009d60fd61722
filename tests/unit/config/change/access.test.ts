import { accessAfter, classify, parseSpec } from "../../../../config";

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
  expect(accessAfter(plain, specOf(tls)).notes.slice(0, 2)).toEqual([
    `afterwards, port 2379 admits ${clients}`,
    `afterwards, port 2380 admits ${peers}`,
  ]);
});

test("a new cluster that admits only its own certificates by default says that it has no HTTP gateway", () => {
  const { notes, warnings } = accessAfter(undefined, specOf(shared));
  expect(notes.at(-1)).toMatch(/signs for others.*HTTP gateway.*set etcd:tls.client.allowedNames/);
  expect(warnings).toEqual([]);
  expect(accessAfter(specOf({ ...shared, client: { allowedNames: [] } }), specOf(shared)).notes).toEqual([]);
});

test("the plan for authentication mentions the HTTP gateway, unless there is a certificate without a common name", () => {
  const access = (tls) => accessAfter(specOf(tls), specOf(tls, { auth }));
  expect(access({ issuer: {} })).toEqual({
    notes: [expect.stringMatching(/HTTP gateway.*commonName: ""/)],
    warnings: [],
  });
  expect(access({ issuer: {}, clients: [{ name: "apisix", commonName: "" }] }).notes).toEqual([]);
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

test("a move to another source names the applications' new Secrets, and asks to move them during a pause", () => {
  const clients = [{ name: "orders" }];
  const access = (tls) => accessAfter(specOf({ issuer: {}, clients }), specOf({ ...tls, clients }));
  expect(access({ ca: {} }).notes.at(-1)).toContain(
    "etcd-client-orders-own-cert replaces Secret etcd-client-orders-cert",
  );
  expect(access({ ca: {} }).warnings).toEqual([]);
  expect(access({ ca: {}, pauseCAChange: true }).warnings).toEqual([expect.stringContaining("move the pods")]);
});

test("with users, a change that would open the peer port is refused until the config says what it wants", () => {
  const next = { ca: {}, certificates: [{ alias: "client", sameAs: "server" }] };
  const change = (tls, more) => () => classify(specOf({ issuer: {} }, more), specOf(tls, more));
  const users = { auth: { secretName: "root" } };
  expect(change(next, users)).toThrow("etcd:tls.peer.membersOnly: would be turned off");
  expect(change({ ...next, ...open }, users)).not.toThrow();
  expect(change({ ca: {} }, users)).not.toThrow();
  expect(change(next)).not.toThrow();
});

test("allowed names together with metrics over TLS get a warning, once", () => {
  const tls = { issuer: {}, client: { allowedNames: [] }, certificates: [{ alias: "metrics-exporter" }] };
  const both = specOf(tls, { monitoring: { tls: true } });
  expect(accessAfter(specOf(tls), both).warnings).toEqual([expect.stringContaining("refuses the metrics exporter")]);
  expect(accessAfter(both, both).warnings).toEqual([]);
});

test("names are not narrowed while the client certificate moves to another Secret, but before or after that", () => {
  const [own, listed] = [{ ca: {} }, { client: { allowedNames: [] } }];
  const change = (from, to) => () => classify(specOf(from), specOf(to));
  expect(change(own, { issuer: {}, ...listed })).toThrow("etcd:tls.client.allowedNames = []: cannot admit fewer");
  expect(change({ ...own, ...listed }, { issuer: {}, ...listed })).not.toThrow();
  expect(change(own, { issuer: {}, client: any })).not.toThrow();
  expect(change({ issuer: {} }, { ...shared, ...listed })).not.toThrow();
});
