import {
  type CodedProblem,
  codedProblem,
  dataSource,
  type EtcdSpec,
  type SnapshotPlace,
  type TlsSpec,
} from "../../config";
import { restartPermissions } from "../applications";
import { type KubeCluster, refuse } from "../cluster";
import { classProblems } from "../data";
import type { KubePorts, RbacPermission } from "../ports";
import { OBJECT, sourceOf } from "../sources";

/** The manifest that grants all permissions, as a Role and a ClusterRole. */
export const MANIFEST = "stacks/rbac.yaml";

const WORKLOAD = {
  StatefulSet: { group: "apps", resource: "statefulsets" },
  PetSet: { group: "apps.k8s.appscode.com", resource: "petsets" },
} as const;

/** All Kubernetes permissions that the engine and Pulumi's own resources need for a spec. */
export function neededPermissions(spec: EtcdSpec): RbacPermission[] {
  const { namespace, workload, auth, networkPolicy, monitoring, backup, rollout } = spec;
  const restores = dataSource(spec) !== undefined;
  const { group, resource } = WORKLOAD[workload.kind];
  const here = (apiGroup: string, plural: string, verbs: string[]) =>
    verbs.map((verb) => ({ group: apiGroup, resource: plural, verb, namespace }));
  return [
    ...(spec.createNamespace ? OBJECT.map((verb) => ({ group: "", resource: "namespaces", verb })) : []),
    ...here("", "services", OBJECT),
    ...here("policy", "poddisruptionbudgets", OBJECT),
    ...(networkPolicy ? here("networking.k8s.io", "networkpolicies", OBJECT) : []),
    ...(monitoring?.podMonitor ? here("monitoring.coreos.com", "podmonitors", OBJECT) : []),
    ...(monitoring?.rules ? here("monitoring.coreos.com", "prometheusrules", OBJECT) : []),
    ...here(group, resource, OBJECT),
    ...here("", "pods", ["get", "list", "patch"]),
    ...here("", "pods/eviction", ["create"]),
    ...here("", "pods/portforward", ["get", "create"]),
    ...here("", "persistentvolumeclaims", [
      "get",
      "patch",
      ...(backup?.volume && "size" in backup.volume ? ["create"] : []),
    ]),
    ...(backup ? here("batch", "cronjobs", OBJECT) : []),
    ...(backup?.before || restores ? here("batch", "jobs", ["get", "create", "patch", "delete"]) : []),
    ...(restores ? here("", "persistentvolumeclaims", ["create", "delete"]) : []),
    ...(rollout.replace === undefined ? [] : here("", "persistentvolumeclaims", ["delete"])),
    ...here("coordination.k8s.io", "leases", ["get", "create", "update", "delete"]),
    ...here("", "configmaps", ["get", "create", "patch", "delete"]),
    ...(auth || [backup, backup?.restore?.from].some(readsSecret) ? here("", "secrets", ["get"]) : []),
    ...sourceOf(spec).permissions(spec),
    ...restartPermissions(spec),
  ];
}

/**
 * Reports all missing permissions in one problem, so that an update does not fail half-way. `former`: the cluster's
 * previous TLS settings, whose objects are deleted at the end.
 */
export async function checkPermissions({ ports, spec }: KubeCluster, previous?: TlsSpec): Promise<CodedProblem[]> {
  const needed = [
    ...neededPermissions(spec),
    ...(previous ? neededPermissions({ ...spec, tls: { ...previous, applications: [] } }) : []),
  ];
  const distinct = new Map(needed.map((permission) => [JSON.stringify(permission), permission]));
  return permissionProblems(ports.kube, spec.namespace, [...distinct.values()]);
}

/**
 * Whether the account can read the members' pods but cannot change anything in a cluster. An account with some write
 * permissions is meant to run updates, so its preview lists the permissions that it lacks.
 */
export async function mayOnlyRead({ kube }: Pick<KubePorts, "kube">, namespace: string): Promise<boolean> {
  const permission = (verb: string, resource: string, group = ""): RbacPermission => ({
    group,
    resource,
    verb,
    namespace,
  });
  // One request is enough to decide for most accounts.
  if ((await kube.missingPermissions([permission("patch", "services")])).length === 0) return false;
  const writes = [
    ...Object.values(WORKLOAD).map(({ group, resource }) => permission("patch", resource, group)),
    permission("patch", "certificates", "cert-manager.io"),
    permission("create", "leases", "coordination.k8s.io"),
  ];
  const missing = await kube.missingPermissions([...writes, permission("list", "pods")]);
  return missing.length === writes.length && missing.every(({ verb }) => verb !== "list");
}

/** One problem for all of these permissions that the account lacks. */
export async function permissionProblems(
  api: Pick<KubePorts["kube"], "missingPermissions">,
  namespace: string,
  needed: RbacPermission[],
): Promise<CodedProblem[]> {
  const missing = await api.missingPermissions(needed);
  if (missing.length === 0) return [];
  const rule = `the user of the kubeconfig context may not ${describe(missing)}`;
  const fix = `Grant these permissions as in ${MANIFEST} of pulumi-etcd, or use another context`;
  return [codedProblem("ETCD_KUBE_FORBIDDEN", "namespace", namespace, rule, fix)];
}

/** Like `checkPermissions`, but throws `Refusal`. */
export async function assertPermissions(cluster: KubeCluster): Promise<void> {
  refuse(await checkPermissions(cluster));
}

/** Lists permissions, grouped by resource: `create pods/eviction; get, delete secrets`. */
function describe(permissions: RbacPermission[]): string {
  const nameOf = ({ group, resource, namespace }: RbacPermission) => {
    const [plural, subresource] = resource.split("/");
    const name = [group ? `${plural}.${group}` : plural, subresource].filter(Boolean).join("/");
    return namespace === undefined ? `${name} in the whole cluster` : name;
  };
  const groups = [...Map.groupBy(permissions, nameOf)];
  return groups.map(([name, group]) => `${group.map(({ verb }) => verb).join(", ")} ${name}`).join("; ");
}

/** Throws `Refusal` if the user may not write Secrets. */
export async function assertSecretPermissions(cluster: KubeCluster): Promise<void> {
  refuse(await verbProblems(cluster, "secrets", ["create", "patch"]));
}

export function volumePermissionsProblems(cluster: KubeCluster, verbs: string[]): Promise<CodedProblem[]> {
  return verbProblems(cluster, "persistentvolumeclaims", verbs);
}

/** Problems that prevent the update from creating volumes of another StorageClass itself. */
export async function otherClassProblems(cluster: KubeCluster): Promise<CodedProblem[]> {
  const permissions = await volumePermissionsProblems(cluster, ["create", "delete"]);
  return permissions.length > 0 ? permissions : classProblems(cluster);
}

async function verbProblems({ ports, spec }: KubeCluster, resource: string, verbs: string[]): Promise<CodedProblem[]> {
  const permissions: RbacPermission[] = verbs.map((verb) => ({ group: "", resource, verb, namespace: spec.namespace }));
  return permissionProblems(ports.kube, spec.namespace, permissions);
}

function readsSecret({ s3, remote }: Pick<SnapshotPlace, "s3" | "remote"> = {}): boolean {
  return (s3?.secretName ?? s3?.ca?.secret ?? remote) !== undefined;
}
