import { planRestarts } from "../../../commands/synth/walk";
import { accessAfter, changeLines, classify, parseHosts, parsePreviousSpec, parseSpec } from "../../../config";
import { asYaml, settledObjects } from "../../../construct/objects";
import { summarizePlan, summaryLines } from "../../../engine";
import { problemsOf } from "./problems-of";

const specOf = (config) => parseSpec({ defaults: 2, ...config }).spec;
const issuerRef = { name: "company" };
const hosts = [1, 2, 3].map((n) => ({ name: `etcd-${n}`, address: `10.0.0.${n}` }));
const onHosts = (config, provided?) => parseHosts({ defaults: 2, hosts, ...config }, provided);
const secrets = { server: "server", peer: "peer", client: "client" };
const application = { issuerRef, clients: [{ name: "orders" }] };

const ZONES = [
  {
    topologyKey: "topology.kubernetes.io/zone",
    maxSkew: 1,
    whenUnsatisfiable: "ScheduleAnyway",
    nodeTaintsPolicy: "Honor",
  },
];

// Another value would restart the members of everybody who has the key.
test("the second set equals these keys, for good", () => {
  const written = parseSpec({
    service: { stableEndpoints: true },
    settings: { autoCompaction: { retention: "1h" } },
    pod: { liveness: "process", topologySpreadConstraints: ZONES },
    tls: { issuerRef, peer: { membersOnly: true }, clients: [{ name: "orders", privateKey: { encoding: "PKCS8" } }] },
  });
  expect(parseSpec({ defaults: "2", tls: application })).toEqual({
    ...written,
    spec: { ...written.spec, defaults: 2 },
  });
});

test("the first set equals a config without the key", () => {
  expect(parseSpec({ defaults: 1, tls: application })).toEqual(parseSpec({ tls: application }));
  expect(onHosts({ defaults: 1, tls: { ca: {} } })).toEqual(parseHosts({ hosts, tls: { ca: {} } }));
});

test("the config that synth starts from gets the same set", () => {
  expect(parsePreviousSpec({ defaults: 2, tls: application }, {}).spec).toEqual(specOf({ tls: application }));
});

test("explicit keys bring every previous value back", () => {
  const former = specOf({
    service: { stableEndpoints: false },
    settings: { autoCompaction: { retention: 0 } },
    pod: { liveness: "read", topologySpreadConstraints: [] },
    tls: { issuerRef, peer: { membersOnly: false }, clients: [{ name: "orders", privateKey: { encoding: "PKCS1" } }] },
  });
  const { spec } = parseSpec({ tls: application });
  expect(former).toEqual({ ...spec, defaults: 2 });
  expect(classify(spec, former).kind).toBe("none");
});

test("a key that is undefined, or its empty section, gets the default", () => {
  const empty = { service: { stableEndpoints: undefined }, pod: {}, settings: { autoCompaction: {} } };
  expect(specOf(empty)).toEqual(specOf({}));
});

test.each([0, 3, "latest", true])("%j is refused", (defaults) => {
  expect(problemsOf({ defaults })).toMatchObject([{ path: "etcd:defaults", value: defaults, rule: "must be 1 or 2" }]);
});

test.each([
  ["a flag of extraArgs", { extraArgs: { "auto-compaction-retention": "5m" } }, undefined],
  ["a migration", { migrate: { statefulSet: "old" } }, undefined],
  ["the mode alone", { settings: { autoCompaction: { mode: "periodic" } } }, { mode: "periodic", retention: "1h" }],
  [
    "revisions",
    { settings: { autoCompaction: { mode: "revision", retention: 99 } } },
    { mode: "revision", retention: "99" },
  ],
])("compaction with %s", (_, config, expected) => {
  expect(specOf(config).settings?.autoCompaction).toEqual(expected);
});

