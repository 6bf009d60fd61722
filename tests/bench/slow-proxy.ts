import { setTimeout as sleep } from "node:timers/promises";
import { changeLocalCluster } from "../e2e/harness/cluster/control-plane";
import type { Scenario } from "../e2e/harness/scenario";
import { PROXY_SYNC_SECONDS } from "./settings";

/** Runs `work` while the local cluster's kube-proxy applies changes only every `PROXY_SYNC_SECONDS`. */
export async function behindSlowProxy(scenario: Scenario, work: () => Promise<void>): Promise<void> {
  const done = new AbortController();
  try {
    await changeLocalCluster("proxy-sync", String(PROXY_SYNC_SECONDS));
    const both = [work().finally(() => done.abort()), changeOtherService(scenario, done.signal)];
    for (const each of await Promise.allSettled(both)) if (each.status === "rejected") throw each.reason;
  } finally {
    await changeLocalCluster("proxy-sync", "1");
  }
}

/** After a quiet period, kube-proxy applies a change at once. A large cluster has no such periods. */
async function changeOtherService({ kube, namespace }: Scenario, until: AbortSignal): Promise<void> {
  for (let port = 1; !until.aborted; port++) {
    const spec = { ports: [{ port }] };
    await kube.apply({ apiVersion: "v1", kind: "Service", metadata: { name: "other", namespace }, spec });
    await sleep(1000);
  }
}
