import type { KubeAction } from "../../action";
import { writeBundle } from "../../cluster";
import { beginBootstrap } from "../../data";
import { EVERY_REQUEST } from "../../requests";
import type { Trust } from "../../x509";
import { createStopped } from "../migrate";
import { recordFirstRestore } from "../restore";

export { planFirst } from "./first";

/**
 * Makes what the first members need before there is a workload. A cluster whose data comes from elsewhere gets its
 * workload, too, without members. `planFirst` has planned that. The input: what the trust bundle will hold.
 */
export const prepareFirst: KubeAction<Trust | undefined> = {
  needsKubernetes: true,
  plan: async () => ({}),

  async run(running, settled) {
    const { cluster, previous, journal } = running;
    await beginBootstrap(cluster, previous !== undefined);
    if (cluster.spec.tls && settled?.pem) await writeBundle(cluster, settled.pem);
    running.forget();
    const { ledger } = await running.reviewRequests(EVERY_REQUEST);
    if ((await recordFirstRestore(cluster, ledger, journal)) || cluster.spec.migrate) await createStopped(running);
  },
};