describe("the peer port", () => {
  const shared = [{ alias: "client", sameAs: "server" }];
  const named = [{ alias: "client", dnsNames: ["*.etcd-pods.etcd.svc.cluster.local"] }];

  test.each([
    ["an issuer", { tls: { issuerRef } }, true],
    ["its own CA", { tls: { ca: {} } }, true],
    ["given Secrets", { tls: { secrets } }, false],
    ["clients with the server's certificate", { tls: { ca: {}, certificates: shared } }, false],
    ["the same from tls.issuer, which had the limit before", { tls: { issuer: {}, certificates: shared } }, true],
    ["a client that has a member's name", { tls: { issuerRef, certificates: named } }, false],
    ["a migration", { tls: { issuer: {} }, migrate: { statefulSet: "old" } }, false],
    ["a flag for the same purpose", { tls: { issuerRef }, extraArgs: { "peer-cert-allowed-cn": "etcd-pods" } }, false],
  ])("with %s", (_, config, isLimited) => {
    expect(specOf(config).tls.peer).toEqual(isLimited ? { membersOnly: true } : undefined);
  });

  test.each([
    ["their own CA", { tls: { ca: {} } }, undefined, true],
    ["given certificates", { tls: {} }, ["server", "client"], false],
    ["an adopted etcd", { tls: { ca: {} }, adopt: true }, undefined, false],
  ])("on hosts with %s", (_, config, provided, isLimited) => {
    expect(onHosts(config, provided).spec.tls.peer).toEqual(isLimited ? { membersOnly: true } : undefined);
  });

  test.each([
    [{ tls: { secrets } }, "with etcd:tls.secrets"],
    [{ defaults: undefined, tls: { issuerRef } }, "without etcd:defaults"],
  ])("a change to %j warns that the limit goes", (config, cause) => {
    expect(accessAfter(specOf({ tls: { issuerRef } }), specOf(config)).warnings).toEqual([
      expect.stringContaining(`${cause}, port 2380 no longer admits only members`),
    ]);
  });
});

test("hosts are protected and compact, unless the config says otherwise", () => {
  const { access, spec } = onHosts({});
  expect([access.protect, spec.settings]).toEqual([true, { autoCompaction: { mode: "periodic", retention: "1h" } }]);
  expect(onHosts({ protect: false }).access.protect).toBeUndefined();
});

test("the preview lists what the key changes, and what clients notice", () => {
  const [old, next] = [parseSpec({ tls: application }).spec, specOf({ tls: application })];
  expect(changeLines(old, next).map((line) => line.split(":")[0])).toEqual([
    "tls.clients[orders].privateKey.encoding",
    "tls.peer.membersOnly",
    "defaults",
    "pod.liveness",
    "pod.topologySpreadConstraints",
    "service.stableEndpoints",
    "settings.autoCompaction.mode",
    "settings.autoCompaction.retention",
  ]);
  const page = summaryLines(summarizePlan({ steps: [], notes: [] }, old, next), old, next).join("\n");
  expect(page).toContain("clients can no longer read or watch revisions that are older than 1h");
  expect(page).not.toContain("check that your clients");
});

test.each([{ defaults: 1 }, { settings: { autoCompaction: { retention: 0 } } }])(
  "%j says that history grows",
  (more) => {
    const [old, next] = [specOf({}), specOf(more)];
    expect(summaryLines(summarizePlan({ steps: [], notes: [] }, old, next), old, next).join()).toContain(
      "keeps its whole history",
    );
  },
);

describe("YAML for GitOps", () => {
  const podOf = (workload) => workload.spec.template.spec;
  const traits = (spec) => {
    const { initContainers, containers } = podOf(settledObjects(spec, undefined).workload);
    return [initContainers?.[0].name, containers[0].lifecycle?.preStop.sleep, containers[0].livenessProbe.httpGet.path];
  };

  test("has the safe pod settings only with the key", () => {
    expect(traits(parseSpec({}).spec)).toEqual([undefined, undefined, "/livez"]);
    expect(traits(specOf({}))).toEqual(["etcd-await-address", { seconds: 2 }, expect.stringContaining("exclude")]);
    expect(traits(specOf({ pod: { shutdownDelaySeconds: 0 } }))[1]).toBeUndefined();
  });

  const spelled = { settings: specOf({}).settings, pod: specOf({}).pod, service: { stableEndpoints: true } };

  test.each([
    ["set", {}, { defaults: 2 }],
    ["removed", { defaults: 2 }, {}],
    ["set in the place of the same keys", spelled, { defaults: 2 }],
  ])("gets there with one rolling restart if the key is %s", async (_, from, to) => {
    const [old, next] = [from, to].map((config) => parseSpec(config).spec);
    const { stages } = await planRestarts(old, next, { from: undefined, to: undefined });
    expect(stages.map(({ folder }) => folder)).toEqual(["1-restart"]);
    expect(stages[0].objects).toContainEqual(
      expect.objectContaining({ spec: asYaml(settledObjects(next, undefined).workload).spec }),
    );
  });
});
