import { OVER_TLS } from "../../e2e/harness/operations/change";
import { BUSY, PLAIN_RESTART, SLOW_PROXY } from "../changes";
import type { Lab } from "../lab";
import { ownIssuer } from "../programs";
import { busyRow, changeRow, type Loaded, loadedRow } from "../report/goals";
import { ServedCluster, STABLE_PEERS } from "../served";
import { LONG_SHUTDOWN_SECONDS } from "../settings";
import { behindSlowProxy } from "../slow-proxy";

const ARGS = { ...STABLE_PEERS, tls: ownIssuer(1) };

/** What the changes of TLS are compared with: Kubernetes restarts the same pods. */
export async function restart(lab: Lab): Promise<void> {
  const cluster = await ServedCluster.create(lab, "restart", { tls: ARGS.tls });
  await lab.series(
    () => cluster.measurePlain(OVER_TLS),
    (samples) => [loadedRow(PLAIN_RESTART, samples)],
  );
  await lab.clear();
}

/** Each restart gets a new cluster, because members start more slowly with the writes of an earlier one. */
export async function busy(lab: Lab): Promise<void> {
  const load = { ...OVER_TLS, busy: true };
  const changed = { rollout: { restart: "once" } };
  const create = (way: string, run: number) => ServedCluster.create(lab, `busy-${way}-${run}`, ARGS);
  await lab.series(
    async (run) => ({
      plain: await (await create("plain", run)).measurePlain(load),
      ours: await (await create("ours", run)).measure(load, changed),
    }),
    (turns) => {
      const of = (way: keyof typeof BUSY): Loaded[] => turns.map((turn) => turn[way]);
      return [loadedRow(BUSY.plain, of("plain")), busyRow(BUSY.ours, of("ours"), of("plain"))];
    },
  );
  await lab.clear();
}

/** A pod stops with the delay that it was created with. So each change of the delay measures the value before it. */
export async function proxy(lab: Lab): Promise<void> {
  const cluster = await ServedCluster.create(lab, "proxy", ARGS);
  const usual: Loaded[] = [];
  const longer: Loaded[] = [];
  await behindSlowProxy(cluster.stack.scenario, async () => {
    for (let run = 0; run < lab.settings.runs; run++) {
      const pod = { shutdownDelaySeconds: LONG_SHUTDOWN_SECONDS };
      usual.push(await cluster.measure(OVER_TLS, { pod, rollout: { restart: `there-${run}` } }));
      lab.record(loadedRow(SLOW_PROXY.usual, usual));
      longer.push(await cluster.measure(OVER_TLS, { rollout: { restart: `back-${run}` } }));
      lab.record(changeRow(SLOW_PROXY.longer, longer));
    }
  });
  await lab.clear();
}
