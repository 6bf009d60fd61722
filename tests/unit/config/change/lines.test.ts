import { changeLines, parseSpec } from "../../../../config";

const TLS = { issuerRef: { name: "ca-a" } };
const lines = (before: object, after: object) =>
  changeLines(parseSpec(before as never).spec, parseSpec(after as never).spec);

test("adding and removing TLS is one line", () => {
  const summary = "Issuer ca-a; certificates: server, peer, client; clients need a certificate";
  expect(lines({}, { tls: TLS })).toEqual([`tls: absent => ${summary}`]);
  expect(lines({ tls: TLS }, {})).toEqual([`tls: ${summary} => absent`]);
});

test("another issuer is one line, although it changes every certificate", () => {
  expect(lines({ tls: TLS }, { tls: { issuerRef: { name: "ca-b" } } })).toEqual([
    'tls.issuerRef.name: "ca-a" => "ca-b"',
  ]);
});

test("another source of certificates is one line", () => {
  expect(lines({ tls: { ca: {} } }, { tls: TLS })).toEqual(["tls: own CA etcd CA => Issuer ca-a"]);
});

test("in a list, only added and removed items are shown", () => {
  const server = (dnsNames: string[]) => ({ tls: { ...TLS, certificates: [{ alias: "server", dnsNames }] } });
  expect(lines(server(["a.example.org"]), server(["b.example.org"]))).toEqual([
    'tls.certificates[server].dnsNames: + "b.example.org", - "a.example.org"',
  ]);
});

test("any other field has its own line with the old and the new value", () => {
  expect(
    lines({ extraArgs: { "snapshot-count": 1 } }, { extraArgs: { "snapshot-count": 2 }, image: "x/etcd:v3.7.3" }),
  ).toEqual(expect.arrayContaining(['extraArgs.snapshot-count: "1" => "2"']));
  expect(lines({ settings: { quota: "4Gi" } }, { settings: { quota: "8Gi" } })).toEqual([
    'settings.quota: "4Gi" => "8Gi"',
  ]);
  expect(lines({ storage: { labels: { team: "web" } } }, { storage: { labels: { team: "db" } } })).toEqual([
    'storage.labels.team: "web" => "db"',
  ]);
  expect(lines({}, {})).toEqual([]);
});

test("the own CA and given Secrets are shown by name", () => {
  const secrets = { server: "s", peer: "p", client: "c" };
  expect(lines({}, { tls: { ca: {} } })[0]).toContain("own CA etcd CA");
  expect(lines({}, { tls: { secrets } })[0]).toContain("Secrets s, p, c");
});

test("the number and the length of lines are limited", () => {
  const extraEnv = Array.from({ length: 20 }, (_, index) => ({ name: `V${index}`, value: "x".repeat(200) }));
  const found = lines({}, { extraEnv });
  expect(found).toHaveLength(13);
  expect(found.at(-1)).toMatch(/^and \d+ more fields/);
  expect(Math.max(...found.map((line) => line.length))).toBeLessThan(120);
});
