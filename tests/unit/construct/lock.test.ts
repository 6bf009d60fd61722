import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { App, Chart, JsonPatch } from "cdk8s";
import { run } from "../../../commands/synth/command";
import { DEFAULT_VERSION, parseSpec } from "../../../config";
import { EtcdCluster } from "../../../construct";
import { readLock, writeLock } from "../../../construct/lock-file";
import { objectKey, renderBackup } from "../../../manifests";
import { Authority } from "../../simulation/world/pki";

let folder = "";
let lock = "";
let printed = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "lock-"));
  lock = join(folder, "etcd.lock.json");
  printed = [];
  jest.spyOn(console, "warn").mockImplementation((line) => printed.push(line));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
  jest.restoreAllMocks();
});

function synthesize(props, namespace?) {
  const chart = new Chart(new App(), "shop", { namespace });
  const etcd = new EtcdCluster(chart, "etcd", { lock, ...props });
  return { etcd, chart, objects: chart.toJson() };
}

const bootstrapOf = ({ objects }) =>
  objects.find(({ metadata }) => metadata.name === "etcd-bootstrap").data.ETCD_INITIAL_CLUSTER_STATE;
const TLS = { tls: { issuer: {}, clients: [{ name: "orders" }] } };

test("`new` creates the lock file, and opens the bootstrap settings only until the first update", () => {
  expect(() => synthesize({ lock })).toThrow(/^ETCD_LOCK_FILE: .* does not exist/);
  expect(existsSync(lock)).toBe(false);
  expect(bootstrapOf(synthesize({ lock, new: true }))).toBe("new");
  expect(readLock(lock).spec.version).toBe(DEFAULT_VERSION);
  expect(bootstrapOf(synthesize({ lock }))).toBe("existing");
  writeLock(lock, { ...readLock(lock), serial: 1 });
  expect(bootstrapOf(synthesize({ lock, new: true }))).toBe("existing");
  expect(printed.at(-1)).toMatch(/new = true: has no effect/);
});

test("every warning is printed", () => {
  const { etcd } = synthesize({ new: true, ...TLS, service: { type: "NodePort" } });
  expect(printed).toContainEqual(
    expect.stringMatching(/^shop\/etcd: service.type = "NodePort": .*has no name for them/),
  );
  expect(printed).toHaveLength(etcd.warnings.length);
});

test.each([false, true])("changed props change no object and no endpoint (new: %s)", (isNew) => {
  synthesize({ lock, new: true });
  const [before, after] = [synthesize({ lock, new: isNew }), synthesize({ lock, new: isNew, ...TLS })];
  expect([after.objects, after.etcd.endpoints]).toEqual([before.objects, before.etcd.endpoints]);
  const { clientSecretName, clientSecretNames, trustBundleName } = after.etcd;
  expect([clientSecretName, clientSecretNames, trustBundleName]).toEqual([undefined, {}, undefined]);
  expect(after.etcd.warnings.map(({ path }) => path)).toContain("etcd:lock");
  expect(before.etcd.warnings.map(({ path }) => path)).not.toContain("etcd:lock");
  expect(printed.at(-1)).toMatch(/^shop\/etcd: lock = .*Run `npx pulumi-etcd-update`/);
});

test("patches apply to the objects of the lock", () => {
  const template = ({ etcd }) => etcd.workload.toJson().spec.template;
  const locked = synthesize({ ...TLS, new: true });
  locked.etcd.workload.addJsonPatch(JsonPatch.add("/spec/template/spec/priority", 1));
  expect(template(locked).spec.priority).toBe(1);
});

test.each([
  [{}, "production"],
  [{ name: "other" }, "staging"],
])("a lock file that was copied from another cluster is an error until it is deleted: %j in %s", (props, namespace) => {
  synthesize({ lock, new: true }, "staging");
  const copy = () => synthesize({ lock, new: true, ...props }, namespace).etcd.workload.metadata;
  expect(copy).toThrow(/^ETCD_LOCK_FILE: .* belongs to the cluster staging\/etcd.*delete it/);
  rmSync(lock);
  expect(copy()).toMatchObject({ name: "etcd", namespace, ...props });
});

