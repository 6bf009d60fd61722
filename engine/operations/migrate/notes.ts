import { isMigrated, type KubeCluster, type KubeObservation, oldWorkload } from "../../cluster";
import type { LiveWorkload } from "../../ports";
import { oldSettings } from "./old-settings";

/** The preview's notes and warnings on the old StatefulSet, while its members are in the cluster. */
export async function oldStatefulSetNotes(cluster: KubeCluster): Promise<{ notes: string[]; warnings: string[] }> {
  const old = await oldWorkload(cluster.ports.kube, cluster.spec);
  if (!old) return { notes: [], warnings: [] };
  const { notes, warnings } = await oldSettings(cluster, old);
  // With `removeOld`, the old members leave in this update, before a client or chart can run into the mixed cluster.
  return { notes, warnings: cluster.spec.migrate!.removeOld ? [] : [...chartWarnings(old), ...warnings] };
}

export async function oldMembersCause({ cluster, workload }: KubeObservation): Promise<string | undefined> {
  const { spec, ports } = cluster;
  if (isMigrated(workload!, spec)) return undefined;
  const old = await oldWorkload(ports.kube, spec);
  if (old?.replicas && (await cluster.oldPods()).length >= old.replicas) return undefined;
  return `The members of StatefulSet ${spec.migrate!.statefulSet} still vote, but ${old ? "pods of it are missing" : "it is deleted"}: bring them back on their volumes (roll the Helm release back, or scale the StatefulSet up)`;
}

const KEEP = "helm.sh/resource-policy";

/** Labels that distinguish a chart's objects from those of other charts in the same release. */
const SELECTING = [
  "app.kubernetes.io/managed-by",
  "app.kubernetes.io/instance",
  "app.kubernetes.io/name",
  "heritage",
  "release",
  "app",
];

const KINDS = "statefulset,service,secret,configmap,serviceaccount,poddisruptionbudget";

/** From this version on, Bitnami's chart has a Job that runs before each upgrade. */
const FIRST_WITH_HOOK = 11;

/** Warns about what a `helm upgrade` would do to a cluster with both old and new voters. */
export function chartWarnings({ annotations, object }: LiveWorkload): string[] {
  const { name, namespace, labels = {} } = object.metadata;
  const isHelm = [labels["app.kubernetes.io/managed-by"], labels.heritage].includes("Helm");
  if (!isHelm && annotations["meta.helm.sh/release-name"] === undefined) return [];
  const selector = SELECTING.flatMap((label) => (labels[label] ? [`${label}=${labels[label]}`] : []));
  // Helm sets the first label itself, on every object of every release.
  const objects = selector.length > 1 ? `${KINDS} -l ${selector.join(",")}` : `statefulset ${name}`;
  const keep = `StatefulSet ${name} belongs to a Helm release. An upgrade that turns its chart off deletes it, and the cluster can lose its quorum. Before you move clients: \`kubectl -n ${namespace} annotate --overwrite ${objects} ${KEEP}=keep\``;
  const [, major = 0] = /^etcd-(\d+)\./.exec(labels["helm.sh/chart"] ?? "") ?? [];
  const hook = `if StatefulSet ${name} is from Bitnami's chart, every \`helm upgrade\` removes the new members from the cluster. Until the old ones have left, give each upgrade --set preUpgradeJob.enabled=false (for a subchart: etcd.preUpgradeJob.enabled), and suspend GitOps for that release`;
  return [...(annotations[KEEP] === "keep" ? [] : [keep]), ...(Number(major) >= FIRST_WITH_HOOK ? [hook] : [])];
}
