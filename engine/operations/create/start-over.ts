import { isMoved, recoveryClaimNames } from "../../../config";
import { finalStage, type KubeObject } from "../../../manifests";
import { type KubeAction, type Running, renderingOf } from "../../action";
import { awaitSharedFields } from "../../checks";
import { awaitTemplate, type Cluster, type Journal, type KubeCluster } from "../../cluster";
import { awaitDeletion, deleteData, isEmpty, namesOf, readVolumes, type Volume } from "../../data";
import { awaitStop, HealthCheck, removeMember, scaling, tryStop } from "../../members";
import type { PlanStep } from "../../plan";
import { renderStage } from "../../restarts";
import { deleteRestoreClaims } from "../restore";
import type { Attempt, Seed } from "./types";

const SCALE_MANAGER = "pulumi-etcd-start-over";

/** Removes a failed attempt. The rest of the update then creates the cluster as if it were new. */
export const startOver: KubeAction<Attempt> = {
  needsKubernetes: true,
  readOnly: "skip",

  plan: async (_planning, attempt) => ({ steps: stepsOf(attempt) }),

  run: ({ journal }, attempt) => clear(attempt, journal),
};

export async function clear(attempt: Attempt, journal: Journal): Promise<void> {
  const { cluster, seed } = attempt;
  // A Job's pod blocks the deletion of its PVCs.
  if (seed?.trials) await deleteRestoreClaims(cluster, recoveryClaimNames(cluster.spec));
  await stop(attempt);
  if (seed?.learner) await removeLearner(cluster, seed.learner);
  // Delete the workload last, because the next update needs it to find the attempt.
  if (seed) await deleteWorkload(attempt);
  for (const step of stepsOf(attempt)) journal.note(step, "UpdateDatabase");
}

async function stop({ cluster, workload, discarded, seed }: Attempt): Promise<void> {
  const claims = discarded.map(({ claim }) => claim);
  // Delete the PVCs first, because only their pods can prove that they are empty. Proving that a PVC is a copy needs no
  // pod.
  if (!seed) await awaitDeletion({ reason: "never-written", cluster, claims });
  const reason = seed?.learner ? "learner" : "never-formed";
  if (workload) await awaitStop(cluster, "the members to stop", { reason, ...scaling(workload, 0, SCALE_MANAGER) });
  await cluster.wait("ETCD_DELETION_BLOCKED", "the pods and PVCs of the failed attempt to be gone", async () => {
    const pods = workload ? (await cluster.allPods()).map(({ name }) => name) : [];
    if (pods.length > 0) return `the pods ${pods.join(", ")} are still there`;
    // The controller immediately recreates the PVC of an unscheduled pod. Delete that PVC too, unless it is already
    // bound.
    const left = (await readVolumes(cluster, [], 0)).filter((now) =>
      discarded.some(
        ({ ordinal, claim }) =>
          ordinal === now.ordinal && (claim.metadata.uid === now.claim.metadata.uid || isEmpty(now, workload)),
      ),
    );
    if (left.length === 0) return { done: undefined };
    const doubt = await deleteData({
      reason: seed ? "copy" : "never-written",
      cluster,
      claims: left.map(({ claim }) => claim),
    });
    return doubt ?? `PersistentVolumeClaim ${namesOf(left).join(", ")} is still there`;
  });
}

function removeLearner(cluster: KubeCluster, { id, name }: NonNullable<Seed["learner"]>): Promise<void> {
  return cluster.wait("ETCD_MIGRATION_BLOCKED", `the learner ${name} to be removed`, async () => {
    const listed = (await cluster.members([])).find((member) => member.id === id);
    if (!listed) return { done: undefined };
    if (!listed.isLearner) return "somebody has promoted it";
    const learner = { id, name, isLearner: true, pod: undefined };
    return (await removeMember(new HealthCheck(cluster), learner, [])) ?? "it is still listed";
  });
}

function stepsOf({ workload, discarded, seed }: Attempt): PlanStep[] {
  const { trials = [], learner } = seed ?? {};
  return [
    { kind: "start-over", stops: seed ? workload!.replicas > 0 : workload !== undefined },
    ...discardSteps([...discarded, ...trials.map((claim) => ({ claim }))]),
    ...(learner ? [{ during: "give-up-migration", kind: "remove", member: learner.name } as const] : []),
  ];
}

function discardSteps(volumes: Pick<Volume, "claim">[]): PlanStep[] {
  return volumes.length > 0 ? [{ kind: "discard-claims", claims: namesOf(volumes) }] : [];
}

/**
 * Deletes a workload that Pulumi replaces. Pulumi does not wait for the deletion, so it would fail to create one of the
 * same name.
 */
export async function deleteReplaced({ spec }: Cluster, attempt: Attempt): Promise<void> {
  if (attempt.workload && attempt.isReplaced && !isMoved(attempt.cluster.spec, spec)) await deleteWorkload(attempt);
}

async function deleteWorkload({ cluster, workload }: Attempt): Promise<void> {
  await cluster.wait("ETCD_DELETION_BLOCKED", `the old ${workload!.kind} to be gone`, async () => {
    if (!(await cluster.workload())) return { done: undefined };
    return (await tryStop(cluster, { reason: "never-formed", deleted: workload! })) ?? "it is still there";
  });
}

/**
 * Sets the corrected template on the workload. The members start only after Pulumi has recorded the config, so that an
 * interrupted update cannot leave a running cluster that differs from the config in the state.
 */
export async function setStoppedWorkload(running: Running, { cluster, workload, isReplaced }: Attempt): Promise<void> {
  if (!workload || isReplaced) return;
  const { request } = running;
  running.forget();
  const manifest = renderStage(renderingOf(request, await running.look()), finalStage(request.spec), false);
  await awaitSharedFields(cluster);
  await awaitStop(cluster, "the template to be set", { reason: "never-formed", scaled: manifest, replicas: 0 });
  await awaitTemplate(cluster);
}

/** Pulumi applies the workload only if it differs from Pulumi's state, so the members may still be stopped. */
export async function startMembers(cluster: KubeCluster): Promise<void> {
  const workload = await cluster.retry("the workload to be read", () => cluster.workload());
  if (workload?.replicas !== 0) return;
  const { apiVersion, kind } = workload.object;
  const { name, namespace, replicas } = cluster.spec;
  const scaled: KubeObject = { apiVersion, kind, metadata: { name, namespace }, spec: { replicas } };
  await cluster.retry(`the ${kind} to be scaled`, () =>
    cluster.ports.kube.apply(scaled, { fieldManager: SCALE_MANAGER }),
  );
  await awaitSharedFields(cluster);
}
