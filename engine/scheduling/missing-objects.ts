import { type CodedProblem, codedProblem, describeProblem, type PodSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import { type Cluster, isOnKubernetes, type KubeCluster } from "../cluster";
import { may } from "../data";
import { tolerate } from "../ports";
import { dryRunPod } from "./admission";
import { judge, skips } from "./named-checks";
import { memberReferences, type Reference } from "./references";

const RESOURCES = {
  ServiceAccount: { group: "", resource: "serviceaccounts" },
  PriorityClass: { group: "scheduling.k8s.io", resource: "priorityclasses" },
  RuntimeClass: { group: "node.k8s.io", resource: "runtimeclasses" },
  Secret: { group: "", resource: "secrets" },
  ConfigMap: { group: "", resource: "configmaps" },
  PersistentVolumeClaim: { group: "", resource: "persistentvolumeclaims" },
};

/** The pod field through which admission looks up each kind of object. */
const ADMITTED: Partial<Record<Reference["kind"], string>> = {
  ServiceAccount: "serviceAccountName",
  PriorityClass: "priorityClassName",
  RuntimeClass: "runtimeClassName",
};

/** The objects and keys that are definitely missing. An object that the deployer may not read counts as present. */
export async function missingObjects(cluster: KubeCluster, references: Reference[]): Promise<CodedProblem[]> {
  return (await Promise.all(references.map((reference) => problemsOf(cluster, reference)))).flat();
}

/**
 * Waits for the objects that the members' next pods reference, which the program may be creating. Runs before a template
 * is written. Do not call it from a provider's `check`, because Pulumi starts no other resource during one.
 */
export async function awaitPodObjects(cluster: Cluster, references = memberReferences(cluster.spec)): Promise<void> {
  if (references.length === 0 || skips(cluster.spec, "objects") || !isOnKubernetes(cluster)) return;
  const look = async (): Promise<{ done: undefined } | string> =>
    judge(cluster.spec, "objects", { problems: await missingObjects(cluster, references) })
      .problems.map(describeProblem)
      .join("; ") || { done: undefined };
  await cluster.wait("ETCD_PREREQUISITE_MISSING", "the objects that the members' pods name", look, {
    intervalMs: 1000,
  });
}

/**
 * Like `awaitPodObjects`, for references that the workload does not have yet. It runs at the start of an update, so that
 * a failure changes nothing. `evenIfNew`: also wait if the cluster has no workload.
 */
export async function awaitAddedPodObjects(cluster: Cluster, evenIfNew: boolean): Promise<void> {
  const wanted = memberReferences(cluster.spec);
  if (wanted.length === 0) return;
  const workload = await cluster.despiteOutage(() => cluster.workload());
  if (!workload && !evenIfNew) return;
  const { template } = (workload?.object.spec ?? {}) as { template?: { spec: PodSpec & { containers: [] } } };
  const pod = { ...template?.spec, spec: { ...template?.spec }, sidecars: template?.spec.containers ?? [] };
  const idOf = ({ kind, name, keys = [] }: Reference): string => [kind, name, ...keys.map(({ key }) => key)].join();
  const current = memberReferences({ ...cluster.spec, pod }).map(idOf);
  await awaitPodObjects(
    cluster,
    wanted.filter((reference) => !current.includes(idOf(reference))),
  );
}

async function problemsOf(cluster: KubeCluster, reference: Reference): Promise<CodedProblem[]> {
  const { path, kind, name, keys = [], isVariable } = reference;
  const object = (await askAdmission(cluster, reference)) ?? (await read(cluster, reference));
  if (object === "present") return [];
  if (object === "missing") {
    const place = RESOURCES[kind].group ? "the Kubernetes cluster" : `the namespace ${cluster.spec.namespace}`;
    const rule = `there is no such ${kind} in ${place}, and a pod that names it does not start`;
    return [codedProblem("ETCD_PREREQUISITE_MISSING", path, name, rule, "Correct the name, or create it")];
  }
  const current = Object.keys({ ...(object.data as object), ...(isVariable ? {} : (object.binaryData as object)) });
  const rule = `${kind} ${name} has no such key, and a pod that names it does not start`;
  const fix = current.length > 0 ? `Add it, or use one of these: ${current.join(", ")}` : "Add it";
  return keys
    .filter(({ key }) => !current.includes(key))
    .map(({ path: at, key }) => codedProblem("ETCD_PREREQUISITE_MISSING", at, key, rule, fix));
}

type Presence = "present" | "missing";

/** A dry run needs no permission to read the object. Admission looks these objects up before it applies its other rules. */
async function askAdmission(cluster: KubeCluster, { kind, name }: Reference): Promise<Presence | undefined> {
  const field = ADMITTED[kind];
  if (!field) return undefined;
  const containers = [{ name: "etcd", image: cluster.spec.image, resources: cluster.spec.resources }];
  const { pod, refusal } = await dryRunPod(cluster, { spec: { containers, [field]: name } });
  if (!pod && !refusal) return undefined;
  return refusal?.rule === "missing-object" ? "missing" : "present";
}

async function read(cluster: KubeCluster, { kind, name }: Reference): Promise<KubeObject | Presence> {
  const { group, resource } = RESOURCES[kind];
  const namespace = group ? undefined : cluster.spec.namespace;
  if (!(await may(cluster, { group, resource, verb: "get", ...(namespace && { namespace }) }))) return "present";
  const found = cluster.ports.kube.get(group ? `${group}/v1` : "v1", kind, namespace, name);
  return (await found.then((object) => object ?? "missing").catch(tolerate("forbidden"))) ?? "present";
}
