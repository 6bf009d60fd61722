import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { EtcdAdapter, nodeTls } from "../../../../engine/adapters/etcd";
import { connectionProblems, type TrustChange } from "../../../../engine/certificates";
import { chainFault, MAX_CA_NAMES_BYTES, orderedFor, union } from "../../../../engine/x509";
import { Authority, type Leaf } from "../../../simulation/world/pki";
import { buildPki, type Pki, type PkiShape, pkiShapes } from "./drawn-pki";
import { describeWithEtcd, eventually, TestCluster, testMembers } from "./etcd-process";

jest.setTimeout(180_000);

const HOST = "etcd-0.etcd-pods.db.svc.cluster.local";
const names = { dnsNames: [HOST] };
const neutral = Authority.root("neutral");
const neutralLeaf = neutral.issue("etcd", { names });

let folder: string;
let cluster: TestCluster;

/** etcd reads these files at every handshake. */
function serve({ certificate, key }: Leaf): void {
  writeFileSync(join(folder, "cert"), certificate);
  writeFileSync(join(folder, "key"), key);
}

async function start(cas: string): Promise<void> {
  folder = mkdtempSync(join(tmpdir(), "etcd-pki-"));
  writeFileSync(join(folder, "trusted-ca"), neutral.certificate + cas);
  serve(neutralLeaf);
  const flags = ["cert", "key", "trusted-ca"].map((name) => `--${name}-file=${join(folder, name)}`);
  cluster = new TestCluster(await testMembers(1), flags, { client: "https", peer: "http" });
  cluster.start();
  await eventually(async () => (await fetch(`http://127.0.0.1:${cluster.members[0]!.metricsPort}/health`)).text());
}

/** Go's verdict. The client shows any certificate, however weak. */
function etcdAccepts({ certificate: cert, key }: Leaf): Promise<boolean> {
  serve(neutralLeaf);
  const place = { host: "127.0.0.1", port: cluster.members[0]!.clientPort, path: "/version", servername: HOST };
  const options = { ...place, ca: neutral.certificate, cert, key, ciphers: "DEFAULT:@SECLEVEL=0", agent: false };
  return new Promise((resolve) => {
    get(options, (answer) => resolve(answer.resume().statusCode === 200)).on("error", () => resolve(false));
  });
}

function engineConnects(leaf: Leaf, caBundle: string): Promise<boolean> {
  serve(leaf);
  const member = cluster.members[0]!;
  const etcd = new EtcdAdapter({ connect: async () => connect(member.clientPort, "127.0.0.1") });
  return etcd.status({ ...member, scheme: "https", credentials: { ...leaf, caBundle } }, 20_000).then(
    () => true,
    () => false,
  );
}

async function passes(to: Pki, from?: Pki): Promise<boolean> {
  const leaf = { path: "leaf", material: to.leaf };
  const live = from && { bundle: union(from.cas), server: async () => from.leaf };
  const change: TrustChange = { casPath: "ca", finalCas: to.cas, leaves: { server: leaf, client: leaf }, live };
  return (await connectionProblems(nodeTls, change)).length === 0;
}

function isValid({ certificate }: Leaf, cas: string): boolean {
  return !chainFault(certificate, cas, { now: Date.now(), purposes: ["client auth"] });
}