test("the trust bundle stays missing if the CA is passed after the lock file was created", () => {
  const props = { lock, new: true, tls: { issuerRef: { name: "corp" } } };
  synthesize(props);
  const ca = Authority.root("corp").certificate;
  expect(synthesize({ ...props, ca }).etcd.missing[0].why).toContain("delete that file first");
  rmSync(lock);
  expect(synthesize({ ...props, ca }).etcd.missing).toEqual([]);
});

test("the alerts are escaped in a Helm chart, and nowhere else", () => {
  const alerts = () => {
    const chart = new Chart(new App({ outdir: join(folder, "templates") }), "shop");
    new EtcdCluster(chart, "etcd", { lock, new: true, monitoring: { podMonitor: {}, rules: {} } });
    return JSON.stringify(chart.toJson());
  };
  const plain = alerts();
  writeFileSync(join(folder, "Chart.yaml"), "");
  const parts = alerts().split("{{`{{`}}");
  expect([plain.includes("{{ $value"), parts.some((part) => part.includes("{{"))]).toEqual([true, false]);
  expect(parts.join("{{")).toBe(plain);
});

test("the cluster is in the namespace of its chart", () => {
  const { objects, etcd } = synthesize({ lock, new: true }, "staging");
  expect(new Set(objects.map(({ metadata }) => metadata.namespace))).toEqual(new Set(["staging"]));
  expect([objects.some(({ kind }) => kind === "Namespace"), etcd.endpoints[0]]).toEqual([
    false,
    expect.stringContaining(".staging."),
  ]);
});

test.each([
  ["CRLF", (text) => text.replaceAll("\n", "\r\n")],
  ["a byte order mark", (text) => `\ufeff${text}`],
  [
    "other indentation and order of keys",
    (text) => JSON.stringify(Object.fromEntries(Object.entries(JSON.parse(text)).reverse())),
  ],
])("a lock file with %s is read", (_, save) => {
  synthesize({ lock, new: true });
  const { objects } = synthesize({ lock });
  writeFileSync(lock, save(readFileSync(lock, "utf8")));
  expect(synthesize({ lock }).objects).toEqual(objects);
});

test("a lock file in UTF-16 is refused until it is saved in UTF-8", () => {
  synthesize({ lock, new: true });
  const { objects } = synthesize({ lock });
  writeFileSync(lock, `\ufeff${readFileSync(lock, "utf8")}`, "utf16le");
  expect(() => synthesize({ lock })).toThrow(/is not in UTF-8.*Save it in UTF-8/s);
  writeFileSync(lock, readFileSync(lock, "utf16le"));
  expect(synthesize({ lock }).objects).toEqual(objects);
});

test.each([
  ['{"name": "shop"}', "is not a lock file"],
  ["import x", "is not a lock file"],
  ['{"format": 2}', "is from a later release"],
])("the file %s is neither used nor counted as damaged", (text, message) => {
  writeFileSync(lock, text);
  expect(() => synthesize({ lock, new: true })).toThrow(
    expect.objectContaining({ message: expect.stringContaining(message), isDamaged: false }),
  );
  expect(readFileSync(lock, "utf8")).toBe(text);
});

test("pulumi-etcd-synth deletes the files of objects that have left its lock, and no others", async () => {
  const [stack, out] = [join(folder, "stack.yaml"), join(folder, "deploy")];
  writeFileSync(stack, JSON.stringify({ config: { "etcd:tls": TLS.tls } }));
  const synth = (...more) => run([stack, "--lock", lock, "-o", out, ...more], { out: () => {}, error: () => {} });
  expect([await synth(), await synth("--new")]).toEqual([1, 0]);
  writeFileSync(join(out, "Certificate.mine.k8s.yaml"), "kind: Certificate\n");
  writeLock(lock, { ...readLock(lock), objects: readLock(lock).objects.filter(({ kind }) => kind !== "Certificate") });
  expect(await synth()).toBe(0);
  expect(readdirSync(out).filter((file) => file.startsWith("Certificate"))).toEqual(["Certificate.mine.k8s.yaml"]);
});

