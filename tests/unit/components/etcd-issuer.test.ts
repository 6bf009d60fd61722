import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdIssuer } from "../../../components";
import { issuerSecret } from "../../../components/providers/issuer-secret";
import { Command } from "../../../components/providers/session";
import { parseIssuer } from "../../../config";
import { labels } from "../../../manifests/labels";

let declared = [];

/** Returns the resources, with their parents' types and what they depend on. */
async function declare(program) {
  declared = [];
  const inputs = new Map();
  const newResource = ({ type, name, inputs: given }) => {
    inputs.set(`${type} ${name}`, given);
    return { id: name, state: { ...given, __ownerId: "id", __trustRevision: "1" } };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", false, "acme");
  const short = (type) => type.split(":").at(-1);
  const transformations = [({ type, name, opts, resource }) => void declared.push({ type, name, opts, resource })];
  await pulumi.runtime.runInPulumiStack(async () => void program({ transformations }));
  await pulumi.runtime.waitForRPCs();
  const titleOf = (resource) => {
    const found = declared.find((each) => each.resource === resource);
    return found && `${short(found.type)} ${found.name}`;
  };
  const described = async ({ type, name, opts, resource }) => [
    titleOf(resource),
    {
      inputs: inputs.get(`${type} ${name}`),
      parent: titleOf(opts.parent),
      after: (await Promise.all((await opts.dependsOn) ?? [])).map(titleOf),
    },
  ];
  return Object.fromEntries(await Promise.all(declared.map(described)));
}

test("the tree of a cluster shows its issuer, its certificates and its workload", async () => {
  const args = { workload: "PetSet", tls: { issuer: {}, clients: [{ name: "orders" }] } };
  const all = await declare((opts) => new EtcdCluster("db", args, opts));
  const under = (parent) => Object.keys(all).filter((title) => all[title].parent === parent);
  expect(under("EtcdCluster db")).toEqual(
    expect.arrayContaining(["EtcdIssuer db", "EtcdCertificates db", "EtcdWorkload db"]),
  );
  expect(under("EtcdIssuer db")).toEqual([
    "IssuerSecret db-1",
    "IssuedCa db-1",
    "Issuer db-root",
    "Certificate db-1",
    "Issuer db-1",
  ]);
  expect(under("EtcdCertificates db")).toContain("Certificate db-client-orders");
  expect(under("EtcdWorkload db")).toEqual(["PetSet db"]);
  // Pulumi deletes in the opposite order.
  expect(all["TrustBundle db"].after).toContain("Issuer db-1");
  expect(all["Certificate db-1"].after).toContain("IssuerSecret db-1");
  expect(all["IssuedCa db-1"].after).toContain("Certificate db-1");
  expect(all["Issuer db-1"].after).toContain("IssuedCa db-1");
});

test("the CA lives for ten years and keeps its key", async () => {
  const all = await declare((opts) => new EtcdIssuer("shop", { namespace: pulumi.output("shop") }, opts));
  expect(all["Certificate shop-1"].inputs).toMatchObject({
    metadata: { name: "shop-ca-1", namespace: "shop" },
    spec: { isCA: true, duration: "87600h", privateKey: { algorithm: "ECDSA", rotationPolicy: "Never" } },
  });
});

test("a ClusterIssuer below another issuer has no root of its own, and clusters take its output as it is", async () => {
  const all = await declare((opts) => {
    const args = {
      kind: "ClusterIssuer",
      generation: 2,
      issuerRef: pulumi.output({ kind: "ClusterIssuer", name: "company" }),
    };
    const { issuerRef } = new EtcdIssuer("shop", args, opts);
    new EtcdCluster("db", { tls: { issuerRef } }, opts);
  });
  expect(Object.keys(all).filter((title) => all[title].parent === "EtcdIssuer shop")).toEqual([
    "IssuerSecret shop-2",
    "IssuedCa shop-2",
    "IssuerUse shop-2",
    "Certificate shop-2",
    "ClusterIssuer shop-2",
  ]);
  expect(all["IssuerUse shop-2"].after).toEqual(expect.arrayContaining(["Certificate shop-2", "ClusterIssuer shop-2"]));
  expect(all["Certificate shop-2"].inputs.spec.issuerRef.name).toBe("company");
  expect(all["ClusterIssuer shop-2"].inputs.metadata.namespace).toBeUndefined();
  expect(all["Certificate db-peer"].inputs.spec.issuerRef).toMatchObject({ kind: "ClusterIssuer", name: "shop-ca-2" });
});

test("a generation that is an Output is refused", async () => {
  await declare(() => {
    expect(() => new EtcdIssuer("shop", { namespace: "shop", generation: pulumi.output(2) })).toThrow(
      "shop: etcd:generation = an Output: must be known",
    );
  });
});

describe("the check before the objects of an issuer", () => {
  const issuerOf = (args) => parseIssuer("shop", { namespace: "shop", ...args }).spec;
  const inputs = (args) => ({
    namespace: "shop",
    secretName: "shop-ca-1",
    issuer: issuerOf(args),
    path: "",
    stack: "ours",
  });
  const healthy = {
    serves: async () => true,
    missingPermissions: async () => [],
    get: async () => undefined,
    issuer: async () => undefined,
  };
  const check = (kube, olds, news) =>
    issuerSecret.check(
      { kube: { ...healthy, ...kube }, report: { warn() {} } },
      olds,
      news,
      new Command().sessionOf({}),
    );
  const owned = (owner, hasCa = true) => ({
    get: async (_, kind) =>
      kind === "Issuer" || (hasCa && kind === "Certificate")
        ? { metadata: { labels: labels({ name: "shop" }, "issuer"), annotations: { "pulumi-etcd/owner": owner } } }
        : undefined,
  });
  const below = inputs({ issuerRef: { name: "company" } });

  test.each([
    ["no cert-manager", { serves: async () => false }, {}, inputs(), "cert-manager is not installed"],
    ["missing rights", { missingPermissions: async (all) => all.slice(-1) }, {}, inputs(), "may not list pods"],
    [
      "the issuer of another stack",
      owned("theirs"),
      {},
      inputs(),
      "Issuer shop-ca-1 already exists and belongs to theirs",
    ],
    ["a parent that does not exist", {}, {}, below, 'issuerRef.name = "company": Issuer shop/company does not exist'],
    ["the same in the update of a program that was to create it", {}, {}, { ...below, awaits: true }, "does not exist"],
    ["another key", {}, inputs(), inputs({ privateKey: { algorithm: "RSA" } }), "Set etcd:generation to 2"],
  ])("refuses %s", async (_, kube, olds, news, message) => {
    await expect(check(kube, olds, news)).rejects.toThrow(message);
  });

  test.each([
    ["a renamed stack", owned("former"), inputs(), inputs()],
    ["a preview of a program that creates the parent", {}, {}, { ...below, awaits: true, dryRun: true }],
  ])("accepts %s", async (_, kube, olds, news) => {
    await expect(check(kube, olds, news)).resolves.toEqual({ route: {} });
  });

  test("imports its own issuer after a lost state", async () => {
    const { existing } = await check(owned("ours"), {}, inputs());
    expect(Object.keys(existing).sort()).toEqual(["Certificate shop-ca-1", "Issuer shop-ca-1", "Issuer shop-root"]);
  });

  test("reports a deleted object", async () => {
    const { drift } = await check(owned("ours", false), inputs(), inputs());
    expect(drift).toEqual([
      expect.stringContaining("Certificate shop/shop-ca-1 does not exist. Run `pulumi up --refresh`"),
    ]);
  });

  test("refuses an issuer that the state has under another name", async () => {
    const urn = (name) => `urn:pulumi:dev::shop::etcd:index:EtcdIssuer$IssuerSecret::${name}-1`;
    const news = { ...inputs(), knownAs: urn("old"), resourceUrn: urn("new") };
    await expect(check(owned("ours"), {}, news)).rejects.toThrow('aliases: [{ name: "old" }]');
  });
});
