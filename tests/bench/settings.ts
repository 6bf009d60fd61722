/** In the order in which they run: deleting many clusters would disturb the part after it. */
export const PARTS = ["preview", "rotate", "far", "tls", "writes", "dns", "rolling", "clusters", "fifty"] as const;
export type Part = (typeof PARTS)[number];

export interface Settings {
  parts: Part[];
  /** Repetitions of what takes seconds. */
  runs: number;
  /** Repetitions of each timed TLS change. */
  rounds: number;
}

export function readSettings(env: NodeJS.ProcessEnv): Settings {
  const named = (env.PULUMI_ETCD_BENCH_PARTS ?? "").split(/[\s,]+/).filter(Boolean);
  const unknown = named.find((name) => !PARTS.includes(name as Part));
  if (unknown) throw new Error(`PARTS: there is no part "${unknown}". Choose from ${PARTS.join(", ")}`);
  const count = (name: string, fallback: string): number => {
    const text = env[`PULUMI_ETCD_BENCH_${name}`] || fallback;
    if (!/^[1-9]\d*$/.test(text)) throw new Error(`${name}: "${text}" must be a whole number, 1 or more`);
    return Number(text);
  };
  return {
    parts: PARTS.filter((part) => (named.length > 0 ? named.includes(part) : part !== "fifty")),
    runs: count("RUNS", "3"),
    rounds: count("ROUNDS", "1"),
  };
}
