import type { LivePod } from "../ports";
import type { Cluster } from "./cluster";

/** Makes the kubelets update the Secrets that the pods mount. */
export async function refreshMounts({ platform, ports, spec }: Cluster, pods: Pick<LivePod, "name">[]): Promise<void> {
  const names = pods.map(({ name }) => name);
  await platform.certificates.refresh?.(spec, names, new Date(ports.clock.now()).toISOString());
}