describe("for Argo CD and Flux", () => {
  const retention = { count: 3 };
  const backups = [{ s3: { bucket: "etcd" } }, { volume: { claim: "shared" } }, {}].map((place) => ({
    schedule: "@daily",
    retention,
    ...place,
  }));

  test.each(backups)("no object has what Flux substitutes: %j", (backup) => {
    const { objects } = synthesize({ new: true, ...TLS, backup, monitoring: { podMonitor: {}, rules: {} } });
    expect(JSON.stringify(objects).match(/\$\{.*?\}|\$\$/g)).toBeNull();
  });

  test.each([{}, { KUBERNETES_CA: "first line\nsecond line", IN_USE: "etcd-1.db" }])(
    "the script computes what that of Pulumi does: %j",
    (env) => {
      const config = { backup: backups[0] };
      const values = (cronJob) => {
        const scripts = JSON.stringify(cronJob)
          .match(/"(?:[^"\\]|\\.)*"/g)
          .map((text) => JSON.parse(text));
        const lines = scripts.flatMap((text) => text.split("\n")).filter((line) => /^\s*(suffix|kept)=/.test(line));
        expect(lines).toHaveLength(2);
        const script = ["new=n; all=a", ...lines, 'echo "$suffix$kept"'].join("\n");
        return execFileSync("sh", ["-euc", script], { env: { PATH: process.env.PATH, ...env }, encoding: "utf8" });
      };
      expect(values(synthesize({ ...config, new: true }).objects.find(({ kind }) => kind === "CronJob"))).toBe(
        values(renderBackup(parseSpec(config).spec)[0]),
      );
    },
  );

  test("the claim template has its kind, and a PVC that is Pending does not count", () => {
    const { etcd, objects } = synthesize({ new: true, backup: backups[2] });
    expect(etcd.workload.toJson().spec.volumeClaimTemplates[0]).toMatchObject({
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
    });
    const claim = objects.find(({ kind }) => kind === "PersistentVolumeClaim");
    expect(claim.metadata.annotations).toMatchObject({ "argocd.argoproj.io/ignore-healthcheck": "true" });
  });
});

describe("what cannot be replaced is kept by Argo CD, Flux and Helm", () => {
  const KEPT = {
    "argocd.argoproj.io/sync-options": expect.stringContaining("Prune=false,Delete=false"),
    "kustomize.toolkit.fluxcd.io/prune": "disabled",
    "helm.sh/resource-policy": "keep",
  };
  const keptOf = ({ objects }) => objects.filter(({ metadata }) => metadata.annotations["helm.sh/resource-policy"]);

  test("the Namespace, the CA and the PVC for snapshots, and nothing that an update removes by a commit", () => {
    const kept = keptOf(synthesize({ ...TLS, new: true, backup: { schedule: "@daily" } }));
    expect(kept.map(objectKey)).toEqual([
      "Namespace etcd",
      "Certificate etcd-issuer-ca-1",
      "PersistentVolumeClaim etcd-backups",
    ]);
    for (const { metadata } of kept) expect(metadata.annotations).toMatchObject(KEPT);
  });

  test("also with the lock file of an earlier release, before any update", () => {
    const release = join(__dirname, "../releases/0.7.0");
    const [props, file] = ["props.json", "etcd.lock.json"].map((name) => join(release, name));
    const { namespace } = readLock(file).spec;
    const kept = keptOf(synthesize({ ...JSON.parse(readFileSync(props, "utf8")), lock: file }, namespace));
    expect(kept.map(objectKey)).toContain("Certificate etcd-issuer-ca-1");
  });

  test("together with the user's other sync options", () => {
    const annotations = { "argocd.argoproj.io/sync-options": "Prune=confirm,Validate=false" };
    const ca = keptOf(synthesize({ ...TLS, new: true, commonMetadata: { annotations } })).at(-1);
    expect(ca.metadata.annotations["argocd.argoproj.io/sync-options"]).toBe("Validate=false,Prune=false,Delete=false");
  });
});

test("a lock file that cannot be written is explained", () => {
  mkdirSync(`${lock}.tmp`);
  expect(() => synthesize({ new: true })).toThrow(/^ETCD_LOCK_FILE: .* cannot be written .*#test-a-chart/);
});

test("a new cluster gets a quota that fits its volumes, and must not set a larger one", () => {
  const storage = { size: "1Gi" };
  expect(() => synthesize({ new: true, storage, settings: { quota: "1Gi" } })).toThrow(/^settings.quota.*does not fit/);
  expect(JSON.stringify(synthesize({ new: true, storage }).objects)).toContain("--quota-backend-bytes=");
  expect(synthesize({ storage }).etcd.warnings.map(({ path }) => path)).not.toContain("etcd:lock");
});
