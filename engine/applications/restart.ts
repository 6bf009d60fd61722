import { keyName, leafPath } from "../../config";
import type { KubeObject } from "../../manifests";
import { FatalError, type KubeCluster, overdue } from "../cluster";
import type { PlanStep } from "../plan";
import { type CaChanges, endangered, type Restart } from "./due";
import { Evictions } from "./evictions";
import { outdatedPods, stampName, stampText } from "./loaded";
import type { Application, ApplicationPod } from "./workloads";
import { type Declared, notRolledOut, readApplications } from "./workloads";

export function restartStep({ application }: { application: Declared }): PlanStep {
  return { kind: "restart-application", application: application.ref };
}

/**
 * Has the workload's controller replace its pods, as `kubectl rollout restart` does, and waits until it is done. Returns
 * false if the update continues without that. `annotations` are for other purposes that the same restart serves.
 */
export async function restartApplication(
  cluster: KubeCluster,
  restart: Restart,
  caChanges: CaChanges,
  annotations: Record<string, string> = {},
): Promise<boolean> {
  const { spec } = cluster;
  const { application, files } = restart;
  const stamp = { ...annotations, [stampName(spec)]: stampText(files.stamp) };
  await annotateTemplate(cluster, application, stamp, `pulumi-etcd-restart-${spec.name}`);
  try {
    await awaitNewPods(cluster, application, {
      gets: "its new certificates",
      has: "the old files",
      outdated: (pods) => outdatedPods(spec, pods, files, caChanges.changesCa),
    });
    return true;
  } catch (error) {
    const { message } = overdue(error);
    if (!(await canGoOn(cluster, restart, caChanges)))
      throw new FatalError("ETCD_CLIENT_RESTART_FAILED", `${message}. ${wayOn(cluster, restart)}`);
    cluster.ports.report.warn?.(`${message}. Its last rollout had not finished either, so the update continues`);
    return false;
  }
}

/** An application that was already failing blocks the update only if the update would lock it out. */
async function canGoOn(cluster: KubeCluster, restart: Restart, caChanges: CaChanges): Promise<boolean> {
  if (caChanges.changesCa || restart.stuck === undefined) return false;
  const [application] = await readApplications(cluster, [restart.application]);
  return (
    endangered(
      restart.application,
      outdatedPods(cluster.spec, application?.pods ?? [], restart.files, false),
      caChanges,
    ).length === 0
  );
}

/**
 * Uses a dedicated field manager, so that the tool that manages the workload neither sees a diff nor undoes the change.
 */
export async function annotateTemplate(
  cluster: KubeCluster,
  { ref, object }: Application,
  annotations: Record<string, string>,
  fieldManager: string,
): Promise<void> {
  const { ports, spec } = cluster;
  const { apiVersion, kind, metadata } = object;
  const patch: KubeObject = {
    apiVersion,
    kind,
    metadata: { name: metadata.name, namespace: spec.namespace },
    spec: { template: { metadata: { annotations } } },
  };
  ports.report.progress?.(`restarting ${ref}`);
  await cluster.retry(`${ref} to be restarted`, async () => {
    if (await cluster.get(apiVersion, kind, metadata.name)) await ports.kube.apply(patch, { fieldManager });
  });
}

/** What a restart is for. */
interface Goal {
  /** For messages: what a new pod gets, and what an outdated one has. */
  gets: string;
  has: string;
  outdated(pods: ApplicationPod[]): ApplicationPod[];
}

/** The deadline resets with each replaced pod, so that the size of a workload does not matter. */
export async function awaitNewPods(cluster: KubeCluster, application: Application, goal: Goal): Promise<void> {
  let left: number | undefined = application.pods.length;
  const evictions = new Evictions(cluster);
  while (left !== undefined) left = await awaitProgress(cluster, application, goal, left, evictions);
}

/** Returns the number of outdated pods as soon as it drops below `before`, or undefined when the restart is complete. */
function awaitProgress(
  cluster: KubeCluster,
  declared: Declared,
  goal: Goal,
  before: number,
  evictions: Evictions,
): Promise<number | undefined> {
  const look = async (): Promise<{ done: number | undefined } | string> => {
    const [application] = await readApplications(cluster, [declared]);
    if (!application) return { done: undefined };
    const outdated = goal.outdated(application.pods);
    const { metadata, status } = application.object;
    if (status?.observedGeneration !== metadata.generation) return "its controller has not seen the change yet";
    await evictions.unblock(application, outdated);
    const [awaited] = outdated;
    const reason = notRolledOut(application);
    if (!awaited && !reason) return { done: undefined };
    if (outdated.length < before) return { done: outdated.length };
    return reason ?? `pod ${awaited!.name} still runs with ${goal.has}`;
  };
  return cluster.wait("ETCD_CLIENT_RESTART_FAILED", `${declared.ref} to be available with ${goal.gets}`, look, {
    intervalMs: 500,
  });
}

function wayOn({ spec }: KubeCluster, { application, isVital }: Restart): string {
  const lists = (spec.tls?.applications ?? []).filter(({ restart }) => restart?.includes(application.ref));
  const paths = lists.map(({ alias }) => `${keyName(leafPath(alias))}.restart`).join(" and ");
  const state = isVital
    ? "The members still trust the old and the new CA"
    : "Its old certificate works until it expires";
  // Unless paused, every update waits for the application, and Pulumi changes a workload only after its cluster.
  const fix =
    isVital && !spec.tls?.pauseCAChange
      ? `Repair the application, then repeat the update. If the fix is in this program, the workload gets it only after the cluster's update: set ${keyName("tls.pauseCAChange")} to true with the fix, update, and then remove the key and update again. Reverting the change restores the old CA`
      : "Repair the application, then repeat the update";
  return [
    state,
    fix,
    ...statefulAdvice(application),
    `To continue without the application, remove it from ${paths}`,
  ].join(". ");
}

/** The extra step that a StatefulSet needs before a template fix reaches its pods. */
function statefulAdvice({ object: { kind, spec } }: Application): string[] {
  if (kind !== "StatefulSet") return [];
  const partition = spec.updateStrategy?.rollingUpdate
    ? ""
    : ", and set updateStrategy.rollingUpdate.partition to 0 first, or it may come back from the old template";
  return [`A StatefulSet keeps a pod that is not ready: delete that once the template is fixed${partition}`];
}
