import { certificateOf, parseHosts, parseSpec } from "../../../../config";

const SECRETS = { server: "a", peer: "b", client: "c" };
const onKubernetes = (tls) => parseSpec({ name: "db", namespace: "data", tls }).spec;
const onHosts = (tls, supplied) => parseHosts({ hosts: [{ name: "a", address: "10.0.0.1" }], tls }, supplied).spec;
const entry = (alias, more) => ({ certificates: [{ alias, generation: 2, ...more }] });

test("writing down the default changes nothing", () => {
  const client = (more) => onKubernetes({ issuer: {}, clients: [{ name: "orders", ...more }] });
  expect(client({ generation: 1 })).toEqual(client());
});

test("root has a generation with every source", () => {
  const specs = [
    ...[{ issuer: {} }, { ca: {} }, { secrets: SECRETS }].map((source) =>
      onKubernetes({ ...source, ...entry("client") }),
    ),
    onHosts({ ca: {}, ...entry("client") }),
    onHosts(entry("client"), ["server", "client"]),
  ];
  expect(specs.map(({ tls }) => certificateOf(tls, "client").generation)).toEqual([2, 2, 2, 2, 2]);
});

test.each([
  [() => onKubernetes({ issuer: {}, ...entry("server") }), /certificates\[0\]\.generation = 2.*rotate the CA/s],
  [() => onHosts({ ca: {}, ...entry("peer") }), /certificates\[0\]\.generation = 2.*rotate the CA/s],
  [() => onKubernetes({ issuer: {}, ...entry("client", { sameAs: "server" }) }), /generation.*sameAs/s],
  [() => onKubernetes({ secrets: SECRETS, ...entry("metrics-exporter") }), /separate metrics-exporter certificate/],
  [() => onHosts(entry("client"), ["server"]), /separate client certificate/],
  [() => onKubernetes({ secrets: SECRETS, ...entry("client", { duration: "5h" }) }), /issued elsewhere/],
  [() => onKubernetes({ ca: {}, clients: [{ name: "a", generation: 0 }] }), /clients\[0\]\.generation = 0.*1 or more/s],
])("a generation that could revoke nothing is refused: %#", (parse, message) => {
  expect(parse).toThrow(message);
});
