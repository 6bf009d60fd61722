import { readFileSync, writeFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import type { Scenario } from "../scenario";
import { type Relay, startRelay } from "./relay";

/** Runs `work` while the deployer's kubeconfig leads through a relay that delays everything. */
export async function fromAfar<T>(
  { folder }: Scenario,
  roundTripMs: number,
  work: (relay: Relay, kubeconfig: string) => Promise<T>,
): Promise<T> {
  const kubeconfig = join(folder, "deployer.kubeconfig");
  const direct = readFileSync(kubeconfig, "utf8");
  const config = JSON.parse(direct);
  const { cluster } = config.clusters[0];
  const { hostname, port } = new URL(cluster.server);
  const relay = await startRelay({ host: hostname, port: Number(port || 443) }, roundTripMs);
  try {
    cluster.server = `https://127.0.0.1:${relay.port}`;
    if (!isIP(hostname)) cluster["tls-server-name"] = hostname;
    writeFileSync(kubeconfig, JSON.stringify(config));
    return await work(relay, kubeconfig);
  } finally {
    writeFileSync(kubeconfig, direct);
    await relay.close();
  }
}
