import { describeOnCluster, eventually, onScenario, type Scenario } from "./harness";
import { runPod } from "./harness/cluster/run-pod";
import { backUpOnRequest } from "./harness/operations/snapshots";

const ADMISSION = "admissionregistration.k8s.io/v1";
const NOTE = "example.org/contact";
const STEP_MS = 600_000;

const KINDS = [
  ...["Pod", "Service", "ConfigMap", "Secret", "PersistentVolumeClaim"].map((kind) => ["v1", kind] as const),
  ["apps/v1", "StatefulSet"],
  ["batch/v1", "CronJob"],
  ["policy/v1", "PodDisruptionBudget"],
  ["coordination.k8s.io/v1", "Lease"],
  ["cert-manager.io/v1", "Certificate"],
  ["cert-manager.io/v1", "Issuer"],
] as const;

/** From now on, the namespace admits no new object without the label `team`, nor a change of one by the deployer. */
async function assertTeam({ kube, namespace }: Scenario, ...teams: string[]): Promise<void> {
  const message = `needs a team of (${teams})`;
  const has = (label: string): string => `has(object.metadata.labels) && '${label}' in object.metadata.labels`;
  const byDeployer = `request.userInfo.username.startsWith('system:serviceaccount:${namespace}:')`;
  const rule = {
    apiGroups: ["*"],
    apiVersions: ["*"],
    resources: ["*"],
    operations: ["CREATE", "UPDATE"],
    scope: "Namespaced",
  };
  await kube.apply({
    apiVersion: ADMISSION,
    kind: "ValidatingAdmissionPolicy",
    metadata: { name: namespace },
    spec: {
      matchConstraints: { resourceRules: [rule] },
      matchConditions: [
        {
          name: "ours",
          expression: `${byDeployer} || (request.operation == 'CREATE' && request.kind.kind != 'Event')`,
        },
        // cert-manager has no way to label the temporary Secret with a new key.
        { name: "no-key", expression: `!(${has("cert-manager.io/next-private-key")})` },
      ],
      validations: [
        { expression: `${has("team")} && object.metadata.labels.team in ${JSON.stringify(teams)}`, message },
      ],
    },
  });
  const namespaceSelector = { matchLabels: { "kubernetes.io/metadata.name": namespace } };
  await kube.apply({
    apiVersion: ADMISSION,
    kind: "ValidatingAdmissionPolicyBinding",
    metadata: { name: namespace },
    spec: { policyName: namespace, validationActions: ["Deny"], matchResources: { namespaceSelector } },
  });
  await eventually("the policy to refuse", 30_000, async () => {
    const tried = kube.apply(
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "bare", namespace } },
      { dryRun: true },
    );
    await expect(tried).rejects.toThrow(message);
    return true;
  });
}

async function dropPolicy({ kube, namespace }: Scenario): Promise<void> {
  for (const kind of ["ValidatingAdmissionPolicyBinding", "ValidatingAdmissionPolicy"])
    await kube.delete(ADMISSION, kind, namespace);
}

