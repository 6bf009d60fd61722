import {
  accessAfter,
  changeLines,
  classify,
  parseHosts,
  parseSpec,
  quantityValue,
  quotaOf,
  same,
  withDefaultQuota,
  withKeptQuota,
} from "../../../config";
import { firstObjects } from "../../../construct/objects";
import { keepPeers } from "../../../engine/driver/hosts-kept";
import { summarizePlan, summaryLines } from "../../../engine/driver/plan";
import { problemsOf } from "./problems-of";

const specOf = (config) => parseSpec(config).spec;
const issuerRef = { name: "company" };
const hosts = [1, 2, 3].map((n) => ({ name: `etcd-${n}`, address: `10.0.0.${n}` }));
const onHosts = (config, provided?) => parseHosts({ hosts, ...config }, provided);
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

const TURNED_OFF = {
  service: { stableEndpoints: false },
  settings: { autoCompaction: { retention: 0 } },
  pod: { liveness: "read", topologySpreadConstraints: [] },
  tls: { issuerRef, peer: { membersOnly: false }, clients: [{ name: "orders", privateKey: { encoding: "PKCS1" } }] },
};

// Another value would restart the members of every cluster.
test("the defaults equal these keys", () => {
  const written = specOf({
    service: { stableEndpoints: true },
    settings: { autoCompaction: { retention: "1h" } },
    pod: { liveness: "process", topologySpreadConstraints: ZONES },
    tls: { issuerRef, peer: { membersOnly: true }, clients: [{ name: "orders", privateKey: { encoding: "PKCS8" } }] },
  });
  expect(specOf({ tls: application })).toEqual({
    ...written,
    defaulted: ["retention", "quota", "membersOnly", "allowedNames"],
  });
});

test("`defaults: 2` changes nothing, in a config or in a stored spec", () => {
  expect(parseSpec({ defaults: "2", tls: application })).toEqual(parseSpec({ tls: application }));
  expect(onHosts({ defaults: 2 })).toEqual(onHosts({}));
  const stored = { ...specOf({}), defaulted: undefined, defaults: 2 };
  expect([same(stored, specOf({})), classify(stored, specOf({})).changes]).toEqual([true, []]);
});

test("labels that have the names of these fields are compared", () => {
  for (const name of ["defaults", "defaulted"])
    expect(same(specOf({ pod: { labels: { [name]: "2" } } }), specOf({ pod: { labels: { [name]: "3" } } }))).toBe(
      false,
    );
});

