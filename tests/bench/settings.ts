/** In the order in which they run: deleting many clusters would disturb the part after it. */
export const PARTS = [
  "preview",
  "rotate",
  "far",
  "changes",
  "peers",
  "restart",
  "busy",
  "proxy",
  "pods",
  "tls",
  "gitops",
  "operations",
  "operations-command",
  "large",
  "large-command",
  "leak",
  "dns",
  "rolling",
  "cost",
  "clusters",
  "fifty",
  "nodes",
  "operations-hosts",
  "large-hosts",
] as const;
export type Part = (typeof PARTS)[number];

export const isOnHosts = (part: Part): boolean => part.endsWith("-hosts");

/** What the README shows, and what the report says about busy clients, a slow kube-proxy and GitOps. */
const DEFAULT_PARTS: Part[] = ["preview", "changes", "peers", "restart", "busy", "proxy", "pods", "tls", "gitops"];
export const USERS_ROUND_TRIP_MS = 100;
export const DISTANCES_MS = [0, USERS_ROUND_TRIP_MS];
export const LARGE_BYTES = 1e9;
export const MANY_NODES = 1000;
export const DNS_CACHE_SECONDS = 30;
/** How close to a handover a write may fail. */
export const HANDOVER_MS = 250;
export const PROXY_SYNC_SECONDS = 10;
/** That period, and the default delay. */
export const LONG_SHUTDOWN_SECONDS = PROXY_SYNC_SECONDS + 2;

export interface Settings {
  parts: Part[];
  runs: number;
}

export function readSettings(env: NodeJS.ProcessEnv): Settings {
  const named = (env.PULUMI_ETCD_BENCH_PARTS ?? "").split(/[\s,]+/).filter(Boolean);
  const unknown = named.find((name) => !PARTS.includes(name as Part));
  if (unknown) throw new Error(`PARTS: there is no part "${unknown}". Choose from ${PARTS.join(", ")}`);
  const runs = env.PULUMI_ETCD_BENCH_RUNS || "3";
  if (!/^[1-9]\d*$/.test(runs)) throw new Error(`RUNS: "${runs}" must be a whole number, 1 or more`);
  return { parts: named.length > 0 ? PARTS.filter((part) => named.includes(part)) : DEFAULT_PARTS, runs: Number(runs) };
}