describeWithEtcd("the checks of certificates", () => {
  afterEach(async () => {
    await cluster.stop();
    rmSync(folder, { recursive: true });
  });

  test(`agree with real handshakes, for changes between drawn PKIs (ROLLOUT_SEED=${fc.readConfigureGlobal().seed})`, async () => {
    const drawn = await fc.sample(fc.record({ old: pkiShapes, next: pkiShapes, keepsSubjects: fc.boolean() }), {
      numRuns: process.env.PULUMI_ETCD_E2E_FULL ? 50 : 20,
      plugins: [fc.unbiased()],
    });
    const changes = drawn.map((shape, n) => ({
      shape: JSON.stringify(shape),
      from: buildPki(shape.old, `a${n}`, "old", HOST),
      to: buildPki(shape.next, shape.keepsSubjects ? `a${n}` : `b${n}`, "next", HOST),
    }));
    // One member does for all, because no two changes have a subject in common.
    await start(changes.map(({ from, to }) => from.cas + to.cas).join(""));
    const wrong: string[] = [];
    const seen = new Set<string>();
    for (const { shape, from, to } of changes) {
      const compare = (what: string, ours: boolean, real: boolean): boolean => {
        if (ours !== real) wrong.push(`${what}: ${real}, but the check says ${ours}: ${shape}`);
        seen.add(`${what}: ${real}`);
        return real;
      };
      const mixed = union(from.cas, to.cas);
      const works = async (pki: Pki): Promise<boolean> =>
        compare("etcd accepts", isValid(pki.leaf, mixed), await etcdAccepts(pki.leaf)) &&
        compare("the engine connects", await passes(pki), await engineConnects(pki.leaf, union(pki.cas)));
      if ([await works(from), await works(to)].includes(false)) continue;
      const staysConnected = (await engineConnects(from.leaf, mixed)) && (await engineConnects(to.leaf, mixed));
      compare("the change works", await passes(to, from), staysConnected);
    }
    expect(wrong).toEqual([]);
    for (const outcome of ["etcd accepts: false", "the engine connects: false", "the change works: true"])
      expect(seen).toContain(outcome);
  });

  test.each<[string, Partial<PkiShape["leaf"]>, Partial<PkiShape["leaf"]>, boolean]>([
    ["RSA-PSS", { key: "2048" }, { signature: "pss" }, true],
    ["RSA-PSS with a long salt", { key: "2048" }, { signature: "long salt" }, false],
    ["SHA-224", {}, { signature: "sha224" }, false],
    ["critical constraints on directory names", { extra: "our organization" }, {}, false],
  ])("agree with etcd on %s", async (_, ofCa, ofLeaf, isAccepted) => {
    const usual = {
      key: "P-256",
      signature: "sha256",
      life: "valid",
      extra: undefined,
      pathLength: undefined,
    } as const;
    const shape = {
      ...(await fc.sample(pkiShapes, { numRuns: 1 }))[0]!,
      twin: undefined,
      cas: [{ ...usual, ...ofCa }],
      leaf: { ...usual, ...ofLeaf },
    };
    const { cas, leaf } = buildPki(shape, "a", "old", HOST);
    await start(cas);
    expect([isValid(leaf, cas), await etcdAccepts(leaf)]).toEqual([isAccepted, isAccepted]);
  });

  test("refuse a change between CAs that OpenSSL confuses, but not the way out of one", async () => {
    const pkis = [Authority.root("same"), Authority.root("same")].map((ca) => ({
      cas: ca.certificate,
      leaf: ca.issue("etcd", { names }),
    }));
    const mixed = union(...pkis.map(({ cas }) => cas));
    const [first, second] = pkis.sort((a, b) => mixed.indexOf(a.cas) - mixed.indexOf(b.cas)) as [Pki, Pki];
    await start(mixed);
    expect(await engineConnects(second.leaf, mixed)).toBe(false);
    expect([await passes(first, second), await passes(second, first)]).toEqual([false, false]);
    for (const goal of pkis) {
      expect(await passes(goal, { cas: mixed, leaf: second.leaf })).toBe(true);
      expect(await engineConnects(goal.leaf, orderedFor(goal.leaf.certificate, mixed))).toBe(true);
    }
  });

  test("pass a bundle that still has the expired certificate of a renewed intermediate", async () => {
    const middle = neutral.intermediate("middle");
    const cas = middle.renewed({ notAfter: new Date("2021") }, neutral).certificate + neutral.certificate;
    const { certificate, key } = middle.issue("etcd", { names });
    const leaf = { certificate: certificate + middle.certificate, key };
    await start(cas);
    expect([await passes({ cas, leaf }), await engineConnects(leaf, cas)]).toEqual([true, true]);
  });

  test.each([
    [0, true],
    [2, false],
  ])("know how many CAs fit into a handshake: %i more than the limit", async (more, fits) => {
    // Each takes 100 bytes.
    const length = Math.floor(MAX_CA_NAMES_BYTES / 100) + more;
    const others = Array.from({ length }, (_, n) => Authority.root(String(n).padEnd(85, "x")).certificate).join("");
    await start(others);
    expect(await passes({ cas: neutral.certificate + others, leaf: neutralLeaf })).toBe(fits);
    expect(await etcdAccepts(neutralLeaf)).toBe(fits);
  });
});
