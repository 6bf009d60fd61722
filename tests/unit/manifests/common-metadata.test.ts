import { classify, parseIssuer, parseSpec, restartingKeys } from "../../../config";
import { firstObjects } from "../../../construct/objects";
import { renderIssuer } from "../../../manifests";
import { CA_B } from "./pem";

const commonMetadata = { labels: { team: "db" }, annotations: { contact: "ann" } };
const specOf = (config) => parseSpec(config).spec;
const render = (config) => firstObjects({ spec: specOf(config), trusted: config.tls && CA_B });

/** The values of these keys at any depth. */
function valuesOf(value, ...keys) {
  return Object.entries(typeof value === "object" ? value : {}).flatMap(([key, inner]) =>
    keys.includes(key) ? [inner] : valuesOf(inner, ...keys),
  );
}

test.each(["StatefulSet", "PetSet"])(
  "with a %s, every object and template has it, and no selector does",
  (workload) => {
    const objects = render({
      commonMetadata,
      workload,
      tls: { issuer: {}, clients: [{ name: "orders" }] },
      service: { perMember: true, stablePeers: true },
      networkPolicy: { egress: {} },
      monitoring: { podMonitor: {}, rules: {} },
      backup: { schedule: "@daily" },
    });
    const all = valuesOf(objects, "metadata", "secretTemplate");
    expect(all.length).toBeGreaterThan(30);
    for (const metadata of all) expect(metadata).toMatchObject(commonMetadata);
    expect(JSON.stringify(valuesOf(objects, "selector", "matchLabels"))).not.toContain("team");
  },
);

test("the objects of an EtcdIssuer have it", () => {
  const objects = renderIssuer(parseIssuer("ca", { namespace: "data", commonMetadata }).spec);
  expect(valuesOf(objects, "metadata", "secretTemplate")).toMatchObject(Array(4).fill(commonMetadata));
});

test("more specific keys win", () => {
  const own = Object.fromEntries(["pod", "service", "storage", "jobs"].map((team) => [team, { labels: { team } }]));
  const objects = render({ ...own, commonMetadata, backup: { schedule: "@daily" } });
  const teams = (kind) =>
    valuesOf(
      objects.filter((each) => each.kind === kind),
      "team",
    );
  expect(["Service", "StatefulSet", "CronJob"].map(teams)).toEqual([
    ["service", "db"],
    ["db", "pod", "storage"],
    ["db", "db", "jobs"],
  ]);
});

test.each([
  { labels: { "app.kubernetes.io/name": "x" } },
  { labels: { "pulumi-etcd/probe-of": "x" } },
  { labels: { "job-name": "x" } },
  { labels: { "a..b/c": "x" } },
  { labels: { team: "two words" } },
  { labels: ["team"] },
  { annotations: { "pulumi.com/skipAwait": "false" } },
  { annotations: { "cert-manager.io/issuer-name": "x" } },
  { annotations: { long: "x".repeat(40_000) } },
])("bad value %# is refused with its path", (bad) => {
  expect(() => specOf({ commonMetadata: bad })).toThrow(/^etcd:commonMetadata\.(labels|annotations)/);
});

test("empty keys leave the spec as it is", () => {
  expect(specOf({ commonMetadata: { labels: {} }, pod: { spec: { dnsConfig: null } } })).toStrictEqual(specOf({}));
});

test("it is a reason for restarts only if the pods change", () => {
  expect(restartingKeys(specOf({}), specOf({ commonMetadata }))).toContain("commonMetadata.labels");
  expect(classify(specOf({ pod: commonMetadata }), specOf({ commonMetadata })).kind).toBe("none");
});
