import { execFile } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { repository } from "../e2e/harness/cluster/environment";
import type { Scenario } from "../e2e/harness/scenario";
import { PROXY_SYNC_SECONDS } from "./settings";

/** Runs `work` while the local cluster's kube-proxy applies changes only every `PROXY_SYNC_SECONDS`. */
export async function behindSlowProxy(scenario: Scenario, work: () => Promise<void>): Promise<void> {
  const { variables: env } = scenario.environment;
  if (!env.PULUMI_ETCD_LOCAL_STATE) throw new Error("only the local cluster lets tests change its kube-proxy");
  const cli = join(repository, "tools", "cli.ts");
  const setPeriod = (seconds: number): Promise<unknown> =>
    promisify(execFile)(process.execPath, [cli, "proxy-sync", String(seconds)], { env });
  const done = new AbortController();
  try {
    await setPeriod(PROXY_SYNC_SECONDS);
    const both = [work().finally(() => done.abort()), changeOtherService(scenario, done.signal)];
    for (const each of await Promise.allSettled(both)) if (each.status === "rejected") throw each.reason;
  } finally {
    await setPeriod(1);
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
