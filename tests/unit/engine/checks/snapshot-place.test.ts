import { X509Certificate } from "node:crypto";
import { describeProblem, parseSpec } from "../../../../config";
import { checkBackupPlace, checkRestoreSource } from "../../../../engine/checks/snapshot-place";
import { authority } from "../../../simulation/world/leaves";

const CA = authority("ca-a").certificate;
const CONF = "[vault]\ntype = crypt\npassword = do-not-print\n\n[azure]\ntype = azureblob\n";
const remote = { path: "vault:etcd", secretName: "storage" };

/** `files`: those of the Secret `storage`. */
async function said(backup: object, files?: Record<string, string | Buffer>, check = checkBackupPlace) {
  const { spec } = parseSpec({ namespace: "data", backup: { schedule: "@daily", ...backup } });
  const lines: string[] = [];
  const data = Object.fromEntries(
    Object.entries(files ?? {}).map(([key, file]) => [key, Buffer.from(file).toString("base64")]),
  );
  const get = async (_, kind, name) => (files && kind === "Secret" && name === "storage" ? { data } : undefined);
  const problems = await check({ spec, get, ports: { report: { warn: (line) => lines.push(line) } } } as never);
  return [...lines, ...problems.map(describeProblem)].join("\n");
}

test.each([CONF, `\uFEFF${CONF.replaceAll("\n", "\r\n")}`])("a remote is found in %j", async (conf) => {
  expect(await said({ remote }, { "rclone.conf": conf })).toBe("");
});

test.each([
  [
    undefined,
    /remote.secretName = "storage": there is no such Secret.*create secret generic storage --from-file=rclone.conf/,
  ],
  [{ config: CONF }, /has no key rclone.conf/],
  [{ "rclone.conf": Buffer.from(CONF, "utf16le") }, /is not in UTF-8/],
  [{ "rclone.conf": "# Encrypted\n\nRCLONE_ENCRYPT_V0:\nabc" }, /has a password/],
  [{ "rclone.conf": CONF.replace("vault", "valut") }, /remote.path = "vault:etcd": .* no remote vault.*: valut, azure/],
])("a remote is refused with the Secret %#", async (files, problem) => {
  const text = await said({ remote }, files);
  expect(text).toMatch(problem);
  expect(text).not.toContain("do-not-print");
});

test("the remote of a restore is checked under its own key", async () => {
  const restore = { snapshot: "a.db", from: { remote } };
  expect(await said({ restore }, undefined, checkRestoreSource)).toContain(
    "etcd:backup.restore.from.remote.secretName",
  );
});

test.each([
  [{ "ca.crt": `\uFEFF${CA}` }, /^$/],
  [{ "tls.crt": CA }, /s3.ca.secret.key = "ca.crt": Secret storage has no such key.*: tls.crt/],
  [{ "ca.crt": "hello" }, /this key of Secret storage/],
  [{ "ca.crt": new X509Certificate(CA).raw }, /is not PEM in UTF-8/],
])("the CA of a storage: %#", async (files, problem) => {
  expect(await said({ s3: { bucket: "backups", ca: { secret: { name: "storage" } } } }, files)).toMatch(problem);
});

test("a provider in the Secret, which rclone never sees, gets a warning", async () => {
  const [s3, files] = [{ bucket: "backups", secretName: "storage" }, { RCLONE_S3_PROVIDER: "GCS" }];
  expect(await said({ s3 }, files)).toBe(
    "RCLONE_S3_PROVIDER in Secret storage has no effect: set etcd:backup.s3.provider",
  );
  expect(await said({ s3: { ...s3, provider: "GCS" } }, files)).toBe("");
});

test.each([
  [{ s3: { bucket: "backups", provider: "minio" } }, /provider = "minio": .* Write Minio/],
  [{ s3: { bucket: "backups", ca: {} } }, /s3.ca = .*either `configMap` or `secret`/],
  [{ remote: { ...remote, path: "backups/etcd" } }, /must be a remote name/],
  [{ remote: { ...remote, path: "vault:$(reboot)" } }, /must be a remote name/],
  [{ remote, s3: { bucket: "backups" } }, /cannot be combined with etcd:backup.s3/],
  [{ remote, volume: { size: "1Gi" } }, /cannot be combined with etcd:backup.remote/],
])("the config %j is refused", async (backup, problem) => {
  await expect(said(backup)).rejects.toThrow(problem);
});

test("a Secret for a bucket with nothing that rclone reads gets a warning", async () => {
  expect(await said({ s3: { bucket: "backups", secretName: "storage" } }, { accessKey: "a" })).toContain(
    "lacks AWS_ACCESS_KEY_ID",
  );
});

test.each([
  [{ data: { "ca.crt": CA } }, /^$/],
  [{ binaryData: { "ca.crt": btoa(CA) } }, /^$/],
  [{ data: { "other.crt": CA } }, /s3.ca.configMap.key = "ca.crt": ConfigMap trust has no such key/],
])("a CA in a ConfigMap: %#", async (fields, expected) => {
  const s3 = { bucket: "snapshots", endpoint: "https://s3.example.com", ca: { configMap: { name: "trust" } } };
  const { spec } = parseSpec({ backup: { schedule: "@daily", s3 } });
  const problems = await checkBackupPlace({ spec, get: async () => ({ kind: "ConfigMap", ...fields }) });
  expect(problems.map(describeProblem).join()).toMatch(expected);
});
