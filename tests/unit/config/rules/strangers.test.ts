import { parseHosts, parseSpec, SUPPLIED_CA, same, sharedCaOf, strangerProblems } from "../../../../config";

const issuerRef = { kind: "ClusterIssuer", name: "company" };
const secrets = { server: "s", peer: "p", client: "c" };
const any = { allowedNames: "any" };
const specOf = (tls, more = {}) => parseSpec({ tls, ...more }).spec;
const asked = (spec, before?) => strangerProblems(spec, sharedCaOf(spec.tls), before).map(({ path }) => path);
const [CLIENT, PEER] = ["etcd:tls.client.allowedNames", "etcd:tls.peer.membersOnly"];
const OPEN = { names: undefined };

test.each([
  { issuerRef },
  { issuerRef, qualifiedNamesOnly: true },
  { issuerRef: { apiGroup: "awspca.cert-manager.io", kind: "AWSPCAIssuer", name: "company" } },
  { issuer: { issuerRef: { name: "parent" } } },
])("with %j, a new cluster admits only its own certificates, and an open one must choose", (tls) => {
  const spec = specOf(tls);
  expect(same(spec, specOf({ ...tls, client: { allowedNames: [] }, peer: { membersOnly: true } }))).toBe(true);
  expect([asked(spec), asked(spec, { names: spec.tls.client.allowedNames })]).toEqual([[], []]);
  expect([asked(spec, OPEN), asked(spec, { names: ["web.example.org"] })]).toEqual([[CLIENT], [CLIENT]]);
});

test.each([
  [{ secrets }, {}, "each supplied client certificate"],
  [{ issuerRef }, { settings: { httpPort: 2382 } }, "has HTTP clients"],
  [{ issuerRef, clients: [{ name: "patroni", commonName: "" }] }, {}, "has HTTP clients"],
  [{ issuerRef }, { extraArgs: { "enable-grpc-gateway": "true" } }, "has HTTP clients"],
  [{ issuerRef, certificates: [{ alias: "metrics-exporter" }] }, { monitoring: { tls: true } }, "monitoring.tls"],
  [{ issuerRef }, { version: "3.5.14" }, "needs etcd 3.5.15"],
  [{ issuerRef }, { migrate: { statefulSet: "old" } }, "each other client"],
  [{ issuerRef, trustedCAs: [{ secret: { name: "partner" } }] }, {}, "each other client"],
  [{ issuerRef: { name: "own" }, certificates: [{ alias: "client", issuerRef }] }, {}, "each other client"],
  [{ issuerRef, certificates: [{ alias: "client", sameAs: "server" }] }, {}, "`peer: { membersOnly: true }`"],
])("with %j and %j, a new cluster must choose", (tls, more, hint) => {
  const spec = specOf(tls, more);
  const [{ path, fix }] = strangerProblems(spec, sharedCaOf(spec.tls));
  expect([path, spec.tls.client.allowedNames]).toEqual([CLIENT, undefined]);
  for (const line of [hint, "`client: { allowedNames: [] }`", '`client: { allowedNames: "any" }`'])
    expect(fix).toContain(line);
  const open = specOf({ ...tls, client: any }, more);
  expect([same(open, spec), asked(open), asked(open, OPEN)]).toEqual([true, [], []]);
});

test.each([
  [{ ca: {} }, {}],
  [{ issuer: {} }, {}],
  [{ issuerRef: { name: "own" } }, {}],
  [{ ca: {}, trustedCAs: [{ secret: { name: "partner" } }] }, {}],
  [{ issuerRef, client: { auth: "none" } }, {}],
  [{ secrets, peer: { membersOnly: true } }, { extraArgs: { "client-cert-allowed-hostname": "web.example.org" } }],
])("%j with %j needs no further key", (tls, more) => {
  const spec = specOf(tls, more);
  expect([spec.tls.client.allowedNames, asked(spec), asked(spec, OPEN)]).toEqual([undefined, [], []]);
});

test("a list for clients does not leave the peer port open unasked", () => {
  const client = { allowedNames: ["web.example.org"] };
  expect(asked(specOf({ secrets, client }))).toEqual([PEER]);
  for (const membersOnly of [true, false])
    expect(asked(specOf({ secrets, client, peer: { membersOnly } }))).toEqual([]);
  const { spec } = parseHosts({ hosts: [{ name: "a", address: "10.0.0.1" }], tls: { client } }, ["server"]);
  expect(strangerProblems(spec, SUPPLIED_CA).map(({ path }) => path)).toEqual([PEER]);
});

test("the list does not end unasked while members still trust the shared CA", () => {
  const before = { names: ["web.example.org"], sharedCa: "ClusterIssuer company" };
  expect(strangerProblems(specOf({ issuer: {} }), undefined, before)).toEqual([
    expect.objectContaining({ fix: expect.stringContaining('allowedNames: ["web.example.org"]') }),
  ]);
});

test.each([
  ["all", /allowedNames = "all": must be a list of names, or `any`/],
  [["any"], /allowedNames\[0\] = "any": .*without a list/],
])("allowedNames: %j is refused", (allowedNames, message) => {
  expect(() => specOf({ issuerRef, client: { allowedNames } })).toThrow(message);
});
