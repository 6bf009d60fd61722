import { memberHost } from "../../../../config";
import { Cluster } from "../../../../engine/cluster/cluster";
import { checkGivenSecrets, copyGiven, readGiven, wantedCopy } from "../../../../engine/sources/given-secrets";
import { previewTrust } from "../../../../engine/update";
import { givenSpec, giveSecret, OWNER, Scenario, tlsSpec } from "../../../simulation/world";
import { authority } from "../../../simulation/world/leaves";
import { Authority, type IssueOptions } from "../../../simulation/world/pki";

const spec = givenSpec();
const { server, peer, client } = spec.tls!.secrets as Record<"server" | "peer" | "client", string>;
const ca = authority("given");
const members = [0, 1, 2].map((ordinal) => memberHost(spec, ordinal));
const service = "db.data.svc.cluster.local";
const SERVER_AUTH = "serverAuth";
const CLIENT_AUTH = "clientAuth";

/** All three Secrets exist and are right. */
function world(): Scenario {
  const scenario = new Scenario(spec);
  for (const name of [server, peer, client]) giveSecret(scenario.world, name, { ca: "given" });
  return scenario;
}

function leaf(options: IssueOptions = {}, from = ca) {
  const names = { dnsNames: [...members, service] };
  return { ...from.issue("db", { names, ...options }), ca: from.certificate };
}

async function problems(change: (scenario: Scenario) => void) {
  const scenario = world();
  change(scenario);
  return scenario.faults.run((ports) => checkGivenSecrets(new Cluster(ports, spec)));
}

const holds = (name: string, material: { certificate: string; key: string; ca: string }) => (scenario: Scenario) =>
  scenario.world.certManager.giveSecret(name, material);

test("right Secrets have no problems", async () => {
  expect(await problems(() => {})).toEqual([]);
});

test.each<[string, string, () => (scenario: Scenario) => void, RegExp]>([
  [
    "does not exist",
    "server",
    () => (scenario) => scenario.world.certManager.secrets.delete(server),
    /^Secret data\/given-given-server does not exist, or has no tls\.crt and tls\.key\. Create it with tls\.crt, tls\.key/,
  ],
  ["has no certificate", "server", () => holds(server, { ...leaf(), certificate: "?" }), /has no certificate in tls/],
  [
    "has the key of another certificate",
    "peer",
    () => holds(peer, { ...leaf(), key: leaf().key }),
    /holds a key that does not belong to its certificate\. Supply the certificate with its matching key/,
  ],
  [
    "has an expired certificate",
    "client",
    () => holds(client, leaf({ notAfter: new Date("2021-01-01") })),
    /contains a certificate that expired on Jan {2}1 00:00:00 2021 GMT\. Renew it first/,
  ],
  [
    "has a certificate that is not valid yet",
    "client",
    () => holds(client, leaf({ notBefore: new Date("2098-01-01") })),
    /is not valid before Jan {2}1 00:00:00 2098 GMT\. Wait until then/,
  ],
  [
    "does not name a member",
    "server",
    () => holds(server, leaf({ names: { dnsNames: [...members.slice(1), service] } })),
    /does not name db-0\.db-pods\.data\.svc\.cluster\.local\. Issue it with these names/,
  ],
  [
    "does not name the Service for clients",
    "server",
    () => holds(server, leaf({ names: { dnsNames: members } })),
    /does not name db\.data\.svc\.cluster\.local\./,
  ],
  [
    "is only for server auth, but peers need both usages",
    "peer",
    () => holds(peer, leaf({ usages: [SERVER_AUTH] })),
    /lacks the extended key usage client auth\. Issue it with both/,
  ],
  [
    "is only for server auth, but belongs to a client",
    "client",
    () => holds(client, leaf({ usages: [SERVER_AUTH] })),
    /lacks the extended key usage client auth/,
  ],
  [
    "has an empty ca.crt",
    "peer",
    () => holds(peer, { ...leaf(), ca: "" }),
    /does not chain to a trusted CA: CN=db .* is signed by CN=given.*Write the CA that signed it/,
  ],
  [
    "has no ca.crt",
    "peer",
    () => (scenario) => {
      const { ca: _, ...secret } = scenario.world.certManager.secrets.get(peer)!;
      scenario.world.certManager.secrets.set(peer, secret as never);
    },
    /does not chain to a trusted CA/,
  ],
  [
    "has another CA in ca.crt",
    "peer",
    () => holds(peer, { ...leaf(), ca: authority("another").certificate }),
    /does not chain to a trusted CA.*etcd:tls\.trustedCAs/,
  ],
  [
    "has an expired CA",
    "server",
    () => holds(server, leaf({}, Authority.root("old", { notAfter: new Date("2021-01-01") }))),
    /has an invalid chain: CN=old \(serial 01, SHA-256 \S+\) expired on Jan {2}1 00:00:00 2021 GMT\. Reissue that certificate/,
  ],
  [
    "has a CA without CA:TRUE",
    "peer",
    () => holds(peer, leaf({}, Authority.root("none", { unconstrained: true }))),
    /has an invalid chain: CN=none .* is not a CA \(BasicConstraints CA:TRUE is missing\)/,
  ],
  [
    "has an intermediate that is only for server auth, but peers need both usages",
    "peer",
    () => {
      const middle = ca.intermediate("middle", { usages: [SERVER_AUTH] });
      const { certificate, ...rest } = leaf({}, middle);
      return holds(peer, { ...rest, certificate: certificate + middle.certificate, ca: ca.certificate });
    },
    /has an invalid chain: CN=middle .* is not valid for client auth/,
  ],
])(
  "the problem of a Secret that %s has its config path, its name, the rule and the fix",
  async (_, alias, change, text) => {
    const found = await problems(change());
    expect(found).toHaveLength(1);
    expect(found[0]).toMatchObject({ path: `etcd:tls.secrets.${alias}`, value: `given-given-${alias}` });
    expect(`${found[0]?.rule}. ${found[0]?.fix}`).toMatch(text);
  },
);

