import { OVER_TLS } from "../../e2e/harness/operations/change";
import { BUSY, FIRST_ISSUER, PLAIN_RESTART, SLOW_PROXY } from "../changes";
import type { Lab } from "../lab";
import { applyPlainSet, restartPlainSet } from "../plain-set";
import { ownIssuer } from "../programs";
import { busyRow, changeRow, type Loaded, loadedRow } from "../report/goals";
import { alone, cacheExpiry, loaded, ServedCluster, STABLE_PEERS } from "../served";
import { LONG_SHUTDOWN_SECONDS } from "../settings";
import { behindSlowProxy } from "../slow-proxy";

const ARGS = { ...STABLE_PEERS, tls: ownIssuer(1) };

/** What the other parts are compared with: Kubernetes restarts the same pods, under the usual load and the busy one. */
export async function restart(lab: Lab): Promise<void> {
  const scenario = await alone(lab, "restart", async (scenario) => {
    await applyPlainSet(scenario, FIRST_ISSUER);
    await scenario.membersUp();
    return scenario;
  });
  const roll = (): Promise<{ ms: number }> => restartPlainSet(scenario).finally(cacheExpiry);
  for (const busy of [false, true]) {
    await lab.series(
      (run) => loaded(scenario, `${busy ? "busy" : "usual"}-${run}`, { ...OVER_TLS, busy }, roll),
      (samples) => [loadedRow(busy ? BUSY.plain : PLAIN_RESTART, samples)],
    );
  }
  await lab.clear();
}

export async function busy(lab: Lab): Promise<void> {
  const cluster = await ServedCluster.create(lab, "busy", ARGS);
  await lab.series(
    (run) => cluster.measure({ ...OVER_TLS, busy: true }, { rollout: { restart: `run-${run}` } }),
    (samples) => [busyRow(BUSY.ours, samples)],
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
