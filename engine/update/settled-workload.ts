import { finalStage, type KubeObject } from "../../manifests";
import { lookAt, renderingOf, type UpdateRequest } from "../action";
import type { Cluster } from "../cluster";
import { renderStage } from "../restarts";

/** The workload after the last restart: the same template, but without the previous TLS settings in its annotations. */
export async function settledWorkload(cluster: Cluster, request: UpdateRequest): Promise<KubeObject> {
  const { tls, ...rendering } = renderingOf(request, await lookAt(cluster, request));
  return renderStage({ ...rendering, ...(request.spec.tls && { tls }) }, finalStage(request.spec), true);
}
