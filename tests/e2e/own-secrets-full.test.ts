import { describeChange, describeOnCluster, OVER_TLS, onScenario, type Scenario } from "./harness";
import { expectNoFailures } from "./harness/cases/clients";
import { ownIssuerObjects } from "./harness/certificates/admission";
import { caOf } from "./harness/certificates/issuers";
import { etcdctl } from "./harness/load/etcdctl";
import { underLoad } from "./harness/operations/under-load";

const ROOT = { name: "root", password: "9b1d7e3c5a8f2c4e6b0d7a9f3f9c1e7a5b2d8c4f6e0a4c21" };

/** The Secrets have fixed names, so Pulumi deletes one before it creates it with another password. */
const PROGRAM = `
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, readStackConfig } from "pulumi-etcd";

const config = readStackConfig();
const secret = (username: string, password: string) =>
  new k8s.core.v1.Secret(username, {
    metadata: { name: "user-" + username, namespace: config.namespace },
    stringData: { username, password },
  }).metadata;
const root = secret("root", "${ROOT.password}");
const orders = secret("orders", "password-of-the-" + new pulumi.Config("shop").require("season"));
const users = [{ name: "orders", secretName: orders.name, permissions: [{ prefix: "/orders/" }] }];
const cluster = new EtcdCluster("etcd", { ...config, namespace: orders.namespace, auth: { secretName: root.name, enabled: true, users } });
const { endpoints, members, clientSecretName, caBundle, trustHoldsUntil, trust, conditions, lastOperation } = cluster;

export = { endpoints, members, ...(config.tls && { clientSecretName, caBundle, trustHoldsUntil }), trust, conditions, lastOperation };
`;

describeOnCluster("three members in a program that declares its own Secrets", () => {
  const options = { name: "own-secrets", replicas: 3, issuerKind: "Issuer", program: PROGRAM } as const;
  const { step, current } = onScenario(options, (scenario) => {
    scenario.user = ROOT;
    // As docs/reference/client-libraries.md says for clients with a password, which these need while there is no TLS.
    return scenario.stack.set({ "shop:season": "spring", "etcd:extraArgs": JSON.stringify({ "bcrypt-cost": "4" }) });
  });
  const identities = (...further: string[]): Promise<string[]> =>
    current().kube.identities(current().namespace, [
      ["apps/v1", "StatefulSet"],
      ...["Service", "PersistentVolumeClaim", ...further].map((kind): [string, string] => ["v1", kind]),
    ]);
  const withCa = (generation: number) => ({
    edit: ({ stack }: Scenario) => stack.set({ "etcd:tls.issuer.generation": String(generation) }),
    trusts: ({ kube, namespace }: Scenario) => caOf(kube, `etcd-issuer-ca-${generation}`, namespace),
    furtherObjects: ownIssuerObjects(generation),
  });
  let created: string[];

  step("created without TLS", () => current().stack.up({ skipPreview: true }));

  step("has a workload, two Services and three PVCs", async () => {
    created = await identities();
    expect(created).toHaveLength(6);
  });

  describeChange("adding TLS", step, current, { name: "add", from: "http", to: "https", ...withCa(1) });

  step("a new password replaces only its Secret, and clients keep their locks", async () => {
    const { stack } = current();
    const before = await identities("Pod", "Secret");
    await stack.set({ "shop:season": "summer" });
    const seen = await underLoad(current(), "password", OVER_TLS, () => stack.up());
    const after = await identities("Pod", "Secret");
    expect(before.filter((each) => !after.includes(each))).toEqual([expect.stringMatching(/^Secret user-orders /)]);
    expectNoFailures(seen);
    expect(seen.lost).toEqual([]);
    const put = (season: string): Promise<string> =>
      etcdctl(current(), "https", `--user=orders:password-of-the-${season}`, "put", "/orders/1", "1");
    expect(await put("summer")).toBe("OK\n");
    await expect(put("spring")).rejects.toThrow("authentication failed");
  });

  step("still has the same workload, Services and PVCs", async () => {
    expect(await identities()).toEqual(created);
  });
});
