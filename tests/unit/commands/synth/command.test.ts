import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { run } from "../../../../commands/synth/command";
import { rawConfig } from "../../../../commands/synth/stack-file";
import { parseSpec } from "../../../../config";
import type { KubeObject } from "../../../../manifests";
import { newCluster, withoutLockId } from "../../construct/new-cluster";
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

const command = (...args: string[]) => captured((streams) => run(args, streams));
const synth = (...args: string[]) => command(...args, "--lock", newCluster().lock, "--new");

function stackFile(name: string, config: Record<string, unknown>): string {
  const keys = Object.entries(config).map(([key, value]) => [`etcd:${key}`, value]);
  // JSON is YAML.
  writeFileSync(inFolder(name), JSON.stringify({ config: Object.fromEntries(keys) }));
  return inFolder(name);
}

const objectsIn = (yaml: string) =>
  parseAllDocuments(yaml).flatMap((document) => (document.toJSON() ? [document.toJSON() as KubeObject] : []));
const named = (objects: KubeObject[]) => objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`);

const specOf = (file: string) => parseSpec(rawConfig(join(STACKS, file))).spec;

describe.each(stacks.filter((file) => !specOf(file).tls?.ca))("%s", (file) => {
  const path = join(STACKS, file);
  const spec = specOf(file);

  test("has the workload that Pulumi applies, with the same hash", async () => {
    const { code, out } = await synth(path, "--ca", inFolder("a.pem"));
    expect(code).toBe(0);
    const applied = await pulumiWorkload(path, CA_A, spec);
    const workload = objectsIn(out).find(({ kind }) => kind === spec.workload.kind)!;
    // The API server adds these to Pulumi's.
    if (workload.kind === "StatefulSet")
      Object.assign(applied.spec.volumeClaimTemplates[0], { apiVersion: "v1", kind: "PersistentVolumeClaim" });
    expect(workload.spec).toEqual(applied.spec);
    expect(out).not.toContain("pulumi.com/");
  });

  test("has the same objects in one stream and in one file each", async () => {
    const { out } = await synth(path, "--ca", inFolder("a.pem"));
    const target = inFolder(file);
    await synth(path, "--ca", inFolder("a.pem"), "-o", target);
    const files = readdirSync(target).map((name) => readFileSync(join(target, name), "utf8"));
    const sorted = (objects: KubeObject[]) =>
      objects.map(withoutLockId).sort((a, b) => (named([a])[0]! < named([b])[0]! ? -1 : 1));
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

test("the copies of given Secrets are named", async () => {
  const tls = { secrets: { server: "a", peer: "b", client: "c" }, client: { allowedNames: "any" } };
  const { error } = await synth(stackFile("given", { tls }));
  expect(error).toMatch(/Not included: Secret etcd-peer-\S+ It needs tls.crt, tls.key and ca.crt of the Secret b\./);
});

test("without --lock nothing is rendered, and the advice for a new cluster works", async () => {
  const stack = join(STACKS, "Pulumi.dev.yaml");
  const { code, out, error } = await command(stack, "--new");
  expect([code, out]).toEqual([1, ""]);
  expect(error).toContain(`\`npx pulumi-etcd-update --stack ${stack} --lock etcd.lock.json --write-lock\``);
  const advice = /For a new cluster, add `(.*?)`/
    .exec(error)[1]
    .replace("etcd.lock.json", newCluster().lock)
    .split(" ");
  const state = async (...options: string[]) =>
    objectsIn((await command(stack, ...options)).out).find(({ metadata }) => metadata.name === "etcd-bootstrap").data;
  expect(await state(...advice)).toMatchObject({ ETCD_INITIAL_CLUSTER_STATE: "new" });
  expect(await state(...advice.slice(0, -1))).toMatchObject({ ETCD_INITIAL_CLUSTER_STATE: "existing" });
});

test("has the Services, the NetworkPolicy, the PodMonitor and the CronJob that the config asks for", async () => {
  const monitoring = { podMonitor: {}, rules: {} };
  const config = { service: { perMember: true }, networkPolicy: {}, monitoring, backup: { schedule: "@daily" } };
  const { out } = await synth(stackFile("around", { ...BASE, ...config }));
  expect(named(objectsIn(out))).toEqual(
    expect.arrayContaining(["Service db-0", "Service db-2", "NetworkPolicy db", "PodMonitor db", "CronJob db"]),
  );
});

test("names the files of another cluster that nothing replaces", async () => {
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
  [
    "--walk",
    () => ["--walk", "old.yaml", "new.yaml"],
    "--walk was removed. Edit the stack file, and run pulumi-etcd-update",
  ],
  ["--old-ca", () => ["stack.yaml", "--old-ca=a.pem"], "--old-ca was removed. Edit the stack file"],
  [
    "--restore",
    () => ["stack.yaml", "--restore", "a.db"],
    "--restore was removed. Name the snapshot in backup.restore.snapshot",
  ],
  ["--stopped", () => ["stack.yaml", "--stopped"], "--stopped was removed. Name the snapshot"],
  ["tls.ca", () => [join(STACKS, "Pulumi.hard-way.yaml")], "etcd:tls.ca: needs Pulumi"],
])("refuses %s", async (_, args, message) => {
  const { code, out, error } = await synth(...args());
  expect([code, out]).toEqual([1, ""]);
  expect(error).toContain(message);
});

test("what Kubernetes would refuse is written only with --no-validate", async () => {
  const bad = stackFile("bad.yaml", { pod: { tolerations: [{ operator: "exists" }] } });
  const error = expect.stringContaining('etcd:pod.tolerations[0].operator = "exists"');
  expect(await synth(bad)).toEqual({ code: 1, out: "", error });
  expect((await synth(bad, "--no-validate")).out).toContain("operator: exists");
});

test("the advice to run the update names the stack file and the lock file", async () => {
  const [stack, { lock }] = [stackFile("advice.yaml", { replicas: 3 }), newCluster()];
  const update = `npx pulumi-etcd-update --stack ${stack} --lock ${lock}`;
  expect((await command(stack, "--lock", lock)).error).toContain(`\`${update} --write-lock\``);
  await command(stack, "--lock", lock, "--new");
  expect((await command(stackFile("advice.yaml", { replicas: 5 }), "--lock", lock)).error).toContain(`\`${update}\``);
  expect((await command(stack, "--walk")).error).toContain("If the cluster has no lock file, move it to one first");
});
