/** The end of the engine, around one of its changes. */
export interface Kill {
  kind: "kill-before" | "kill-after";
  change: number;
  call: number;
  choice: number;
}

/** `make simulate` kills around every change of a long operation. A release and CI try only every so many. */
const strideOf = (release: number, ci: number): number =>
  process.env.ROLLOUT_SCHEDULES ? 1 : process.env.PULUMI_ETCD_E2E_FULL ? release : ci;

export const QUICK_STRIDE = strideOf(3, 23);

/** An update through a lock file makes several times as many changes. */
export const GITOPS_STRIDE = strideOf(13, 61);

/** For slow searches: a release tries every case, and CI the first. */
export const sampled = (cases) =>
  process.env.ROLLOUT_SCHEDULES || process.env.PULUMI_ETCD_E2E_FULL ? cases : cases.slice(0, 1);

/**
 * Kills the engine around its first change, its second, and so on until it ends before the kill comes. Returns the number of
 * changes. `stride`: only around every so many, and on the way to the last, which is found by halving.
 */
export async function killEverywhere(
  live: (kill: Kill) => Promise<{ failures: string[] }>,
  stride = 1,
): Promise<number> {
  const isKilledAround = async (change: number): Promise<boolean> => {
    let killed = false;
    for (const kind of ["kill-before", "kill-after"] as const) {
      const { failures } = await live({ kind, change, call: 0, choice: 0 });
      killed ||= failures.includes("killed");
    }
    return killed;
  };
  let end = 0;
  while (await isKilledAround(end)) end += stride;
  for (let last = Math.max(-1, end - stride); end - last > 1;) {
    const middle = (last + end) >> 1;
    if (await isKilledAround(middle)) last = middle;
    else end = middle;
  }
  return end;
}
