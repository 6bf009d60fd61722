import type { Scenario } from "../scenario";
import { changeLocalCluster } from "./control-plane";
import { environment } from "./environment";

/**
 * Sets for how many seconds the local cluster's CoreDNS keeps answers, and returns when that holds. It affects every
 * case on the cluster. Without an argument, it goes back to the value of the run: DNS_CACHE, or else 5.
 */
export async function setDnsCache(seconds?: 0 | 5 | 30): Promise<void> {
  await changeLocalCluster("dns-cache", String(seconds ?? (environment().variables.PULUMI_ETCD_DNS_CACHE || 5)));
}

/**
 * Runs `work` while DNS keeps the names of this scenario for 30 s. Other cases keep their cache, but only one at a time may
 * use this. Another cluster than the local one has the cache that it has.
 */
export async function behindDnsCache({ namespace }: Scenario, work: () => Promise<void>): Promise<void> {
  if (!environment().variables.PULUMI_ETCD_LOCAL_STATE) return work();
  await changeLocalCluster("dns-stale", namespace);
  await work().finally(() => changeLocalCluster("dns-stale"));
}
