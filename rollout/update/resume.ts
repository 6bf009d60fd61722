import { finalStage } from "../../manifests";
import { type Cluster, type Journal, observe, refuse } from "../cluster";
import { followProblems, mustResume, RESUME_STEP } from "../size";
import { renderStage } from "../walk";
import type { UpdateRequest } from "./actions";
import { Execution, lookAt } from "./execution";
import { renderingOf, settle } from "./order";

/** Recreates the workload of a migration on its volumes, if it was deleted with members in the cluster. */
export async function resumeMigration(
  cluster: Cluster,
  request: UpdateRequest & { settled?: string },
  journal: Journal,
): Promise<void> {
  if (!(await mustResume(cluster))) return;
  const { spec, settled } = request;
  // Certificates and bootstrap settings, as for any cluster that returns to its volumes.
  const { migrate: _, ...returning } = spec;
  const act = new Execution(cluster.withSpec(returning), { ...request, spec: returning }, undefined, journal);
  await settle(act, settled === undefined ? undefined : { pem: settled });
  // Old members with TLS can be asked only now.
  if (!(await mustResume(cluster))) return;
  await cluster.ports.kube.apply(
    renderStage(renderingOf(request, await lookAt(cluster, request)), finalStage(spec), false),
  );
  const observation = await cluster.wait("the members to have a quorum on their volumes", async () => {
    const seen = await observe(cluster);
    const isBack = seen.pods.length > 0 && seen.pods.filter(({ ready }) => ready).length === seen.size?.members;
    return seen.silence ?? (isBack ? { done: seen } : "not all are ready");
  });
  refuse(await followProblems(observation, spec, undefined));
  journal.note(RESUME_STEP, "", "UpdateEtcdPetSet");
}
