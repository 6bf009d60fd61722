import { ConfigError, parseHosts } from "../../../../config";
import { CA_A } from "../../manifests/pem";

const hosts = [
  { name: "controller-0", address: "10.240.0.10" },
  { name: "controller-1", address: "10.240.0.11" },
];

function refused(tls: unknown, handedIn: ("server" | "peer")[] = []): string[] {
  try {
    parseHosts({ hosts, tls }, handedIn);
  } catch (error) {
    if (error instanceof ConfigError) return error.problems.map(({ path, rule }) => `${path} ${rule}`);
    throw error;
  }
  return [];
}

test("the own CA issues certificates with the names of every host and the user's additional names", () => {
  const certificates = [{ alias: "server", commonName: "kubernetes", dnsNames: ["kubernetes.default"] }];
  const { own, spec } = parseHosts({ hosts, tls: { ca: {}, certificates } });
  const [server, peer, client] = own!.certificates;
  expect(server?.commonName).toBe("kubernetes");
  expect(server?.dnsNames).toEqual(["controller-0", "controller-1", "localhost", "kubernetes.default"]);
  expect(peer?.ipAddresses).toEqual(["10.240.0.10", "10.240.0.11", "127.0.0.1", "::1"]);
  expect([client?.commonName, client?.dnsNames, client?.ipAddresses]).toEqual(["root", [], []]);
  expect(spec.tls?.certificates.map(({ secretName }) => secretName)).toEqual(["server", "peer", "client"]);
  // On hosts, the engine gets finished certificates and does not need to know their source.
  expect(spec.tls?.ca).toBeUndefined();
});

test("if client and server share a certificate, they share its folder on the hosts", () => {
  const certificates = [{ alias: "client", sameAs: "server" }];
  const { own, spec } = parseHosts({ hosts, tls: { ca: {}, certificates } });
  expect(own?.certificates.find(({ alias }) => alias === "client")).toMatchObject({ sameAs: "server" });
  expect(spec.tls?.certificates.map(({ secretName }) => secretName)).toEqual(["server", "peer", "server"]);
});

test.each<[string, unknown, ("server" | "peer")[], string]>([
  [
    "both sources",
    { ca: {} },
    ["server"],
    "etcd:tls.ca cannot be combined with certificates that the program provides",
  ],
  [
    "settings of certificates that the program provides",
    { certificates: [{ alias: "server" }] },
    ["server"],
    "etcd:tls.certificates requires etcd:tls.ca",
  ],
  [
    "rotation of certificates that the program provides",
    { rotate: "1" },
    ["server"],
    "etcd:tls.rotate requires etcd:tls.ca",
  ],
  [
    "additional CAs with certificates that the program provides",
    { trustedCAs: [{ pem: CA_A }] },
    ["server"],
    "etcd:tls.trustedCAs requires etcd:tls.ca",
  ],
  ["a CA in a ConfigMap", { ca: {}, trustedCAs: [{ configMap: { name: "ca" } }] }, [], "etcd:tls.trustedCAs[0]"],
  ["a CA lifetime with half an hour", { ca: { duration: "90m" } }, [], "etcd:tls.ca.duration must be in whole hours"],
])("refused: %s", (_, tls, handedIn, problem) => {
  expect(refused(tls, handedIn)).toContainEqual(expect.stringContaining(problem));
});
