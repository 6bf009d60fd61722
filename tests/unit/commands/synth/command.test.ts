import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { run } from "../../../../commands/synth/command";
import { readStackFile } from "../../../../commands/synth/stack-file";
import { DEFAULT_CONTAINER, type KubeObject, POD_DEFAULTS, TEMPLATE_HASH } from "../../../../manifests";
import { CA_A, CA_B } from "../../manifests/pem";
import { captured } from "../captured";
import { pulumiWorkload } from "./pulumi-workload";

const STACKS = join(__dirname, "../../../../stacks");
const stacks = readdirSync(STACKS).filter((file) => /^Pulumi\..*\.yaml$/.test(file));

let folder: string;
const inFolder = (file: string) => join(folder, file);

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "synth-"));
  writeFileSync(inFolder("a.pem"), CA_A);
  writeFileSync(inFolder("b.pem"), CA_B);
});

const synth = (...args: string[]) => captured((streams) => run(args, streams));

function stackFile(name: string, config: Record<string, unknown>): string {
  const keys = Object.entries(config).map(([key, value]) => [`etcd:${key}`, value]);
  // JSON is YAML.
  writeFileSync(inFolder(name), JSON.stringify({ config: Object.fromEntries(keys) }));
  return inFolder(name);
}

const objectsIn = (yaml: string) =>
  parseAllDocuments(yaml).flatMap((document) => (document.toJSON() ? [document.toJSON() as KubeObject] : []));
const named = (objects: KubeObject[]) => objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`);

/** The spec without the shutdown delay, the init container and the safe liveness probe, as docs/gitops.md says. */
function withoutPodDefaults(workload: KubeObject): unknown {
  const spec = JSON.parse(JSON.stringify(workload.spec));
  const { metadata, spec: pod } = spec.template;
  const [etcd] = pod.containers;
  expect([etcd.lifecycle, pod.initContainers]).not.toContain(undefined);
  expect(etcd.livenessProbe.httpGet.path).not.toBe("/livez");
  delete etcd.lifecycle;
  delete pod.initContainers;
  etcd.livenessProbe.httpGet.path = "/livez";
  for (const name of [POD_DEFAULTS, DEFAULT_CONTAINER]) delete metadata.annotations[name];
  metadata.annotations[TEMPLATE_HASH] = expect.any(String);
  return spec;
}

describe.each(stacks)("%s", (file) => {
  const path = join(STACKS, file);
  const spec = readStackFile(path);

  const extent = spec.defaults ? "with the same hash" : "but for what only `defaults: 2` adds to the YAML";
  test(`has the workload that Pulumi applies, ${extent}`, async () => {
    const { code, out } = await synth(path, "--ca", inFolder("a.pem"));
    expect(code).toBe(0);
    const applied = await pulumiWorkload(path, CA_A, spec.version);
    const workload = objectsIn(out).find(({ kind }) => kind === spec.workload.kind)!;
    // The API server adds these to Pulumi's.
    if (workload.kind === "StatefulSet")
      Object.assign(applied.spec.volumeClaimTemplates[0], { apiVersion: "v1", kind: "PersistentVolumeClaim" });
    expect(workload.spec).toEqual(spec.defaults ? applied.spec : withoutPodDefaults(applied));
    expect(workload.metadata.annotations).toBeUndefined();
    expect(out).not.toContain("pulumi.com/");
  });

  test("has the same objects in one stream and in one file each", async () => {
    const { out } = await synth(path, "--ca", inFolder("a.pem"));
    const target = inFolder(file);
    await synth(path, "--ca", inFolder("a.pem"), "-o", target);
    const files = readdirSync(target).map((name) => readFileSync(join(target, name), "utf8"));
    const sorted = (objects: KubeObject[]) => [...objects].sort((a, b) => (named([a])[0]! < named([b])[0]! ? -1 : 1));
    expect(sorted(files.flatMap(objectsIn))).toEqual(sorted(objectsIn(out)));
  });

  test("without a CA, says in the object's place and on stderr what is missing", async () => {
    const { code, out, error } = await synth(path);
    expect(code).toBe(0);
    const missing = "Not included: ConfigMap etcd-trust-bundle. It needs the key ca.crt";
    // With tls.issuer the members read the CA from their own Secrets.
    const needed = !!spec.tls && !spec.tls.issuer;
    expect([out.includes(`# ${missing}`), error.includes(missing)]).toEqual([needed, needed]);
    expect(named(objectsIn(out))).not.toContain("ConfigMap etcd-trust-bundle");
  });
});

