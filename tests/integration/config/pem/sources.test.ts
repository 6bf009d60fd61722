import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stackSource } from "../../../../commands/synth/locked";
import { copiedSecret } from "../../../../components/providers/copied-secret";
import { type EtcdSpec, parseSpec, type SavedFile } from "../../../../config";
import { Cluster, readTrustedCas } from "../../../../engine/cluster";
import type { Ports } from "../../../../engine/ports";
import { checkGivenSecrets, wantedCopy } from "../../../../engine/sources/given-secrets";
import { fingerprint } from "../../../../manifests";
import { Authority } from "../../../simulation/world/pki";
import { der, FORMS, openssl } from "./saved";

type Files = Record<"certificate" | "key" | "ca", SavedFile>;

const root = Authority.root("root");
const middle = root.intermediate("middle");
const leaf = middle.issue("leaf");
const ca = root.certificate;
const clean = { certificate: leaf.certificate + middle.certificate, key: leaf.key, ca };

const base64 = (file: SavedFile): string => Buffer.from(file).toString("base64");

function specWith(...trustedCAs: object[]): EtcdSpec {
  return parseSpec({ namespace: "db", tls: { secrets: { server: "s", peer: "p", client: "corp" }, trustedCAs } }).spec;
}

/** With the Secret `corp`, its copy, and a ConfigMap that has its CA. */
function clusterWith(corp: Files, spec = specWith(), copy = corp): Cluster {
  const get = async (_: string, kind: string, __: string, name: string) => {
    const files = name === "corp" ? corp : copy;
    const data = { "tls.crt": base64(files.certificate), "tls.key": base64(files.key), "ca.crt": base64(files.ca) };
    if (kind === "Secret") return { metadata: { name }, data };
    return typeof files.ca === "string" ? { data: { "ca.crt": files.ca } } : { binaryData: data };
  };
  const ports = { kube: { get, secretMaterial: async () => copy }, clock: { now: Date.now } };
  return new Cluster(ports as unknown as Ports, spec);
}

async function refusal(files: Partial<Files>, spec?: EtcdSpec): Promise<string | undefined> {
  const problems = await checkGivenSecrets(clusterWith({ ...clean, ...files }, spec));
  return problems.find(({ path }) => path === "etcd:tls.secrets.client")?.rule;
}

const folder = mkdtempSync(join(tmpdir(), "etcd-pem-"));
afterAll(() => rmSync(folder, { recursive: true }));

test.each(FORMS)("every source gives the same PEM for files with %s", async (_, save) => {
  const files = { certificate: save(middle.certificate + leaf.certificate), key: save(leaf.key), ca: save(ca) };
  expect(await refusal(files)).toBeUndefined();
  expect((await wantedCopy(clusterWith(files), "client")).material).toEqual(clean);
  const pem = typeof files.ca === "string" ? files.ca : base64(files.ca);
  const spec = specWith({ pem }, { configMap: { name: "corp" } }, { secret: { name: "corp" } });
  expect(await readTrustedCas(clusterWith(files, spec))).toEqual([ca, ca, ca]);
  writeFileSync(join(folder, "ca"), files.ca);
  writeFileSync(join(folder, "stack.yaml"), "config:\n  etcd:replicas: 1\n");
  expect(stackSource(join(folder, "stack.yaml"), { lock: "lock.json", ca: join(folder, "ca") }).ca).toBe(ca);
});

test("a refusal names the object, the key in it and the cause", async () => {
  const key = openssl("pkcs8 -topk8 -in key -passout pass:word", leaf);
  expect(await refusal({ key })).toMatch(/^Secret db\/corp .*tls\.key.*passphrase/);
  await expect(wantedCopy(clusterWith({ ...clean, key }), "client")).rejects.toThrow(/db\/corp .*tls\.key.*passphrase/);
  const cut = { ca: ca + ca.slice(0, 99) };
  expect(await refusal(cut)).toMatch(/^Secret db\/corp .*ca\.crt.*truncated/);
  const trusting = specWith({ configMap: { name: "corp" } });
  await expect(refusal(cut, trusting)).rejects.toThrow(/ConfigMap db\/corp .*ca\.crt.*truncated/);
});

test("a ca.crt without certificates is refused only if the CA is needed", async () => {
  expect(await refusal({ ca: "null" })).toMatch(/ca\.crt.*neither PEM nor DER/);
  expect(await refusal({ ca: "null" }, specWith({ pem: ca }))).toBeUndefined();
});

test("an encoded key in the config is refused and not shown", () => {
  for (const file of [ca + leaf.key, der(leaf.key), der(leaf.key).subarray(0, 90)]) {
    expect(() => specWith({ pem: base64(file) })).toThrow("trustedCAs[0].pem: must not contain a private key");
  }
});

test.each<[string, Partial<typeof clean>, boolean]>([
  ["clean files stays", {}, false],
  ["files with empty lines stays", { certificate: `${leaf.certificate}\n${middle.certificate}`, ca: ca.trim() }, false],
  ["a key with a byte order mark is rewritten", { key: `\uFEFF${leaf.key}` }, true],
  ["a CA with its key is rewritten", { ca: ca + leaf.key }, true],
])("a verbatim copy of %s", async (_, change, isRewritten) => {
  const files = { ...clean, ...change };
  const { ports, spec } = clusterWith(files);
  const olds = { spec, alias: "client", secretName: "copy", fingerprint: fingerprint(files.certificate) };
  const found = await copiedSecret.check!(ports as never, olds as never, olds as never);
  expect(copiedSecret.diff(olds as never, { ...olds, ...found } as never)).toBe(isRewritten);
});
