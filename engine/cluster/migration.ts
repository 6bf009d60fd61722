import type { EtcdSpec } from "../../config";
import { CLIENT_STAGE, finalStage, PEER_STAGE } from "../../manifests";
import type { KubePort, LivePod, LiveWorkload, Member } from "../ports";

/** Workload annotation that names the StatefulSet in `migrate`, once its members have left the cluster. */
const MIGRATED = "pulumi-etcd/migrated";

/** The migration's fields need their own field manager. Otherwise any other apply of the workload would remove them. */
export const MIGRATION_MANAGER = "pulumi-etcd-migration";

/** A spec that makes the Kubernetes port read the old StatefulSet. */
function oldSpec(spec: EtcdSpec): EtcdSpec | undefined {
  return spec.migrate && { ...spec, name: spec.migrate.statefulSet, workload: { kind: "StatefulSet" } };
}

/** The StatefulSet that the cluster migrates from. Undefined if it is gone, or if there is no migration. */
export async function oldWorkload(kube: KubePort, spec: EtcdSpec): Promise<LiveWorkload | undefined> {
  const old = oldSpec(spec);
  return old && kube.workload(old);
}

/** The old StatefulSet's pods. They must use the same schemes as the new members, which could not join them otherwise. */
export async function oldPods(kube: KubePort, spec: EtcdSpec): Promise<LivePod[]> {
  const old = oldSpec(spec);
  const workload = old && (await kube.workload(old));
  if (!workload) return [];
  const { serviceName = "" } = workload.object.spec as { serviceName?: string };
  const { peer, client } = finalStage(spec);
  const pods = await kube.pods(old);
  return pods.map((pod) => ({
    ...pod,
    host: `${pod.name}.${serviceName}.${spec.namespace}.svc.${spec.clusterDomain}`,
    annotations: { [PEER_STAGE]: peer, [CLIENT_STAGE]: client },
  }));
}

/** The member list, with each old member renamed after its pod. Not every installation names members after their pods. */
export function withPodNames(members: Member[], old: LivePod[]): Member[] {
  return members.map((member) => {
    const hosts = member.peerUrls.map((url) => new URL(url).hostname.split(".")[0]);
    const pod = old.find(({ name }) => hosts.includes(name));
    return pod ? { ...member, name: pod.name } : member;
  });
}

/** Whether the old StatefulSet's members have left. From then on, that StatefulSet is unrelated to this cluster. */
export function isMigrated({ annotations }: Pick<LiveWorkload, "annotations">, { migrate }: EtcdSpec): boolean {
  return migrate === undefined || annotations[MIGRATED] === migrate.statefulSet;
}

export async function recordMigration(kube: KubePort, { object }: LiveWorkload, { migrate }: EtcdSpec): Promise<void> {
  const { apiVersion, kind, metadata } = object;
  const { name, namespace } = metadata;
  const annotations = { [MIGRATED]: migrate!.statefulSet };
  await kube.apply(
    { apiVersion, kind, metadata: { name, namespace: namespace!, annotations } },
    { fieldManager: MIGRATION_MANAGER },
  );
}