test("a cluster's own CA is only in the Pulumi state: the Secrets are named", async () => {
  const { error } = await synth(join(STACKS, "Pulumi.hard-way.yaml"), "--ca", inFolder("a.pem"));
  expect(error).toContain("Not included: Secret etcd-server-own-cert. It needs tls.crt, tls.key and ca.crt");
  expect(error).not.toContain("etcd-trust-bundle");
});

test("only with --new, members without data form a cluster", async () => {
  const state = async (...more: string[]) => {
    const { out } = await synth(join(STACKS, "Pulumi.dev.yaml"), ...more);
    return objectsIn(out).find(({ metadata }) => metadata.name === "etcd-bootstrap")?.data;
  };
  expect(await state()).toMatchObject({ ETCD_INITIAL_CLUSTER_STATE: "existing" });
  expect(await state("--new")).toMatchObject({ ETCD_INITIAL_CLUSTER_STATE: "new" });
});

test.each([
  ["migrate", { migrate: { statefulSet: "old" } }],
  ["backup.restore", { backup: { schedule: "@daily", restore: { snapshot: "etcd-20260101T030000Z.db" } } }],
])("--new is refused with %s, because the members would begin without the data", async (key, config) => {
  const { code, error } = await synth(stackFile("elsewhere", { ...BASE, ...config }), "--new");
  expect(code).not.toBe(0);
  expect(error).toContain(`--new cannot be used with etcd:${key}`);
});

test("has the Services, the NetworkPolicy, the PodMonitor and the CronJob that the config asks for", async () => {
  const monitoring = { podMonitor: {}, rules: {} };
  const config = { service: { perMember: true }, networkPolicy: {}, monitoring, backup: { schedule: "@daily" } };
  const { out } = await synth(stackFile("around", { ...BASE, ...config }));
  expect(named(objectsIn(out))).toEqual(
    expect.arrayContaining(["Service db-0", "Service db-2", "NetworkPolicy db", "PodMonitor db", "CronJob db"]),
  );
});

test("names the files of an earlier run that nothing replaces", async () => {
  const target = inFolder("again");
  await synth(join(STACKS, "Pulumi.local.yaml"), "-o", target);
  const { error } = await synth(join(STACKS, "Pulumi.dev.yaml"), "-o", target);
  expect(error).toContain(`${join(target, "Certificate.etcd-server-cert.k8s.yaml")} is not part of the cluster`);
});

const BASE = { name: "db", namespace: "data", replicas: 3 };

test.each<[string, () => string[], string]>([
  ["an invalid key", () => [stackFile("x", { ...BASE, replicas: "many" })], 'etcd:replicas = "many": must be'],
  ["hosts", () => [stackFile("x", { hosts: [{ name: "a", address: "10.0.0.1" }] })], "etcd:hosts: names hosts without"],
  [
    "a secret",
    () => [stackFile("x", { ...BASE, extraEnv: [{ name: "A", value: { secure: "v1:abc" } }] })],
    "etcd:extraEnv = [secret]: must not be a secret",
  ],
  ["a missing file", () => ["nowhere.yaml"], "nowhere.yaml: cannot be read: ENOENT"],
  ["another file", () => [inFolder("a.pem")], "a.pem: has no key that begins with etcd:"],
  ["a file without a certificate", () => [join(STACKS, "Pulumi.local.yaml"), "--ca", __filename], "in PEM"],
  ["no file", () => [], "one stack file is needed"],
  ["an unknown option", () => ["--walks"], "Unknown option '--walks'"],
])("refuses %s", async (_, args, message) => {
  const { code, out, error } = await synth(...args());
  expect([code, out]).toEqual([1, ""]);
  expect(error).toContain(message);
});