describeOnCluster("a company's conventions", () => {
  let foreign: unknown[] = [];
  afterAll(() => dropPolicy(current()));
  const { step, current } = onScenario({ name: "conventions", replicas: 1, issuerKind: "Issuer" }, async (scenario) => {
    foreign = (await scenario.kube.listKinds(KINDS, scenario.namespace)).map(({ metadata }) => metadata.uid);
    await assertTeam(scenario, "db");
  });

  async function update(values: Record<string, string>): Promise<void> {
    await current().stack.set(values);
    await current().stack.up({ skipPreview: true });
  }

  async function expectEverywhere(team: string | undefined, note: string | undefined): Promise<void> {
    const all = await current().kube.listKinds(KINDS, current().namespace);
    // Finished Jobs stay as they were.
    const ours = all.filter(({ metadata }) => !foreign.includes(metadata.uid) && !metadata.labels?.["job-name"]);
    const others = ours.filter(
      ({ metadata }) => metadata.labels?.team !== team || metadata.annotations?.[NOTE] !== note,
    );
    expect(ours.length).toBeGreaterThan(12);
    expect(others.map(({ kind, metadata }) => `${kind} ${metadata.name}`)).toEqual([]);
  }

  async function certificates(): Promise<unknown[]> {
    return (await current().kube.list("v1", "Secret", current().namespace)).map(({ data }) => data["tls.crt"]);
  }

  step(
    "a cluster is created under the policy, with further fields in its pods",
    async () => {
      const { kube, namespace } = current();
      await backUpOnRequest(current());
      await update({
        "etcd:commonMetadata.labels.team": "db",
        [`etcd:commonMetadata.annotations["${NOTE}"]`]: "ann",
        "etcd:pod.spec.dnsConfig.options[0].name": "ndots",
        "etcd:pod.spec.dnsConfig.options[0].value": "2",
        "etcd:tls.issuer.generation": "1",
        "etcd:backup.before": "true",
      });
      await expectEverywhere("db", "ann");
      const { spec } = await kube.get("v1", "Pod", "etcd-0", namespace);
      expect(spec.dnsConfig).toEqual({ options: [{ name: "ndots", value: "2" }] });
    },
    STEP_MS,
  );

  step(
    "it rotates its CA after a snapshot",
    async () => {
      await update({ "etcd:tls.issuer.generation": "2" });
      await expectEverywhere("db", "ann");
      const events = await current().kube.list("v1", "Event", current().namespace);
      expect(events.map(({ reason }) => reason)).toContain("MemberRestarted");
    },
    STEP_MS,
  );

  step(
    "it changes its label, and keeps its certificates",
    async () => {
      const before = await certificates();
      // Pulumi's Kubernetes provider writes each object once more with its old labels before it applies the new ones.
      await assertTeam(current(), "db", "data");
      await current().stack.unset("etcd:commonMetadata.annotations");
      await current().stack.set({ "etcd:commonMetadata.labels.team": "data" });
      await current().stack.up();
      await assertTeam(current(), "data");
      await expectEverywhere("data", undefined);
      expect(await certificates()).toEqual(before);
      await current().stack.preview({ expectNoChanges: true });
    },
    STEP_MS,
  );

  step(
    "a restore and a new member get PVCs with the new label, which the claim template lacks",
    async () => {
      const snapshot = await runPod(current(), "list", {
        script: "cd /volume; ls *.db | tail -1 > /dev/termination-log",
        labels: { team: "data" },
        spec: { volumes: [{ name: "volume", persistentVolumeClaim: { claimName: "etcd-backups" } }] },
        container: { volumeMounts: [{ name: "volume", mountPath: "/volume" }] },
      });
      await update({ "etcd:backup.restore.snapshot": snapshot });
      await update({ "etcd:replicas": "2" });
      await expectEverywhere("data", undefined);
    },
    STEP_MS,
  );

  step(
    "a field that this Kubernetes lacks is refused by the preview",
    async () => {
      const { stack } = current();
      await stack.set({ "etcd:pod.spec.fieldOfTheFuture": "on" });
      const refusal = await stack.previewRefused();
      await stack.unset("etcd:pod.spec.fieldOfTheFuture");
      expect(refusal).toMatch(/fieldOfTheFuture: is dropped/);
    },
    STEP_MS,
  );

  step("another key of the same CA is refused before cert-manager sees it, also without a preview", async () => {
    const { stack, kube, namespace } = current();
    await stack.set({ "etcd:tls.issuer.privateKey.algorithm": "RSA" });
    expect(await stack.upRefused()).toMatch(/etcd:tls.issuer.generation to 3/);
    const ca = await kube.get("cert-manager.io/v1", "Certificate", "etcd-issuer-ca-2", namespace);
    expect(ca.spec.privateKey.algorithm).toBe("ECDSA");
  });
});