test("a wildcard is not enough for peers, because they would depend on reverse DNS", async () => {
  const [problem] = await problems(holds(peer, leaf({ names: { dnsNames: ["*.db-pods.data.svc.cluster.local"] } })));
  expect(problem).toMatchObject({
    path: "etcd:tls.secrets.peer",
    rule: expect.stringContaining("db-2.db-pods.data.svc.cluster.local. Its wildcard is not enough"),
  });
});

test.each<[string, string, IssueOptions]>([
  [
    "a wildcard covers the members for clients",
    server,
    { names: { dnsNames: ["db.data.svc.cluster.local", "*.db-pods.data.svc.cluster.local"] } },
  ],
  ["a client needs no names", client, { names: {} }],
  ["a client needs no server auth", client, { usages: [CLIENT_AUTH] }],
  ["both usages", server, { usages: [SERVER_AUTH, CLIENT_AUTH] }],
])("accepted: %s", async (_, name, options) => {
  expect(await problems(holds(name, leaf(options)))).toEqual([]);
});

test("a key that does not fit the chosen cipher suites of TLS 1.2 is refused", async () => {
  const suites = { cipherSuites: ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"], secrets: { ...spec.tls!.secrets } };
  const bound = tlsSpec(3, { tls: suites, extraArgs: { "tls-max-version": "TLS1.2" } });
  const found = await world().faults.run((ports) => checkGivenSecrets(new Cluster(ports, bound)));
  expect(found.map(({ path }) => path)).toEqual(["etcd:tls.secrets.server", "etcd:tls.secrets.peer"]);
  expect(found[0]?.rule).toMatch(/contains a certificate that has a key of ECDSA, .* fit only RSA keys/);
  const free = tlsSpec(3, { tls: suites });
  expect(await world().faults.run((ports) => checkGivenSecrets(new Cluster(ports, free)))).toEqual([]);
});

test("the CA may also be at the end of the chain", async () => {
  const { certificate, key } = leaf();
  expect(await problems(holds(peer, { certificate: certificate + ca.certificate, key, ca: "" }))).toEqual([]);
});

test("the preview of the trust bundle, which runs first, is refused with all problems", async () => {
  const scenario = new Scenario(spec);
  const preview = scenario.faults.run((ports) => previewTrust(ports, { spec, owner: OWNER }));
  await expect(preview).rejects.toThrow(/tls\.secrets\.server.*tls\.secrets\.peer.*tls\.secrets\.client/s);
});

test("a Secret that the stack itself created is refused", async () => {
  const labels = { "app.kubernetes.io/managed-by": "pulumi-etcd", "app.kubernetes.io/name": "etcd" };
  const made = (instance: string) => (scenario: Scenario) => {
    const secret = scenario.world.certManager.secrets.get(server)!;
    const metadata = { ...secret.object.metadata, labels: { ...labels, "app.kubernetes.io/instance": instance } };
    scenario.world.certManager.secrets.set(server, { ...secret, object: { ...secret.object, metadata } });
  };
  expect(await problems(made("db"))).toEqual([
    expect.objectContaining({
      path: "etcd:tls.secrets.server",
      rule: expect.stringContaining("was created by this stack itself"),
    }),
  ]);
  expect(await problems(made("another"))).toEqual([]);
});

describe("copies", () => {
  test("have the leaf, its key and its CA, even if the CA was in the chain", async () => {
    const scenario = world();
    const { certificate, key } = leaf();
    holds(peer, { certificate: certificate + ca.certificate, key, ca: "" })(scenario);
    const copy = await scenario.faults.run((ports) => wantedCopy(new Cluster(ports, spec), "peer"));
    expect(copy).toMatchObject({ secretName: "db-peer-copied-cert", madeFor: "db-peer-cert", material: { key } });
    expect(copy.material.ca?.trim()).toBe(ca.certificate.trim());
  });

  test("of a missing Secret fail with the config path", async () => {
    const scenario = new Scenario(spec);
    const copy = scenario.faults.run((ports) => wantedCopy(new Cluster(ports, spec), "peer"));
    await expect(copy).rejects.toThrow("etcd:tls.secrets.peer: Secret data/given-given-peer does not exist");
  });

  test("of an unknown alias fail", async () => {
    const copy = world().faults.run((ports) => wantedCopy(new Cluster(ports, spec), "metrics-exporter"));
    await expect(copy).rejects.toThrow("db: there is no metrics-exporter certificate to copy");
  });

  test("are not written if the trust bundle is missing", async () => {
    const scenario = await Scenario.settled(spec);
    scenario.world.configMaps.delete("db-trust-bundle");
    const copy = scenario.faults.run((ports) => copyGiven(new Cluster(ports, spec), "peer"));
    await expect(copy).rejects.toThrow(/was not copied: .* does not chain to a trusted CA/);
  });

  test("are not written with a leaf whose CA the members do not trust yet", async () => {
    const scenario = await Scenario.settled(spec);
    const before = scenario.world.certManager.secrets.get("db-peer-copied-cert");
    giveSecret(scenario.world, peer, { ca: "given-next" });
    const copy = scenario.faults.run((ports) => copyGiven(new Cluster(ports, spec), "peer"));
    await expect(copy).rejects.toThrow(/given-given-peer was not copied: .* does not chain to a trusted CA/);
    expect(scenario.world.certManager.secrets.get("db-peer-copied-cert")).toBe(before);
    scenario.verify();
  });

  test("are not written with a leaf that members would refuse although they trust its CA", async () => {
    const scenario = await Scenario.settled(spec);
    const before = scenario.world.certManager.secrets.get("db-peer-copied-cert");
    const none = ca.intermediate("none", { intermediate: false });
    const { certificate, key } = leaf({}, none);
    holds(peer, { certificate: certificate + none.certificate, key, ca: ca.certificate })(scenario);
    const copy = scenario.faults.run((ports) => copyGiven(new Cluster(ports, spec), "peer"));
    await expect(copy).rejects.toThrow(/was not copied: the certificate has an invalid chain: CN=none .* is not a CA/);
    expect(scenario.world.certManager.secrets.get("db-peer-copied-cert")).toBe(before);
  });
});

test("a Secret that is deleted after the check is named when it is to be copied", async () => {
  const scenario = world();
  scenario.world.certManager.secrets.delete(peer);
  await expect(scenario.faults.run((ports) => readGiven(new Cluster(ports, spec), "peer"))).rejects.toThrow(
    `etcd:tls.secrets.peer: Secret data/${peer} does not exist`,
  );
});

test("a client certificate without an allowed name is refused", async () => {
  const strict = tlsSpec(3, { tls: { secrets: spec.tls.secrets, client: { allowedNames: ["app.example.com"] } } });
  const scenario = world();
  holds(client, leaf({ names: { dnsNames: ["other.example.com"] } }))(scenario);
  const found = await scenario.faults.run((ports) => checkGivenSecrets(new Cluster(ports, strict)));
  expect(found.find(({ path }) => path.endsWith("client")).rule).toContain("none of the names in etcd:tls.client");
});
