import { type EtcdSpec, memberName } from "../../../config";
import {
  type KubeObject,
  OWNER,
  PLAIN,
  settlesMember,
  stageOf,
  TEMPLATE_HASH,
  TRUST_REVISION,
} from "../../../manifests";
import { awaitSharedFields } from "../../checks";
import {
  type Cluster,
  claimFromTemplate,
  type KubeCluster,
  type KubeObservation,
  type Observation,
  readReplacement,
  templateStorage,
  URGENT,
  watchingMemberProgress,
  withTemplateStorage,
  writeReplacement,
} from "../../cluster";
import { closeBootstrap, markVolumes, may } from "../../data";
import { awaitStop, HEAD_START_MS, scaling, stopMember, tryStop } from "../../members";
import { ANY_FAILURE, Failure, type LivePod, type LiveWorkload, tolerate } from "../../ports";
import { offeredDefaults, renderStage, templateHash } from "../../restarts";
import { RESTORE_MANAGER } from "../../upgrade";
import { assertClaimsRetained } from "./claim-retention";

export async function requireWorkload(cluster: Cluster): Promise<LiveWorkload> {
  const workload = await cluster.workload();
  if (!workload) throw new Failure("not-found", "there is no workload");
  return workload;
}

/** If `wanted` is undefined, this only removes the annotations of `RESTORE_MANAGER`. */
export async function scale(cluster: KubeCluster, wanted?: number): Promise<void> {
  await cluster.wait("ETCD_RESTORE_INCOMPLETE", "the workload to be scaled", async () => {
    const workload = await requireWorkload(cluster);
    return stopMember(cluster, {
      reason: "restore",
      ...scaling(workload, wanted ?? workload.replicas, RESTORE_MANAGER),
    });
  });
  await awaitSharedFields(cluster);
}

export async function stopMembers(cluster: KubeCluster, followers: LivePod[]): Promise<void> {
  await assertClaimsRetained(cluster);
  // A pipeline may take hours to stop the rest.
  const deletion = { group: "", resource: "pods", verb: "delete", namespace: cluster.spec.namespace };
  const mayDelete = async (): Promise<boolean> => !(await requireWorkload(cluster)).declared && may(cluster, deletion);
  if (followers.length > 0 && (await cluster.retry("the user's permissions", mayDelete))) {
    // A failure only costs time.
    await Promise.all(
      followers.map((pod) => tryStop(cluster, { reason: "head-start", pod }).catch(tolerate(...ANY_FAILURE))),
    );
    await cluster.ports.clock.sleep(HEAD_START_MS);
  }
  await scale(cluster, 0);
  await awaitNoPods(cluster);
}

/** The record of an interrupted replacement would make its member count, and the replacement resume. */
export async function forgetReplacement({ ports }: Cluster, workload: LiveWorkload): Promise<void> {
  if (readReplacement(workload).replacing) await writeReplacement(ports, workload, {});
}

/** `among`: the members to wait for. Default: all. */
export function awaitNoPods(cluster: KubeCluster, among?: string[]): Promise<void> {
  const look = async (): Promise<{ done: undefined } | string> => {
    const names = (await cluster.allPods()).map(({ name }) => name).filter((name) => among?.includes(name) ?? true);
    if (names.length === 0) return { done: undefined };
    // Kubernetes keeps waiting for an unresponsive node, because it cannot know that the node is gone for good.
    return `pod ${names.join(", ")} is still there. If its node is gone for good: \`kubectl -n ${cluster.spec.namespace} delete pod ${names.join(" ")} --force\``;
  };
  return cluster.wait("ETCD_DELETION_BLOCKED", "the members to stop", look, URGENT);
}

/**
 * The test restore has verified the data with the config's etcd version and quota, so the first member starts with those.
 * Its TLS settings stay unchanged, because the config's certificates may not exist yet.
 */
function wantedWorkload(observation: Observation, wanted: EtcdSpec, replicas: number): KubeObject {
  const { workload, liveTls: tls } = observation;
  const { annotations, templateAnnotations } = workload!;
  const spec = { ...withTemplateStorage(wanted, workload), replicas };
  const rendering = { spec, tls, owner: annotations[OWNER] ?? "", trustRevision: templateAnnotations[TRUST_REVISION] };
  return renderStage(
    { ...rendering, offered: offeredDefaults(observation) },
    stageOf(templateAnnotations) ?? PLAIN,
    true,
  );
}

/** The cluster as `startFirst` leaves it, for a preview. */
export function withWantedTemplate(
  observation: Observation,
  spec: EtcdSpec,
): Pick<Observation, "cluster" | "workload"> {
  const { cluster, workload } = observation;
  const { template } = wantedWorkload(observation, spec, 1).spec as { template: KubeObject };
  return {
    cluster: cluster.withSpec(withTemplateStorage(spec, workload)),
    workload: { ...workload!, templateAnnotations: template.metadata.annotations! },
  };
}

export async function startFirst(observation: KubeObservation, spec: EtcdSpec): Promise<void> {
  const cluster = observation.cluster.ofSize(1);
  const wanted = wantedWorkload(observation, spec, 1);
  await cluster.retry("the first member to be prepared", async () => {
    const [workload, bootstrap] = await Promise.all([
      requireWorkload(cluster),
      cluster.platform.members.bootstrap!(spec),
      markVolumes(cluster),
    ]);
    await forgetReplacement(cluster, workload);
    // Settings that are closed for more members will do, and a pipeline would keep clients waiting for the change.
    if (!settlesMember(spec, bootstrap, 0)) await closeBootstrap(cluster, { bootstrap });
  });
  await awaitStop(cluster, "the workload to have one pod", { reason: "restore", scaled: wanted, replicas: 1 });
  const look = async (): Promise<{ done: unknown } | string> => {
    const [pod] = await cluster.pods();
    if (!pod || pod.terminating) return "it has no pod yet";
    if (pod.ready) return { done: await cluster.members([pod]) };
    const trouble = pod.trouble || "it is not ready yet";
    if (pod.annotations[TEMPLATE_HASH] === templateHash(wanted)) return trouble;
    // Until the controller has seen the change, the next pod could get the previous template again.
    const { observedGeneration, generation } = await requireWorkload(cluster);
    if (observedGeneration < generation) return "the workload's controller has not seen its latest change yet";
    return (await tryStop(cluster, { reason: "restore", pod })) || trouble;
  };
  await cluster.wait("ETCD_RESTORE_INCOMPLETE", `${memberName(spec, 0)} to serve the data`, look, {
    ...URGENT,
    ...watchingMemberProgress(cluster),
  });
}

/** Deletes the workload of a new cluster that has never had a pod. Pulumi creates it again; a pipeline's stays. */
export function deleteWorkload(cluster: KubeCluster): Promise<void> {
  return cluster.retry("the workload to be deleted", async () => {
    const deleted = await cluster.workload();
    if (deleted && !deleted.declared) await stopMember(cluster, { reason: "never-formed", deleted });
  });
}

/** Creates a PVC from the spec, because the volume claim template still has the original size. Returns its uid. */
export function createClaim(cluster: KubeCluster, name: string): Promise<string> {
  return cluster.retry(`PersistentVolumeClaim ${name} to be created`, async () => {
    const [workload, made] = await Promise.all([
      requireWorkload(cluster),
      cluster.get("v1", "PersistentVolumeClaim", name),
    ]);
    const { size, className = templateStorage(workload)?.className } = cluster.spec.storage;
    const claim = made ?? (await cluster.ports.kube.create(claimFromTemplate(workload, name, { size, className })));
    return claim.metadata.uid!;
  });
}
