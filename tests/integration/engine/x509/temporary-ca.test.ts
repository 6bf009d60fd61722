import { execFileSync } from "node:child_process";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KeySpec } from "../../../../config";
import { chainFault, purposesOf } from "../../../../engine/x509/chain";
import { certificateWithSerial, serialOf } from "../../../../engine/x509/revocation";
import { TemporaryCa } from "../../../../engine/x509/temporary-ca";

const now = Date.parse("2026-06-01T00:00:00Z");
const names = { commonName: "db", dnsNames: ["db.data.svc", "*.db-pods.data.svc"], ipAddresses: ["127.0.0.1", "::1"] };

const issue = (ca: TemporaryCa, key: KeySpec = { algorithm: "ECDSA", size: 256 }) =>
  ca.issue({ ...names, privateKey: { ...key, encoding: "PKCS8", rotationPolicy: "Always" } });

test.each<KeySpec>([{ algorithm: "RSA", size: 2048 }, { algorithm: "ECDSA", size: 384 }, { algorithm: "Ed25519" }])(
  "members accept its certificates, with a key of $algorithm",
  async (key) => {
    const ca = await TemporaryCa.create("db temporary CA", now);
    const leaf = await issue(ca, key);
    const purposes = purposesOf("peer");
    expect(chainFault(leaf.certificate, ca.certificate, { now, purposes })).toBeUndefined();
    const certificate = new X509Certificate(leaf.certificate);
    expect(certificate.checkPrivateKey(createPrivateKey(leaf.key))).toBe(true);
    expect(certificate.checkHost("db.data.svc")).toBe("db.data.svc");
    expect(certificate.checkIP("::1")).toBe("::1");
    expect(certificate.checkHost("other")).toBeUndefined();
  },
);

test("its certificates are valid for 30 days, on machines whose clock is an hour late, too", async () => {
  const ca = await TemporaryCa.create("db temporary CA", now);
  const { validFrom, validTo } = new X509Certificate((await issue(ca)).certificate);
  expect(new Date(validFrom).toISOString()).toBe("2026-05-31T23:00:00.000Z");
  expect(new Date(validTo).toISOString()).toBe("2026-07-01T00:00:00.000Z");
});

test.each(["#db", 'a "b", O=c', "a\\b"])("takes the common name %s literally", async (name) => {
  const ca = await TemporaryCa.create(name, now);
  expect(new X509Certificate(ca.certificate).toLegacyObject().subject).toEqual({ CN: name });
});

test("openssl accepts the chain", async () => {
  const ca = await TemporaryCa.create("db temporary CA", now);
  const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-test-"));
  try {
    writeFileSync(join(folder, "ca.pem"), ca.certificate);
    writeFileSync(join(folder, "leaf.pem"), (await issue(ca)).certificate);
    const time = ["-attime", String(now / 1000), "-x509_strict"];
    const verified = execFileSync("openssl", ["verify", ...time, "-CAfile", "ca.pem", "leaf.pem"], { cwd: folder });
    expect(verified.toString()).toBe("leaf.pem: OK\n");
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test.each(["0", "7f", "80", "f".repeat(40)])("the certificate that tests a revocation has the serial %s", (serial) => {
  expect(serialOf(new X509Certificate(certificateWithSerial(serial)))).toBe(serial);
});
