import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../../e2e/harness/cluster/environment";
import { fetchCredentials } from "../../e2e/harness/load/credentials";
import { etcdWriter } from "../../e2e/harness/load/etcd-writer";
import { runCommand, tail } from "../../e2e/harness/program/command";
import type { Scenario } from "../../e2e/harness/scenario";
import type { Lab } from "../lab";
import { type Args, clusterArgs, etcdProgram } from "../programs";
import { COST_PAGE, type Costs, costPage, type Variant } from "../report/cost-page";

/** The speed of a shared machine can halve within a minute, so the clusters take turns within a run, too. */
const SLICES = 10;

const settings = { httpPort: 2383 };
const ECDSA = ["server", "peer", "client"].map((alias) => ({ alias, privateKey: { algorithm: "ECDSA" } }));
const VARIANTS: Record<Variant, Args> = {
  plain: {},
  tls: { tls: { issuer: {} } },
  split: { tls: { issuer: {} }, settings },
  ecdsa: { tls: { issuer: {}, certificates: ECDSA }, settings },
};

/** The members' CPU time. */
export async function cost(lab: Lab, origin: string): Promise<void> {
  await lab.clear();
  const clusters = new Map<Variant, Scenario>();
  for (const [variant, args] of Object.entries(VARIANTS)) {
    const scenario = await lab.open(`cost-${variant}`);
    await lab.deploy(scenario, etcdProgram({ ...clusterArgs(scenario), ...args }));
    clusters.set(variant as Variant, scenario);
  }
  const samples: Record<Variant, Costs[]> = { plain: [], tls: [], split: [], ecdsa: [] };
  for (let run = 0; run < Math.max(3, lab.settings.runs); run++) {
    for (let slice = 0; slice < SLICES; slice++)
      for (const [variant, scenario] of clusters)
        samples[variant][run] = added(await measure(scenario, variant), samples[variant][run]);
  }
  writeFileSync(join(repository, COST_PAGE), costPage(samples, origin));
  await lab.clear();
}

function added(costs: Costs, before: Costs | undefined): Costs {
  return Object.fromEntries(Object.entries(costs).map(([work, ms]) => [work, ms + (before?.[work] ?? 0)])) as Costs;
}

async function measure(scenario: Scenario, variant: Variant): Promise<Costs> {
  const { environment, folder, members } = scenario;
  const secure = variant !== "plain" && {
    start: "https",
    credentials: await fetchCredentials(scenario, join(folder, "cost")),
  };
  const config = join(folder, "cost.json");
  writeFileSync(config, JSON.stringify({ members, prefix: "cost/", ...secure }));
  const command = [...environment.inNetwork, etcdWriter, "cost", config];
  const { code, stdout, stderr } = await runCommand(command, { env: environment.variables, timeoutMs: 600_000 });
  if (code !== 0) throw new Error(`the load on ${variant} failed: ${tail(stderr)}`);
  return JSON.parse(stdout);
}
