import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { CLUSTER, describeOnCluster, eventually, isRelease, onScenario, type Scenario } from "./harness";
import { etcdctl } from "./harness/load/etcdctl";
import { backUpOnRequest } from "./harness/operations/snapshots";
import { runCommand } from "./harness/program/command";

const admissionApi = async (kube) =>
  `admissionregistration.k8s.io/${/^v1\.3[45]\./.test(await kube.serverVersion()) ? "v1beta1" : "v1"}`;
const UPSTREAM = "upstream.example.org";

const KINDS = [
  ["v1", "Pod"],
  ["v1", "Service"],
  ["v1", "PersistentVolumeClaim"],
  ["apps/v1", "StatefulSet"],
  ["cert-manager.io/v1", "Certificate"],
  ["cert-manager.io/v1", "Issuer"],
] as const;

async function kubectl({ environment, namespace }: Scenario, ...args: string[]) {
  const command = ["kubectl", "-n", namespace, ...args];
  expect(await runCommand(command, { env: environment.variables, timeoutMs: 60_000 })).toMatchObject({ code: 0 });
}

/** One update must be enough. */
async function update({ stack }: Scenario) {
  await stack.up({ skipPreview: true });
  await stack.preview({ expectNoChanges: true });
}

/** Takes resources out of the state, as if the update had been killed right after it created them. */
async function forget({ stack, folder }: Scenario, isLost: (urn: string) => boolean) {
  const state = JSON.parse(await stack.exportState());
  const kept = (urns: string[] = []) => urns.filter((urn) => !isLost(urn));
  state.deployment.resources = state.deployment.resources
    .filter(({ urn }) => !isLost(urn))
    .map((each) => ({ ...each, dependencies: kept(each.dependencies), propertyDependencies: undefined }));
  const file = join(folder, "state.json");
  writeFileSync(file, JSON.stringify(state));
  await stack.importState(file);
}

/** A policy that takes the images of StatefulSets from the local registry. */
async function mirrorImages({ kube, namespace }: Scenario, registry: string) {
  const replace = (list: string) =>
    `JSONPatch{op: "replace", path: "/spec/template/spec/${list}/0/image", value: object.spec.template.spec.${list}[0].image.replace("${UPSTREAM}", "${registry}")}`;
  const pull = 'JSONPatch{op: "add", path: "/spec/template/spec/imagePullSecrets", value: [{"name": "mirror"}]}';
  const metadata = { name: namespace };
  await kube.apply({
    apiVersion: await admissionApi(kube),
    kind: "MutatingAdmissionPolicy",
    metadata,
    spec: {
      reinvocationPolicy: "Never",
      matchConstraints: {
        namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
        resourceRules: [
          { apiGroups: ["apps"], apiVersions: ["v1"], operations: ["CREATE", "UPDATE"], resources: ["statefulsets"] },
        ],
      },
      mutations: [
        {
          patchType: "JSONPatch",
          jsonPatch: { expression: `[${replace("containers")}, ${replace("initContainers")}, ${pull}]` },
        },
      ],
    },
  });
  await kube.apply({
    apiVersion: await admissionApi(kube),
    kind: "MutatingAdmissionPolicyBinding",
    metadata,
    spec: { policyName: namespace },
  });
  const live = await kube.get("apps/v1", "StatefulSet", CLUSTER, namespace);
  await eventually("the policy to be enforced", 60_000, async () => {
    const same = {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { name: CLUSTER, namespace },
      spec: { replicas: live.spec.replicas },
    };
    return (await kube.apply(same, { dryRun: true })).spec.template.spec.imagePullSecrets !== undefined;
  });
}

describeOnCluster("objects that others change, or that the state lacks", () => {
  const { step, current } = onScenario({ name: "existing", replicas: 1, issuerKind: "Issuer" }, async (scenario) => {
    await scenario.stack.set({ "etcd:tls.issuer.generation": "1" });
    await backUpOnRequest(scenario);
  });
  const pod = () => current().kube.get("v1", "Pod", `${CLUSTER}-0`, current().namespace);
  const identities = () => current().kube.identities(current().namespace, KINDS);

  afterAll(async () => {
    for (const kind of ["MutatingAdmissionPolicyBinding", "MutatingAdmissionPolicy"])
      await current().kube.delete(await admissionApi(current().kube), kind, current().namespace);
  });

  step("somebody else's Service of the cluster's name is refused", async () => {
    const { kube, namespace, stack } = current();
    await kubectl(current(), "create", "service", "clusterip", CLUSTER, "--tcp=80");
    expect(await stack.previewRefused()).toContain(
      `ETCD_NAME_IN_USE: etcd:name = "etcd": Service ${namespace}/etcd already exists`,
    );
    await kube.delete("v1", "Service", CLUSTER, namespace);
  });

  step("the plugin creates with a POST, as the one that users download", async () => {
    const { kube, namespace, stack } = current();
    await stack.up({ skipPreview: true });
    const { metadata } = await kube.get("apps/v1", "StatefulSet", CLUSTER, namespace);
    expect(metadata.managedFields).toContainEqual(
      expect.objectContaining({ manager: "pulumi-kubernetes", operation: "Update" }),
    );
    await etcdctl(current(), "https", "put", "order", "paid");
  });

  step(
    "one update is enough after kubectl has added to the template, and a policy moves images to a mirror",
    async () => {
      const scenario = current();
      const [registry, ...name] = (await pod()).spec.containers[0].image.split("/");
      await kubectl(scenario, "rollout", "restart", `statefulset/${CLUSTER}`);
      await kubectl(scenario, "set", "env", `statefulset/${CLUSTER}`, "-c", "etcd", "TZ=UTC");
      await mirrorImages(scenario, registry);
      await scenario.stack.set({ "etcd:image": [UPSTREAM, ...name].join("/") });
      await update(scenario);
      const { spec } = await pod();
      expect(spec.imagePullSecrets).toEqual([{ name: "mirror" }]);
      expect(spec.containers[0].env).toContainEqual({ name: "TZ", value: "UTC" });
    },
  );

  step("objects that a killed update has created are imported, and none is replaced", async () => {
    const before = await identities();
    await forget(current(), (urn) => urn.includes("$kubernetes:"));
    await update(current());
    expect(await identities()).toEqual(before);
  });

  if (!isRelease) return;

  step("after a destroy, the next update finds the volumes again", async () => {
    const scenario = current();
    await scenario.stack.destroy();
    await update(scenario);
    expect(await etcdctl(scenario, "https", "get", "order", "--print-value-only")).toBe("paid\n");
  });
});
