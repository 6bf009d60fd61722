import { clientServiceName, earlyExposureProblem } from "../../config";
import { stageOf } from "../../manifests";
import { type KubeCluster, refuse } from "../cluster";
import { templateFlags } from "../data";

/**
 * Refuses to open the Service while members are still insecure. For the start of an update, because Pulumi writes the
 * Services before it compares the configs. The members decide, since a failed update may have left them in plaintext.
 */
export async function assertSecuredFirst(cluster: KubeCluster): Promise<void> {
  const { spec } = cluster;
  const { type, allowInsecure } = spec.service ?? {};
  if (!type || allowInsecure) return;
  const [workload, pods, service] = await Promise.all([
    cluster.workload(),
    cluster.pods(),
    cluster.get("v1", "Service", clientServiceName(spec)),
  ]);
  if (!workload || (service?.spec as { type?: string } | undefined)?.type === type) return;
  const stages = [workload.templateAnnotations, ...pods.map(({ annotations }) => annotations)].map(stageOf);
  const hasPlaintext = stages.some((stage) => stage && stage.client !== "tls");
  const admitsAnyone = !spec.auth?.enabled && !templateFlags(workload)?.["trusted-ca-file"];
  if (hasPlaintext || admitsAnyone) refuse([{ code: null, ...earlyExposureProblem(type) }]);
}
