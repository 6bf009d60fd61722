import type { EtcdSpec } from "../../config";
import { CLIENT_STAGE, finalStage, PEER_STAGE } from "../../manifests";
import type { KubePort, LivePod, LiveWorkload, Member } from "../ports";

/** Annotation of the workload: the StatefulSet of `migrate` whose members have left the cluster. */
const MIGRATED = "pulumi-etcd/migrated";

/** What belongs to the migration needs its own field manager: every other apply of the workload would remove it. */
export const MIGRATION_MANAGER = "pulumi-etcd-migration";

/** The spec as the Kubernetes port reads the other StatefulSet by it. */
function oldSpec(spec: EtcdSpec): EtcdSpec | undefined {
  return spec.migrate && { ...spec, name: spec.migrate.statefulSet, workload: { kind: "StatefulSet" } };
}

/** The StatefulSet whose etcd the cluster takes over; undefined if it is gone, or if there is none. */
export async function oldWorkload(kube: KubePort, spec: EtcdSpec): Promise<LiveWorkload | undefined> {
  const old = oldSpec(spec);
  return old && kube.workload(old);
}

/** Its pods. Their members speak as the new ones do: otherwise these could not join them. */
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

/** The member list, with the old members under the names of their pods. Not everybody names a member after its pod. */
export function withPodNames(members: Member[], old: LivePod[]): Member[] {
  return members.map((member) => {
    const hosts = member.peerUrls.map((url) => new URL(url).hostname.split(".")[0]);
    const pod = old.find(({ name }) => hosts.includes(name));
    return pod ? { ...member, name: pod.name } : member;
  });
}

/** Whether the members of the other StatefulSet have left. From then on, it has nothing to do with this cluster. */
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
