import { parseSpec } from "../../../../config";

const auth = (name) => ({ secretName: "root", enabled: true, users: [{ name, permissions: [{ prefix: "/" }] }] });
const server = (commonName) => ({ certificates: [{ alias: "server", commonName }] });
const parse =
  (tls, more = {}) =>
  () =>
    parseSpec({ tls: { issuer: {}, ...tls }, auth: auth("etcd"), ...more });

test.each([
  [{}, "etcd"],
  [server("root"), "root"],
  [{ qualifiedNamesOnly: true }, "etcd.etcd.svc.cluster.local"],
])("with %j, the server certificate names a user", (tls, name) => {
  expect(parse(tls)).toThrow(`etcd:tls.certificates[server].commonName = "${name}": `);
});

test.each([
  [server("etcd-server"), {}],
  [{}, { auth: auth("orders") }],
  [{}, { auth: { ...auth("etcd"), enabled: false } }],
  [{}, { extraArgs: { "enable-grpc-gateway": "false" } }],
  [{ client: { allowedNames: [] } }, {}],
  [{}, { version: "3.7.6" }],
])("with %j and %j, the gateway acts as nobody", (tls, more) => {
  expect(parse(tls, more)).not.toThrow();
});
