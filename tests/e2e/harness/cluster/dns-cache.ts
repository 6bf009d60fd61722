import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { environment, repository } from "./environment";

/**
 * Sets for how many seconds the local cluster's CoreDNS keeps answers, and returns when that holds. It affects every
 * case on the cluster. Without an argument, it goes back to the value of the run: DNS_CACHE, or else 5.
 */
export async function setDnsCache(seconds?: 0 | 5 | 30): Promise<void> {
  const { variables } = environment();
  if (!variables.PULUMI_ETCD_LOCAL_STATE) throw new Error("only the local cluster lets tests set its DNS cache");
  const value = String(seconds ?? (variables.PULUMI_ETCD_DNS_CACHE || 5));
  const cli = join(repository, "tools", "cli.ts");
  await promisify(execFile)(process.execPath, [cli, "dns-cache", value], { env: variables });
}
