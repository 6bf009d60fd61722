import { kubernetesProviders } from "../../../components/providers/kubernetes";
import { toWire } from "../../../components/state/wire";
import { parseIssuer, parseSpec } from "../../../config";
import { renderCertificates } from "../../../manifests";

const urnOf = (type) => `urn:pulumi:old::shop::etcd:index:EtcdCluster$pulumi-nodejs:dynamic/etcd:${type}::db`;
const providersOf = (kube) => kubernetesProviders(() => ({ kube, report: { warn() {}, plan() {} } }));

describe.each([
  ["membership", "Membership", "spec"],
  ["ownership", "Ownership", "place"],
])("the deletion of %s", (kind, type, key) => {
  const { spec } = parseSpec({ name: "db", namespace: "shop" });
  const remove = (live, owner) => {
    const object = { kind: "StatefulSet", metadata: { name: "db", namespace: "shop" } };
    const workload = async () => live && { object, annotations: { "pulumi-etcd/owner": live.owner } };
    const outputs = toWire({ [key]: spec, owner, resourceUrn: urnOf(type) });
    return providersOf({ workload, get: async () => undefined })[kind].delete("id", outputs);
  };

  test.each([
    ["another stack has adopted the cluster", "acme/shop/new 2", "acme/shop/old 1"],
    ["a stack of the same name has", "acme/shop/old 2", "acme/shop/old 1"],
    ["somebody has recreated the workload", undefined, "acme/shop/old 1"],
    ["it was adopted, and the state has no owner", "acme/shop/new 2", undefined],
  ])("fails if %s", async (_, live, owner) => {
    await expect(remove({ owner: live }, owner)).rejects.toThrow(
      "pulumi state delete --yes --force --target-dependents 'urn:pulumi:old::shop::etcd:index:EtcdCluster::db'",
    );
  });

  test.each([
    ["the cluster is ours", { owner: "acme/shop/old 1" }, "acme/shop/old 1"],
    ["the stack was renamed", { owner: "acme/shop/renamed 1" }, "acme/shop/old 1"],
    ["it is ours, and the state has no owner", { owner: "acme/shop/old 1" }, undefined],
    ["the workload is gone", undefined, "acme/shop/old 1"],
  ])("succeeds if %s", async (_, live, owner) => {
    await expect(remove(live, owner)).resolves.toBeUndefined();
  });
});

describe("the key of a shared issuer", () => {
  const certificatesOf = (namespace, name = "team-ca-1") =>
    renderCertificates(parseSpec({ namespace, tls: { issuerRef: { kind: "ClusterIssuer", name } } }).spec);
  const kubeWith = (certificates) => ({
    list: async (_, kind, namespace) => (kind === "Certificate" && namespace === undefined ? certificates : []),
    get: async () => undefined,
    serves: async () => true,
    missingPermissions: async () => [],
  });
  const remove = (certificates) =>
    providersOf(kubeWith(certificates)).issuerUse.delete(
      "id",
      toWire({
        kind: "ClusterIssuer",
        namespace: "cert-manager",
        secretName: "team-ca-1",
        resourceUrn: urnOf("IssuerUse"),
      }),
    );

  test("is not deleted while it signs for a cluster", async () => {
    await expect(remove(certificatesOf("orders"))).rejects.toThrow(
      /ETCD_DELETION_BLOCKED.*ClusterIssuer team-ca-1, which still signs Certificate orders\/etcd-server-cert/,
    );
  });

  test("is deleted once the cluster has moved, as the error advises", async () => {
    await expect(remove(certificatesOf("orders", "second-ca-1"))).resolves.toBeUndefined();
  });

  const nextGeneration = async (certificates) => {
    const issuer = parseIssuer("team", { kind: "ClusterIssuer", generation: 2 }).spec;
    const names = certificatesOf("own").map(({ metadata }) => `Certificate own/${metadata.name}`);
    const secret = { namespace: "cert-manager", secretName: "team-ca-2", certificateName: "team-ca-2" };
    const state = { former: { secretName: "team-ca-1" }, recorded: { names, uids: [] } };
    const news = {
      ...secret,
      ...state,
      issuer,
      path: "",
      stack: "a",
      dryRun: true,
      resourceUrn: urnOf("IssuerSecret"),
    };
    return (await providersOf(kubeWith(certificates)).issuerSecret.check({}, toWire(news))).failures;
  };

  test("is not replaced while it signs for a cluster of another stack", async () => {
    expect(await nextGeneration([...certificatesOf("own"), ...certificatesOf("orders")])).toEqual([
      { property: "", reason: expect.stringContaining("still signs Certificate orders/") },
    ]);
  });

  test("is replaced if all its clusters move with it", async () => {
    expect(await nextGeneration(certificatesOf("own"))).toEqual([]);
  });
});
