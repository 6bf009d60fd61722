import { join } from "node:path";
import { describeOnCluster, Scenario } from "./harness";
import { deployerObjects } from "./harness/cluster/deployer";
import { ApiError, Kube, type ObjectSpec } from "./harness/cluster/kube";

interface Rule {
  apiGroups: string[];
  resources: string[];
  verbs: string[];
}

type Role = ObjectSpec & { rules: Rule[] };

/** One right of each kind: for the walk, for Pulumi's resources, for TLS, and a cluster-wide one. */
const DROPPED = [
  { role: "Role", resource: "pods/eviction", says: "create pods/eviction" },
  { role: "Role", resource: "services", says: "get, list, watch, create, patch, delete services" },
  { role: "Role", resource: "certificates/status", says: "update certificates.cert-manager.io/status" },
  {
    role: "ClusterRole",
    resource: "clusterissuers",
    says: "get clusterissuers.cert-manager.io in the whole cluster",
  },
];

describeOnCluster("the deployer's rights", () => {
  let scenario: Scenario;

  beforeAll(async () => {
    scenario = await Scenario.open({ name: "rights", replicas: 1, issuerKind: "ClusterIssuer" });
    await scenario.addTls();
  }, 240_000);

  afterAll(() => scenario?.close(), 600_000);

  test("do not reach beyond the manifest", async () => {
    const deployer = new Kube(join(scenario.folder, "deployer.kubeconfig"));
    for (const [kind, namespace] of [
      ["Secret", "kube-system"],
      ["ServiceAccount", scenario.namespace],
      ["Namespace", undefined],
    ] as const) {
      const refusal = await deployer.list("v1", kind, namespace).catch((error: Error) => error);
      expect(refusal).toBeInstanceOf(ApiError);
      expect((refusal as ApiError).status).toBe(403);
    }
  });

  test("suffice for a preview", async () => {
    await scenario.stack.preview();
  }, 180_000);

  test("are all required: preview names each one that is missing", async () => {
    for (const name of ["Role", "ClusterRole"]) {
      const whole = deployerObjects(scenario.namespace).find(({ kind }) => kind === name) as Role;
      const dropped = DROPPED.filter(({ role }) => role === name).map(({ resource }) => resource);
      const rules = whole.rules.filter(({ resources }) => !dropped.some((resource) => resources.includes(resource)));
      expect(rules).toHaveLength(whole.rules.length - dropped.length);
      await scenario.kube.apply({ ...whole, rules });
    }
    const printed = await scenario.stack.previewRefused();
    expect(printed).toContain(`etcd:namespace = "${scenario.namespace}"`);
    expect(printed).toContain(" may not ");
    for (const { says } of DROPPED) expect(printed).toContain(says);
    expect(printed).toContain("stacks/rbac.yaml");
    expect(await scenario.stack.resourceCount()).toBe(0);
  }, 180_000);
});
