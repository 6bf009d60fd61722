import { setDnsCache } from "../../e2e/harness/cluster/dns-cache";
import { explainFailures } from "../../e2e/harness/load/dropped-writes";
import { underLoad } from "../../e2e/harness/operations/under-load";
import { lossesOf } from "../harm";
import { type Lab, repeat } from "../lab";
import { clusterArgs, etcdProgram, tlsFrom } from "../programs";
import { cachedPassRow, type ServedPass } from "../report/goals";

export async function dns(lab: Lab): Promise<void> {
  const scenario = await lab.open("dns");
  const args = clusterArgs(scenario, tlsFrom(scenario.issuerName));
  const stack = await lab.deploy(scenario, etcdProgram(args));
  const pass = async (restart: string): Promise<ServedPass> => {
    stack.program = etcdProgram({ ...args, rollout: { restart } });
    const load = { from: "https", to: "https", throughService: true, keepsStreams: true } as const;
    const seen = await underLoad(scenario, restart, load, () => stack.upBesideClients(0));
    const { failures, longestAnsweredMs: longestMs } = seen.writers[0]!;
    const { dropped, unexplained } = explainFailures(failures, seen.leaderships.slice(1));
    return {
      ...seen,
      ...lossesOf(seen),
      longestMs,
      lost: seen.lost.length,
      failed: unexplained.length,
      dropped: dropped.length,
    };
  };
  let uncached: ServedPass[] | undefined;
  try {
    for (const seconds of [0, 30] as const) {
      await setDnsCache(seconds);
      const passes = await repeat(lab.settings.runs, (index) => pass(`cache-${seconds}-${index}`));
      uncached ??= passes;
      lab.record(cachedPassRow(seconds, passes, uncached));
    }
  } finally {
    await setDnsCache();
  }
  await lab.close(scenario);
}
