import type { CodedProblem } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import type { RbacPermission } from "../ports";

const API_VERSION = "storage.k8s.io/v1";
const DEFAULT_MARKS = [
  "storageclass.kubernetes.io/is-default-class",
  "storageclass.beta.kubernetes.io/is-default-class",
];

/** Reports a problem if the spec's StorageClass does not exist. */
export async function classProblems(cluster: KubeCluster): Promise<CodedProblem[]> {
  const { className } = cluster.spec.storage;
  return className === undefined ? [] : missingClass(cluster, "storage.class", className);
}

/**
 * Reports a problem if this StorageClass, or a default one, does not exist. Empty if the user lacks the permission to
 * check.
 */
export async function missingClass(
  { ports: { kube } }: KubeCluster,
  key: string,
  className: string | undefined,
): Promise<CodedProblem[]> {
  if (className === "") return [];
  const permissions = ["get", "list"].map(
    (verb): RbacPermission => ({ group: "storage.k8s.io", resource: "storageclasses", verb }),
  );
  const forbidden = (await kube.missingPermissions(permissions)).map(({ verb }) => verb);
  if (className !== undefined)
    if (forbidden.includes("get") || (await kube.get(API_VERSION, "StorageClass", undefined, className))) return [];
  const all = forbidden.includes("list") ? undefined : await kube.list(API_VERSION, "StorageClass", undefined);
  if (className === undefined && (!all || all.some(isDefault))) return [];
  const missing = className === undefined ? "is not set, and Kubernetes has no default" : "there is no such";
  const rule = `${missing} StorageClass: ${key === "storage.class" ? "members" : "snapshots"} would wait for their volumes`;
  return [{ code: "ETCD_VOLUME_UNAVAILABLE", path: `etcd:${key}`, value: className, rule, fix: choices(all) }];
}

function choices(all: KubeObject[] | undefined): string {
  if (!all) return "Choose one that `kubectl get storageclass` shows";
  if (all.length === 0) return "Create a StorageClass, because Kubernetes has none";
  const names = all.map((each) => `${each.metadata.name}${isDefault(each) ? " (the default)" : ""}`);
  return `Choose an existing one: ${names.join(", ")}`;
}

function isDefault({ metadata: { annotations } }: KubeObject): boolean {
  return DEFAULT_MARKS.some((mark) => annotations?.[mark] === "true");
}
