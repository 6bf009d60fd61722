import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type LeafFiles, type PemLeaf, readCas, readLeaf } from "../../../../config";
import { Authority } from "../../../simulation/world/pki";
import { FORMS, openssl, selfSigned } from "../../config/pem/saved";
import { describeWithEtcd, eventually, TestCluster, testMembers } from "./etcd-process";

jest.setTimeout(60_000);

describeWithEtcd("a member", () => {
  let folder: string;
  let cluster: TestCluster | undefined;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "etcd-pem-"));
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(folder, { recursive: true });
  });

  /** The member reads the files at every handshake that names a server. */
  function install({ certificate, key }: LeafFiles): void {
    writeFileSync(join(folder, "cert"), certificate);
    writeFileSync(join(folder, "key"), key);
  }

  function health(ca: string, { certificate: cert, key }: PemLeaf): Promise<number | undefined> {
    const place = { host: "127.0.0.1", port: cluster!.members[0]!.clientPort, path: "/health", servername: "own" };
    const options = { ...place, ca, cert, key, agent: false, signal: AbortSignal.timeout(5000) };
    return new Promise((resolve, reject) => {
      get(options, (answer) => resolve(answer.resume().statusCode)).on("error", reject);
    });
  }

  test("serves what is written from any form of any kind of key", async () => {
    const root = Authority.root("root");
    const middle = root.intermediate("middle");
    const ec = middle.issue("own", { names: { dnsNames: ["own"] }, encoding: "PKCS1" });
    const reversed = { ...ec, certificate: middle.certificate + ec.certificate };
    const own = ["RSA", "ED25519", "EC ec_paramgen_curve:P-521"].map((algorithm) => selfSigned(algorithm));
    const ca = readCas([root, ...own].map(({ certificate }) => `\uFEFF${certificate.trim()}`).join(""));
    writeFileSync(join(folder, "trusted-ca"), ca);
    const client = readLeaf(reversed);
    install(client);
    const flags = ["cert", "key", "trusted-ca"].map((name) => `--${name}-file=${join(folder, name)}`);
    cluster = new TestCluster(await testMembers(1), flags, { client: "https", peer: "http" });
    cluster.start();
    await eventually(async () => expect(await health(ca, client)).toBe(200));

    install({ ...client, key: `\uFEFF${client.key}` });
    await expect(health(ca, client)).rejects.toThrow("alert internal error");

    const explicit = { ...reversed, key: openssl("ec -in key -param_enc explicit", ec).toString() };
    const pkcs1 = { ...own[0]!, key: openssl("pkey -in key -traditional", own[0]).toString() };
    for (const { certificate, key } of [reversed, explicit, pkcs1, ...own]) {
      for (const [form, save] of FORMS) {
        const written = readLeaf({ certificate: save(certificate), key: save(key) });
        install(written);
        expect([form, await health(ca, written)]).toEqual([form, 200]);
      }
    }
  });
});
