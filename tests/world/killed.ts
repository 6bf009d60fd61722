/** The end of the engine, around one of its changes. */
export interface Kill {
  kind: "kill-before" | "kill-after";
  change: number;
  call: number;
  choice: number;
}

/**
 * Kills the engine around its first change, its second, and so on until it ends before the kill comes. Returns the number of
 * changes. `stride`: only around every so many.
 */
export async function killEverywhere(
  live: (kill: Kill) => Promise<{ failures: string[] }>,
  stride = 1,
): Promise<number> {
  for (let change = 0; ; change += stride) {
    let killed = false;
    for (const kind of ["kill-before", "kill-after"] as const) {
      const { failures } = await live({ kind, change, call: 0, choice: 0 });
      killed ||= failures.includes("killed");
    }
    if (!killed) return change;
  }
}
