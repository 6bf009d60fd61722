import type { KubeAction } from "../action";
import { awaitSharedFields, sharedManagers } from "../checks";

/**
 * Runs before the engine or Pulumi writes the workload. The plan has no step for it, because it changes no field value.
 */
export const shareFieldOwnership: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  readOnly: "plan",
  plan: async () => ({}),

  async run(running) {
    const { cluster } = running;
    const { workload } = (await running.look()).observation;
    if (!workload || !sharedManagers(workload.object)) return;
    await awaitSharedFields(cluster);
    running.forget();
  },
};
