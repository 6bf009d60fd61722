import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "../../../components";
import { mayWait } from "../../../components/cluster/left-out";
import { commandLines } from "../../../components/state/cli-command";
import { leavesOut } from "../../../components/state/targets";
import { toWire } from "../../../components/state/wire";
import { type EtcdSpec, parseSpec } from "../../../config";

jest.mock("../../../components/state/cli-command", () => ({ appliesNothing: () => false, commandLines: jest.fn() }));

const { waitForRPCs } = pulumi.runtime as unknown as { waitForRPCs: () => Promise<void> };
const STEM = "urn:pulumi:test::shop::etcd:index:EtcdCluster";
const dynamic = (type: string, name = "db"): string => `${STEM}$pulumi-nodejs:dynamic/etcd:${type}::${name}`;
const WORKLOAD = `${STEM}$etcd:index:EtcdWorkload$kubernetes:apps/v1:StatefulSet::db`;
const URNS = [
  `${STEM}::db`,
  dynamic("Identity"),
  dynamic("Rollout"),
  dynamic("CertificateSecret", "db-peer"),
  `${STEM}$etcd:index:EtcdWorkload::db`,
  `${STEM}::db-events`,
  dynamic("Identity", "db-events"),
  "urn:pulumi:test::shop::etcd:index:EtcdIssuer$kubernetes:cert-manager.io/v1:Issuer::ca-1",
];

/** As in an update that skips Rollout: it returns its old outputs. */
async function run(line: string, last?: EtcdSpec): Promise<void> {
  jest.mocked(commandLines).mockReturnValue(line ? [line.split(" ")] : []);
  const outputs = Object.fromEntries(URNS.map((urn) => [urn, { type: "", outputs: {} }]));
  const newResource = ({ type, inputs }: pulumi.runtime.MockResourceArgs): { id: string; state: object } => ({
    id: "id",
    state: { ...inputs, ...(type.endsWith(":Rollout") && toWire({ spec: last })) },
  });
  await pulumi.runtime.setMocks({ newResource, call: () => ({ outputs }) }, "shop", "test");
}

const specOf = (issuer: string): EtcdSpec => parseSpec({ tls: { issuerRef: { name: issuer } } }).spec;

async function waits(line: string, issuer = "ca"): Promise<boolean> {
  await run(line);
  const component = new pulumi.ComponentResource("etcd:index:EtcdCluster", "db");
  return mayWait(component, pulumi.output(WORKLOAD), specOf("ca"), specOf(issuer));
}

test.each([
  ["up --target **ServiceAccount::web", true],
  ["up -t **::web --target=**::api --target-dependents", true],
  ["up --target **::db-events", true],
  ["up --target *::db", true],
  ["up --exclude **etcd:index:EtcdCluster**", true],
  ["preview -x **::db -x **::db-peer", true],
  ["up --exclude **EtcdCluster::db --exclude-dependents", true],
  ["up --exclude **Identity::db --exclude-dependents", true],
  ["up", false],
  ["", false],
  [`up --target ${WORKLOAD}`, false],
  ["up --target **::web -yt **StatefulSet::db", false],
  ["up --target **::web -t**StatefulSet::db", false],
  ["up --target **::web --target-replace=**StatefulSet::db", false],
  ["up --target **EtcdWorkload::db --target-dependents", false],
  ["up --target **::web --target-snippet 1", false],
  // These would delete a certificate that the config has dropped.
  ["up --target **::db-peer", false],
  ["up --exclude **::db", false],
  ["up --exclude **Rollout::db --exclude-dependents", false],
  ["up --exclude **EtcdCluster::db --exclude-dependents=false", false],
])("pulumi %s: a change may wait: %s", async (line, expected) => {
  expect(await waits(line)).toBe(expected);
});

test.each([
  ["up --target **::web", true],
  ["up --exclude **etcd:index:**", true],
  ["up --target **::ca-1", false],
  ["up --exclude **EtcdCluster::db --exclude-dependents", false],
])("pulumi %s: a change of the issuer may wait: %s", async (line, expected) => {
  expect(await waits(line, "ca-2")).toBe(expected);
});

test("targets in the environment are not judged", () => {
  const leaves = (env: NodeJS.ProcessEnv): boolean => leavesOut(["up", "-t", "web"], [WORKLOAD], undefined, env);
  expect([leaves({}), leaves({ PULUMI_OPTION_TARGET_REPLACE: WORKLOAD })]).toEqual([true, false]);
});

const TLS = { tls: { issuerRef: { name: "ca" }, clients: [{ name: "web" }] } };

test.each([
  ["adding", {}, TLS, "http:", undefined],
  ["removing", TLS, {}, "https:", "etcd-client-cert"],
])("while %s TLS waits, applications get what the members serve", async (namespace, last, next, scheme, secret) => {
  await run("up --target **::web", parseSpec({ namespace, ...last }).spec);
  const cluster = new EtcdCluster<object>("db", { namespace, ...next });
  const { endpoints, volume } = cluster.client("web");
  const all = pulumi.output({ urls: [cluster.endpoints, endpoints], volume, secretName: cluster.clientSecretName });
  const found = await new Promise<pulumi.Unwrap<typeof all>>((resolve) => all.apply(resolve));
  await waitForRPCs();
  expect(new Set(found.urls.flat().map((url) => new URL(url).protocol))).toEqual(new Set([scheme]));
  expect(found.secretName).toBe(secret);
  expect(found.volume.projected!.sources?.length).toBe(secret && 2);
});
