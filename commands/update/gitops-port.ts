import { type EtcdSpec, trustBundleName } from "../../config";
import { annotated, NOT_PRUNED } from "../../construct/appliers";
import { isBootstrap, type Lock, workloadOf } from "../../construct/lock";
import { type KubePort, labellingPort, overriding, type RbacPermission, restartPermissions } from "../../engine";
import { CLIENT_STAGE, FIELD_MANAGER, type KubeObject, OWNER, renderCertificates } from "../../manifests";

/** The engine requires an owner. It is not written to the YAML, so that no Pulumi stack offers to adopt the cluster. */
export const GITOPS = "gitops";

/** The resources that only the user's pipeline writes. */
const APPLIED = [
  "namespaces",
  "services",
  "poddisruptionbudgets",
  "networkpolicies",
  "podmonitors",
  "prometheusrules",
  "cronjobs",
  "issuers",
  "statefulsets",
  "petsets",
];

export interface LockedObjects {
  readonly lock: Lock;
  put(objects: KubeObject[], change: string): Promise<void>;
  restore(certificate: KubeObject, change: string): Promise<void>;
}

/** The engine's Kubernetes port. Writes to objects in the user's YAML go to the lock file instead of the cluster. */
export function gitOpsPort(kube: KubePort, spec: EtcdSpec, locked: LockedObjects): KubePort {
  const port = overriding(kube, {
    async apply(object, options) {
      // Other field managers write single fields that are not in the YAML, which no pipeline reverts.
      if ((options?.fieldManager ?? FIELD_MANAGER) !== FIELD_MANAGER || object.kind === "Pod")
        return kube.apply(object, options);
      const change = changeOf(object, spec);
      if (change === undefined) return kube.apply(annotated<KubeObject>(object, NOT_PRUNED), options);
      if (!options?.dryRun)
        await (object.kind === "Certificate" ? locked.restore(object, change) : locked.put([object], change));
      return object;
    },

    create: (object) => kube.create(annotated(object, NOT_PRUNED)),

    async workload(place) {
      const live = await kube.workload(place);
      return (
        live && { ...live, annotations: { [OWNER]: GITOPS, ...live.annotations }, declared: workloadOf(locked.lock) }
      );
    },

    missingPermissions: (permissions) =>
      kube.missingPermissions(permissions.filter((permission) => isNeeded(permission, spec))),
  });
  return labellingPort(port, spec);
}

/** What a write changes, for a commit message. Undefined for the engine's own objects, such as Jobs and test certificates. */
function changeOf(object: KubeObject, spec: EtcdSpec): string | undefined {
  const { kind, metadata } = object;
  if (kind === spec.workload.kind) {
    const { template } = object.spec as { template: KubeObject };
    const isBridge = template.metadata.annotations?.[CLIENT_STAGE] === "bridge";
    return `update the ${kind}${isBridge ? ", whose members accept both TLS and plaintext" : ""}`;
  }
  if (isBootstrap(object, spec)) return "update the bootstrap settings";
  if (kind === "ConfigMap" && metadata.name === trustBundleName(spec)) return "update the trust bundle";
  const isOwn = kind === "Certificate" && renderCertificates(spec).some((each) => each.metadata.name === metadata.name);
  return isOwn ? `restore the Certificate ${metadata.name}` : undefined;
}

function isNeeded({ resource, verb }: RbacPermission, spec: EtcdSpec): boolean {
  if (!APPLIED.includes(resource) || verb === "get") return true;
  // Member replacement is tracked in an annotation on the workload.
  const patches =
    spec.rollout.replace !== undefined || restartPermissions(spec).some((each) => each.resource === resource);
  return verb === "patch" && patches && (resource === "statefulsets" || resource === "petsets");
}