test("`defaults: 1` is refused with the lines that turn the defaults off", () => {
  const [{ path, fix }] = problemsOf({ defaults: 1 });
  const spec = specOf(TURNED_OFF);
  const keys = changeLines(spec, specOf({ tls: application })).map((line) => line.split(":")[0].replace("orders", ""));
  const named = [...fix.matchAll(/`(\S+): /g)].map(([, key]) => key);
  expect([path, [...named, "settings.autoCompaction.mode"].sort()]).toEqual(["etcd:defaults", keys.sort()]);
  expect([spec.pod, spec.service, spec.settings, spec.tls.peer]).toEqual([undefined, undefined, undefined, undefined]);
  expect(() => onHosts({ defaults: 1 })).toThrow("`protect: false`");
});

test("a key that is undefined, or its empty section, gets the default", () => {
  const empty = { service: { stableEndpoints: undefined }, pod: {}, settings: { autoCompaction: {} } };
  expect(specOf(empty)).toEqual(specOf({}));
});

test.each([0, 3, "latest", true])("%j is refused", (defaults) => {
  expect(problemsOf({ defaults })).toMatchObject([{ path: "etcd:defaults", value: defaults, fix: "Remove the key" }]);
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

  test("the plan of a change to given Secrets says that the limit goes", () => {
    const { notes } = accessAfter(specOf({ tls: { issuerRef } }), specOf({ tls: { secrets } }));
    expect(notes).toContainEqual(expect.stringContaining("port 2380 admits every certificate"));
  });

  test("of adopted hosts stays as it was when `adopt` is removed, until the key is set", () => {
    const update = (olds, config) => ({ ...onHosts(config), ...keepPeers(olds, onHosts(config)) });
    const adopted = update({}, { tls: { ca: {} }, adopt: true });
    const later = update(update(adopted, { tls: { ca: {} } }), { tls: { ca: {} } });
    expect(same(later.spec, adopted.spec)).toBe(true);
    const limited = [
      update(later, { tls: { ca: {}, peer: { membersOnly: true } } }),
      update(onHosts({ adopt: true }), { tls: { ca: {} } }),
      update(onHosts({ tls: { ca: {}, peer: { membersOnly: false } } }), { tls: { ca: {} } }),
    ];
    for (const { spec } of limited) expect(spec.tls.peer).toEqual({ membersOnly: true });
  });
});

test("hosts are protected and compact, unless the config says otherwise", () => {
  const { access, spec } = onHosts({});
  expect([access.protect, spec.settings]).toEqual([true, { autoCompaction: { mode: "periodic", retention: "1h" } }]);
  expect(onHosts({ protect: false }).access.protect).toBeUndefined();
});

test("the preview lists what the defaults change, and what clients notice", () => {
  const [old, next] = [specOf(TURNED_OFF), specOf({ tls: application })];
  expect(changeLines(old, next).map((line) => line.split(":")[0])).toEqual([
    "tls.clients[orders].privateKey.encoding",
    "tls.peer.membersOnly",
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

test("turning compaction off says that history grows", () => {
  const [old, next] = [specOf({}), specOf({ settings: TURNED_OFF.settings })];
  expect(summaryLines(summarizePlan({ steps: [], notes: [] }, old, next), old, next).join()).toContain(
    "keeps its whole history",
  );
});

test("YAML for GitOps has the init container, the delay and the probe", () => {
  const traits = (spec) => {
    const workload = firstObjects({ spec, trusted: undefined }).find(({ kind }) => kind === "StatefulSet");
    const { initContainers, containers } = workload.spec.template.spec;
    return [initContainers?.[0].name, containers[0].lifecycle?.preStop.sleep, containers[0].livenessProbe.httpGet.path];
  };
  expect(traits(specOf({}))).toEqual(["etcd-await-address", { seconds: 2 }, expect.stringContaining("exclude")]);
  expect(traits(specOf({ pod: { shutdownDelaySeconds: 0 } }))[1]).toBeUndefined();
});

describe("the quota", () => {
  const sized = (size, more = {}) => specOf({ storage: { size }, ...more });

  test.each(["450Mi", "512Mi", "1G", "1Gi", "2Gi", "4Gi", "4.8Gi", "5Gi", "8Gi"])(
    "fits %s twice, with the log",
    (size) => {
      const { spec, warnings } = parseSpec({ storage: { size } });
      expect(2 * quotaOf(spec) + 6 * 64e6).toBeLessThanOrEqual(0.9 * quantityValue(size));
      expect(warnings).toEqual([]);
    },
  );

  test.each([
    ["10Mi", "16Mi"],
    ["256Mi", "64Mi"],
    ["1Gi", "277Mi"],
    ["5Gi", undefined],
  ])("for %s is %s", (size, quota) => expect(sized(size).settings.quota).toBe(quota));

  test("that the config sets is never replaced", () => {
    for (const more of [{ settings: { quota: "100Mi" } }, { extraArgs: { "quota-backend-bytes": 104857600 } }])
      expect(quotaOf(withDefaultQuota(sized("1Gi", more), "20Mi"))).toBe(104857600);
  });

  test.each([
    ["has etcd's", withDefaultQuota(sized("1Gi"), undefined), undefined],
    ["was created on smaller volumes", sized("1Gi"), "277Mi"],
    ["had the key", sized("1Gi", { settings: { quota: "100Mi" } }), "738Mi"],
  ])("of a lock file's cluster that %s", (_, running, quota) => {
    expect(withKeptQuota(sized("2Gi"), running).settings.quota).toBe(quota);
  });
});
