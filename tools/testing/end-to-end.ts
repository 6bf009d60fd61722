import { missingAbilities } from "../cluster/capabilities.ts";
import { down } from "../cluster/down.ts";
import { type ClusterOptions, describeLacks, up } from "../cluster/up.ts";
import { environment, givenKubeconfig, runningCluster } from "../environment.ts";
import { report } from "../progress.ts";
import { failure, none, sum, type Tally } from "../tally.ts";
import { testEnvironment } from "../test-environment.ts";
import { clusterTools, ensureTools, pulumiTools, testTools } from "../tools.ts";
import { filesAtOnce, jest } from "./jest.ts";
import { givenTurns } from "./turns.ts";

/** These run last, one at a time. Most disturb every cluster of the machine, for example by stopping the API server. */
const ALONE = /(faults\/(api-server|certificates|starts)|dns-cache)-full|states\//;

const USES_BUCKET = /(restore|storage|production)-full|default-deny|disaster/;

/** One file more than may have clients that write (tests/e2e/harness/load/turn.ts), which prepares its next case meanwhile. */
function together(): string {
  const turns = givenTurns();
  return turns ? `--maxWorkers=${turns + 1}` : filesAtOnce;
}

const endToEndArgs = (paths: string[]) => ["--config", "tests/e2e/jest.config.js", ...paths];

interface Needs extends ClusterOptions {
  /** Besides those of the cluster and of Pulumi. Default: `testTools`. */
  tools?: string[];
  /** For the logs. Default: that of the harness. */
  folder?: string;
}

/** Uses the cluster of PULUMI_ETCD_KUBECONFIG, or the local one. That is removed afterwards, unless it was running before. */
export async function endToEnd(paths: string[], needs: Needs = { petSets: true }): Promise<Tally> {
  const { tools = testTools, folder, ...options } = needs;
  const workers = together();
  if (givenKubeconfig()) {
    await ensureTools([...pulumiTools, ...tools]);
    return onCluster(paths, workers, folder);
  }
  const lacks = missingAbilities();
  if (lacks.length > 0) return withoutCluster(describeLacks(lacks), paths);
  const storage = paths.some((path) => USES_BUCKET.test(path)) ? ["rclone"] : [];
  await ensureTools([...clusterTools, ...pulumiTools, ...tools, ...storage]);
  const found = runningCluster() !== undefined;
  await up(options);
  try {
    return await onCluster(paths, workers, folder);
  } finally {
    if (!found) await down();
  }
}

async function onCluster(paths: string[], workers: string, folder?: string): Promise<Tally> {
  const env = testEnvironment({
    ...process.env,
    ...(await environment()),
    ...(folder && { PULUMI_ETCD_E2E_FOLDER: folder }),
  });
  let tally = none;
  for (const isAlone of [false, true]) {
    const chosen = paths.filter((path) => ALONE.test(path) === isAlone);
    const args = [...endToEndArgs(chosen), isAlone ? "--runInBand" : workers];
    if (chosen.length > 0) tally = sum(tally, await jest("end-to-end tests", args, env));
  }
  return tally;
}

/** Reports the cases as skipped. In CI that is a failure. */
async function withoutCluster(reason: string, paths: string[]): Promise<Tally> {
  report(`end-to-end tests skipped: ${reason}`);
  const env = { ...process.env, PULUMI_ETCD_E2E: `skip: ${reason}` };
  const skipped = await jest("end-to-end tests", endToEndArgs(paths), env);
  return process.env.CI ? sum(skipped, failure("in CI the end-to-end tests must not be skipped")) : skipped;
}
