import type { EtcdSpec } from "../../../config";
import { finalStage } from "../../../manifests";
import { lookAt, type Running, renderingOf } from "../../action";
import { observe, refuse } from "../../cluster";
import type { KubePorts } from "../../ports";
import { renderStage } from "../../restarts";
import { followProblems } from "./migration";
import { mustResume, RESUME_STEP } from "./resumption";

/** Creates the workload with zero replicas, until the first member can get its data from a restore or migration. */
export async function createStopped(running: Running<KubePorts>): Promise<void> {
  const { cluster, request } = running;
  const rendering = renderingOf(request, await running.look());
  const stopped = { ...rendering, spec: { ...rendering.spec, replicas: 0 } };
  await cluster.ports.kube.apply(renderStage(stopped, finalStage(request.spec), true));
  running.forget();
}

/** Recreates a migration's workload on its volumes, if it was deleted while its members were in the cluster. */
export async function resumeMigration(
  running: Running<KubePorts>,
  settle: (spec: EtcdSpec) => Promise<void>,
): Promise<void> {
  const { cluster, request, journal } = running;
  if (!(await mustResume(cluster))) return;
  const { spec } = request;
  // Prepare the certificates and bootstrap settings, as for any cluster that is recreated on its volumes.
  const { migrate: _, ...returning } = spec;
  await settle(returning);
  // Check again, because old members with TLS could not be queried before.
  if (!(await mustResume(cluster))) return;
  await cluster.ports.kube.apply(
    renderStage(renderingOf(request, await lookAt(cluster, request)), finalStage(spec), false),
  );
  const observation = await cluster.wait(
    "ETCD_NO_ANSWER",
    "the members to have a quorum on their volumes",
    async () => {
      const seen = await observe(cluster);
      const isBack = seen.pods.length > 0 && seen.pods.filter(({ ready }) => ready).length === seen.size?.members;
      return seen.silence ?? (isBack ? { done: seen } : "not all are ready");
    },
  );
  refuse(await followProblems(observation, spec, undefined));
  journal.note(RESUME_STEP, "UpdateEtcdPetSet");
}
