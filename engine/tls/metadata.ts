import { type AddedMetadata, type EtcdSpec, mergedMetadata, secretMetadata, trustBundleName } from "../../config";
import type { KubeAction, Update } from "../action";
import { writeAddedMetadata } from "../cluster";
import type { PlanStep } from "../plan";
import type { KubePorts } from "../ports";

/** An object that this package writes, with the labels and annotations that the config adds to it. */
interface Target {
  kind: "Secret" | "ConfigMap";
  name: string;
  added: AddedMetadata | undefined;
}

/** Writes the config's labels and annotations. Only drift gets a step, since the preview lists config changes anyway. */
export const syncMetadata: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "plan",

  plan: async (planning) => ({
    steps: (await readTargets(planning)).filter(({ hasDrifted }) => hasDrifted).map(restoreStep),
    kind: "none",
  }),

  async run(running) {
    const { cluster, journal } = running;
    for (const target of await cluster.retry("labels and annotations to be read", () => readTargets(running))) {
      // Applying metadata alone would create an empty object.
      if (!target.exists) continue;
      // A key removed from the object's own metadata falls back to its value in `commonMetadata`.
      const added = mergedMetadata(cluster.spec.commonMetadata, target.added);
      await writeAddedMetadata(cluster.ports.kube, { ...target, namespace: cluster.spec.namespace }, added);
      if (target.hasDrifted) journal.note(restoreStep(target), "CertificateSynced");
    }
  },
};

/** Leaves out an issuer's Secrets, which cert-manager writes from `secretTemplate`. */
function targetsOf(spec: EtcdSpec | undefined): Target[] {
  if (!spec?.tls) return [];
  const { ca, clients = [], trustBundle } = spec.tls;
  const secrets = clients.map(
    ({ alias, secretName }): Target => ({ kind: "Secret", name: secretName, added: secretMetadata(spec.tls, alias) }),
  );
  return [{ kind: "ConfigMap", name: trustBundleName(spec), added: trustBundle }, ...(ca ? secrets : [])];
}

/** Reads only the objects to which this config or the previous one adds metadata. */
async function readTargets({
  cluster,
  previous,
}: Update<KubePorts>): Promise<(Target & { exists: boolean; hasDrifted: boolean })[]> {
  const found = targetsOf(cluster.spec).map(async (target) => {
    const { kind, name, added } = target;
    const before = targetsOf(previous).find((each) => each.kind === kind && each.name === name)?.added;
    if (!added && !before) return [];
    const live = await cluster.get("v1", kind, name);
    const lacks = (field: keyof AddedMetadata): boolean =>
      Object.entries(added?.[field] ?? {}).some(
        ([key, value]) => before?.[field]?.[key] === value && live?.metadata[field]?.[key] !== value,
      );
    // A deleted trust bundle is recreated with its metadata.
    const hasDrifted = (live !== undefined || kind === "Secret") && (lacks("labels") || lacks("annotations"));
    return [{ ...target, exists: live !== undefined, hasDrifted }];
  });
  return (await Promise.all(found)).flat();
}

function restoreStep({ kind, name }: Target): PlanStep {
  return { kind: "restore-metadata", object: { kind, name } };
}
