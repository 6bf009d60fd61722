import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { parseSpec } from "../../config";
import { BRIDGE, PLAIN, renderWorkload, TLS } from "../../manifests";
import { APPS_OPENAPI, derivedDefinition, kubeDbDefinition, PETSET_GROUP } from "../../tools/cluster/petset-definition";
import { describeOnCluster, eventually } from "./harness";
import { environment } from "./harness/cluster/environment";
import { Kube, type ObjectSpec } from "./harness/cluster/kube";

const CRD = ["apiextensions.k8s.io/v1", "CustomResourceDefinition"] as const;
const kube = () => new Kube(environment().kubeconfig);

describeOnCluster("a PetSet, validated by a definition derived from StatefulSet", () =>
  describePetSet("derived", async () => JSON.stringify(derivedDefinition(await kube().raw(APPS_OPENAPI)))),
);

const file = kubeDbDefinition();
if (file) {
  describeOnCluster("a PetSet, validated by KubeDB's definition", () =>
    describePetSet("kubedb", async () => readFileSync(file, "utf8")),
  );
}

function describePetSet(source: string, definition: () => Promise<string>) {
  const id = `${source}-${Date.now().toString(36)}`;
  // The definition is installed under another API group, so that it does not interfere with KubeDB or other tests.
  const GROUP = `${id}.example.org`;
  const NAME = `petsets.${GROUP}`;
  const NAMESPACE = `etcd-e2e-petset-${id}`;

  beforeAll(async () => {
    await kube().apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: NAMESPACE } });
    const crd = (await definition()).replaceAll(PETSET_GROUP, GROUP);
    await kube().apply(parse(crd) as ObjectSpec);
    // The condition Established comes a moment before the API server serves the kind.
    await eventually(`${NAME} to be served`, 60_000, () => kube().list(`${GROUP}/v1`, "PetSet", NAMESPACE));
  }, 120_000);

  afterAll(async () => {
    await kube().delete(...CRD, NAME);
    await kube().delete("v1", "Namespace", NAMESPACE);
  }, 60_000);

  const { spec } = parseSpec({
    namespace: NAMESPACE,
    createNamespace: false,
    workload: { kind: "PetSet", podPlacementPolicy: "default" },
    resources: { limits: { memory: "512Mi" } },
    tls: { issuerRef: { name: "etcd-ca" } },
  });
  const render = (stage: typeof PLAIN) =>
    renderWorkload(stage === PLAIN ? { ...spec, tls: undefined } : spec, {
      stage,
      ...(stage !== PLAIN && { trustRevision: "0123456789ab" }),
    });

  const apply = (object: ObjectSpec) => kube().apply({ ...object, apiVersion: `${GROUP}/v1` }, { dryRun: true });

  test.each([
    ["plain", PLAIN],
    ["bridge", BRIDGE],
    ["tls", TLS],
  ])("is accepted in the stage %s", async (_, stage) => {
    const rendered = render(stage);
    expect(rendered.kind).toBe("PetSet");
    const accepted = await apply(rendered);
    // Unknown fields are an error. The API server may add defaults, but must not change a field.
    expect(accepted.spec).toMatchObject(rendered.spec as object);
  });

  const container = (fields: object) => ({ template: { spec: { containers: [{ name: "etcd", ...fields }] } } });

  test.each([
    ["a field of the wrong type", { replicas: "three" }, "spec.replicas"],
    ["an unknown field in a container", container({ imagge: "etcd" }), "imagge: field not declared"],
    ["a required field missing", container({ volumeMounts: [{ mountPath: "/data" }] }), "name: Required value"],
    ["a placement policy that is no reference", { podPlacementPolicy: "default" }, "spec.podPlacementPolicy"],
  ])("is refused with %s", async (_, fields, message) => {
    const rendered = render(PLAIN);
    const broken = { ...rendered, spec: { ...(rendered.spec as object), ...fields } };
    await expect(apply(broken)).rejects.toThrow(message);
  });
}
