import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, type EtcdClusterArgs } from "../../../components";
import { toWire } from "../../../components/state/wire";

/** The end-to-end tests hold the same limit for real previews of three members. */
const MAX_ROWS = 25;

type Tls = EtcdClusterArgs["tls"];

const secrets = (ca: string) => ({
  server: `given-${ca}-server`,
  peer: `given-${ca}-peer`,
  client: `given-${ca}-client`,
});
const issuer = (name: string, more: Tls = {}): Tls => ({ issuerRef: { name, kind: "Issuer" }, ...more });

const SOURCES: Record<string, Tls> = {
  "no TLS": undefined,
  "an issuer": issuer("ca-a"),
  "tls.issuer": { issuer: {} },
  "tls.ca": { ca: {} },
  "tls.secrets": { secrets: secrets("given") },
};

const MOVES = Object.keys(SOURCES).flatMap((from) =>
  Object.keys(SOURCES)
    .filter((to) => to !== from)
    .map((to): [string, Tls, Tls] => [`from ${from} to ${to}`, SOURCES[from], SOURCES[to]]),
);

/** Here the resources of two whole CAs come and go, with a line each. */
const isBetweenOwnCas = ([, from, to]: [string, Tls, Tls]) => [from, to].every((tls) => tls?.ca || tls?.issuer);

const CHANGES: [string, Tls, Tls][] = [
  ...MOVES.filter((move) => !isBetweenOwnCas(move)),
  ["another issuer", issuer("ca-a"), issuer("ca-b")],
  ["another generation of tls.ca", { ca: {} }, { ca: { generation: 2 } }],
  ["another generation of tls.issuer", { issuer: {} }, { issuer: { generation: 2 } }],
  ["other Secrets", { secrets: secrets("given") }, { secrets: secrets("other") }],
  ["a rotation with an issuer", issuer("ca-a"), issuer("ca-a", { rotate: "1" })],
  ["a rotation with tls.ca", { ca: {} }, { ca: {}, rotate: "1" }],
  ["another protocol version", issuer("ca-a"), issuer("ca-a", { minVersion: "TLS1.3" })],
];

/** One process cannot declare a cluster twice, so each has a namespace of its own, which counts as the same. */
let declarations = 0;
const digest = (value: unknown) => {
  const text = JSON.stringify(value).replace(/\bdata-\d+\b/g, "data");
  return createHash("sha256").update(text).digest("hex");
};

/** Parts of the SDK that its types lack. */
const { waitForRPCs } = pulumi.runtime as unknown as { waitForRPCs: () => Promise<void> };

/** The resources of a cluster, with digests of their inputs. A change of inputs changes all outputs. */
async function declared(tls: Tls): Promise<Map<string, string>> {
  const resources = new Map<string, string>();
  const triggers = new Map<string, unknown>();
  const newResource = ({ type, name, inputs, custom }: pulumi.runtime.MockResourceArgs) => {
    const key = `${type} ${name}`;
    // `check` removes the spec that is only there to read ahead.
    const id = digest([{ ...inputs, __coming: undefined }, triggers.get(key)]);
    // A component has a line when it comes or goes.
    resources.set(key, custom ? id : "component");
    const made = { privateKeyPem: id, certPem: id, certRequestPem: id };
    const answers = toWire({ ownerId: "id", settled: id, trustRevision: id, completedAt: id });
    return { id, state: { ...inputs, ...answers, ...made } };
  };
  const noting: pulumi.ResourceTransformation = ({ type, name, opts }) => {
    triggers.set(`${type} ${name}`, (opts as pulumi.CustomResourceOptions).replacementTrigger);
    return undefined;
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", false, "organization");
  const namespace = `data-${++declarations}`;
  const cluster = new EtcdCluster("db", { name: "db", namespace, replicas: 3, tls }, { transformations: [noting] });
  await new Promise((resolve) => pulumi.all([cluster.endpoints, cluster.lastOperation]).apply(resolve));
  await waitForRPCs();
  return resources;
}

const known = new Map<string, Map<string, string>>();
const keyOf = (tls: Tls) => JSON.stringify(tls ?? null);

beforeAll(async () => {
  for (const tls of CHANGES.flatMap(([, from, to]) => [from, to]))
    if (!known.has(keyOf(tls))) known.set(keyOf(tls), await declared(tls));
}, 120_000);

/** The kind of change of each resource that the update creates, changes, replaces or deletes. */
function changes(from: Tls, to: Tls): string[] {
  const [before, after] = [known.get(keyOf(from))!, known.get(keyOf(to))!];
  const changed = [...new Set([...before.keys(), ...after.keys()])].filter((key) => before.get(key) !== after.get(key));
  return changed.map((key) => {
    if (!before.has(key)) return "create";
    if (!after.has(key)) return "delete";
    return key.startsWith("tls:") ? "replace" : "update";
  });
}

test.each(CHANGES)("few resources change, so that the plan begins on the first screen: %s", (_, from, to) => {
  expect(changes(from, to)).toContain("update");
  expect(changes(from, to).length).toBeLessThanOrEqual(MAX_ROWS);
});
