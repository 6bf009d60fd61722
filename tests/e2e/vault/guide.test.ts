import { type Change, describeChange, describeOnCluster, OVER_TLS, onScenario } from "../harness";
import { ALIASES, fingerprints, readSecret, readSerials } from "../harness/certificates/certificates";
import { backUpOnRequest, newSnapshot } from "../harness/operations/snapshots";
import { addUsers, BY_CERTIFICATE, expectUsers } from "../harness/operations/users";
import { readMetrics } from "./metrics";
import { Pki } from "./pki";

const APPLICATION = `etcd-client-${BY_CERTIFICATE}-cert`;
const EXPORTER = "etcd-metrics-exporter-cert";
const REISSUE = { ...OVER_TLS, renewed: [...ALIASES] } satisfies Partial<Change>;

describeOnCluster("three members with users, and the role of docs/vault.md", () => {
  const { step, current } = onScenario({ name: "vault", replicas: 3, issuerKind: "Issuer" });
  const first = (): Pki => new Pki(current(), "with-root");
  const second = (): Pki => new Pki(current(), "without-root");

  step("Vault has two PKIs, and the cluster runs without TLS", async () => {
    await Promise.all([first().create(), second().create()]);
    await addUsers(current());
    // The other user has no password, and comes with its certificate.
    const app = { name: "app", secretName: "user-app", permissions: [{ prefix: "/app/" }] };
    await current().stack.set({ "etcd:auth.users": JSON.stringify([app]) });
    await backUpOnRequest(current());
    await current().stack.up({ skipPreview: true });
  });

  let refusal = "";
  step("the default names are refused before any restart", async () => {
    const { stack } = current();
    const before = await current().pods();
    first().configure();
    await stack.unset("etcd:tls.qualifiedNamesOnly");
    refusal = (await stack.upRefused()).split("Diagnostics:").at(-1)!;
    expect(await current().pods()).toEqual(before);
  });

  test("the refusal quotes Vault once, and names the key that helps", () => {
    expect(refusal).toContain("tls.qualifiedNamesOnly");
    expect(refusal.match(/not allowed by this role/g)).toHaveLength(1);
  });

  describeChange("adding TLS", step, current, {
    name: "add",
    from: "http",
    to: "https",
    edit: async () => first().configure(),
    trusts: () => first().ca("pki_root"),
    unforeseen: /^trust bundle: add/,
  });

  let previous = "";
  step("a rotation restarts no member, and issues certificates that outlive their intermediate", async () => {
    const { stack } = current();
    const uids = async () => (await current().pods()).map(({ uid }) => uid);
    const [pods, before] = [await uids(), await readSerials(current())];
    await first().endingIntermediate();
    previous = await first().ca("pki_int");
    await stack.set({ "etcd:tls.rotate": "first" });
    await stack.up({ skipPreview: true });
    const after = await readSerials(current());
    expect(ALIASES.filter((alias) => after[alias] === before[alias])).toEqual([]);
    expect(await uids()).toEqual(pods);
  });

  describeChange("a renewed intermediate, with the same config", step, current, {
    ...REISSUE,
    name: "intermediate",
    edit: () => first().newIntermediate(),
    plans: [{ kind: "ask-chain", issuer: { kind: "Issuer", name: "with-root" } }],
    unforeseen: /^(reissue Certificate|wait until every member serves)/,
    passes: 0,
    trusts: () => first().ca("pki_root"),
  });

  step("every chain has the new intermediate instead of the previous one", async () => {
    const [renewed] = fingerprints(await first().ca("pki_int"));
    for (const alias of ALIASES) {
      const chain = fingerprints((await readSecret(current(), alias))!["tls.crt"]!);
      expect(chain).toContain(renewed);
      expect(chain).not.toContain(fingerprints(previous)[0]);
    }
  });

  describeChange("another root, which Vault does not return", step, current, {
    ...REISSUE,
    name: "root",
    edit: ({ stack }) => stack.set({ "etcd:tls.issuerRef.name": "without-root" }),
    trusts: () => second().ca("pki_int"),
    says: ["cannot tell whether the issuer has a new CA"],
    unforeseen: /^(trust bundle:|widen:|settle:)/,
    onlyGo: true,
  });

  step("a snapshot succeeds", async () => expect(await newSnapshot(current())).toMatch(/\.db$/));

  step(
    "an application and the exporter get certificates, and the bundle gets the root for clients in Node",
    async () => {
      await addUsers(current());
      await current().stack.unset("etcd:tls.client");
      await current().stack.set({
        "etcd:tls.client.allowedNames": "any",
        "etcd:tls.clients[0].name": BY_CERTIFICATE,
        "etcd:tls.certificates[0].alias": "metrics-exporter",
        "etcd:monitoring.tls": "true",
        "etcd:tls.trustedCAs[0].pem": await second().ca("pki_root"),
      });
      await current().stack.up({ skipPreview: true });
    },
  );

  step("the exporter's certificate reads the metrics of every member", async () => {
    for (const { address } of current().members)
      expect(await readMetrics(current(), address, EXPORTER)).toContain("etcd_server_has_leader 1");
  });

  step(
    "two more members join",
    async () => {
      await current().stack.set({ "etcd:replicas": "5" });
      await current().stack.up({ skipPreview: true });
      current().resize(5);
      await current().membersUp();
    },
    600_000,
  );

  step("users keep to their keys on every member, with certificates from Vault", () => {
    const domain = `${current().namespace}.svc.${current().environment.clusterDomain}`;
    return expectUsers(current(), APPLICATION, [`root.${domain}`, `${BY_CERTIFICATE}.${domain}`]);
  });
});
