import { type LeafSpec, ownCertificates, parseHosts, parseSpec } from "../../../../config";
import { snapshotScript } from "../../../../manifests/hosts/backup";
import { expectProblem, problemsOf } from "../problems-of";

const tls = { issuerRef: { name: "vault" }, qualifiedNamesOnly: true };
const leaves = (config: object): LeafSpec[] =>
  ownCertificates(parseSpec({ namespace: "data", tls, ...config }).spec.tls);

test("only the names that the config adds are outside of the namespace's domain", () => {
  const certificates = [{ alias: "server", dnsNames: ["etcd.example.org"] }, { alias: "metrics-exporter" }];
  const all = leaves({ clusterDomain: "corp", tls: { ...tls, certificates, clients: [{ name: "orders" }] } });
  const names = all.flatMap(({ commonName, dnsNames, ipAddresses }) => [commonName, ...dnsNames, ...ipAddresses]);
  expect(names.filter((name) => !/^[\w.-]+\.data\.svc\.corp$/.test(name))).toEqual(["etcd.example.org"]);
});

test("members keep their names while the cluster shrinks", () => {
  expect(leaves({ replicas: 1 })).toEqual(leaves({ replicas: 7 }));
});

test("a common name of more than 64 bytes is left out, or refused if an application needs it", () => {
  const namespace = "n".repeat(41);
  expect(leaves({ namespace }).map(({ commonName }) => commonName.length)).toEqual([64, 0, 64]);
  const problems = problemsOf({ namespace, tls: { ...tls, clients: [{ name: "orders" }, { name: "etcd" }] } });
  expectProblem(problems, "etcd:tls.clients[0].commonName", /at most 64 bytes/);
  expectProblem(problems, "etcd:tls.clients[1].commonName", /name of the server/);
});

test("on hosts, neither certificates nor snapshots need the loopback address", () => {
  const hosts = [{ name: "a.example.org", address: "10.0.0.1" }];
  const { spec } = parseHosts({ hosts, tls: { qualifiedNamesOnly: true }, backup: { schedule: "0 * * * *" } }, [
    "server",
  ]);
  expect(spec.tls!.certificates[0]).toMatchObject({ dnsNames: ["a.example.org"], ipAddresses: ["10.0.0.1"] });
  expect(snapshotScript(spec, spec.backup!, 0)).toContain("ETCDCTL_ENDPOINTS=https://10.0.0.1:2379");
});
