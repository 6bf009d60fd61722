import { execFileSync } from "node:child_process";
/** `make bench`. Jest runs it for the end-to-end harness. A part fails if it cannot measure, not if it misses a goal. */
import { availableParallelism, cpus, totalmem } from "node:os";
import { measuredCommit } from "../../tools/commit";
import { describeOnCluster, setDnsCache } from "../e2e/harness";
import { environment, repository } from "../e2e/harness/cluster/environment";
import { lockedVersion } from "../e2e/harness/program/locked";
import { Lab } from "./lab";
import { changes, peers, pods } from "./parts/changes";
import { clusters, fifty } from "./parts/clusters";
import { cost } from "./parts/cost";
import { dns } from "./parts/dns";
import { gitops } from "./parts/gitops";
import { leak } from "./parts/leak";
import { nodes } from "./parts/nodes";
import { preview } from "./parts/preview";
import { busy, proxy, restart } from "./parts/restarts";
import { rolling } from "./parts/rolling";
import { rotate } from "./parts/rotate";
import { far, tls } from "./parts/tls";
import { publish } from "./report/page";
import { missedGoals } from "./report/results";
import { type Part, readSettings } from "./settings";

const parts: Record<Part, (lab: Lab) => Promise<void>> = {
  preview,
  rotate,
  far,
  tls,
  changes,
  pods,
  peers,
  restart,
  busy,
  proxy,
  gitops,
  leak,
  dns,
  rolling,
  cost: (lab) => cost(lab, `The code of ${commit} was measured on ${machine()}.`),
  clusters,
  fifty,
  nodes,
};

/** Each step has its own limit. After Jest's, a part would go on beside the next one. */
const NO_LIMIT_MS = 24 * 3_600_000;

const commit = measuredCommit(repository);
const hardware = `${availableParallelism()} cores (${cpus()[0]?.model}) and ${Math.round(totalmem() / 2 ** 30)} GiB`;

function machine(): string {
  const cli = execFileSync("pulumi", ["version"], { env: environment().variables, encoding: "utf8" }).trim();
  const pulumi = `Pulumi's SDK ${lockedVersion("@pulumi/pulumi")} and a build of its CLI ${cli.replace(/^v/, "")}`;
  return `${hardware}, with Node ${process.versions.node}, ${pulumi}`;
}

const say = (line: string): boolean => process.stderr.write(`${line}\n`);

describeOnCluster("bench", () => {
  const lab = new Lab(readSettings(process.env), (row) => {
    say(`  ${JSON.stringify(row)}`);
    for (const sentence of "samplesMs" in row ? missedGoals(row) : []) say(`  ${sentence}`);
    publish(repository, { ...row, commit, machine: machine() });
  });
  const measure = async (part: Part): Promise<void> => {
    say(`bench: ${part}`);
    try {
      await parts[part](lab);
    } catch (error) {
      say(`bench: ${part} failed: ${(error as Error).message}`);
      await lab.clear();
      throw error;
    } finally {
      if (environment().variables.PULUMI_ETCD_LOCAL_STATE) await setDnsCache();
    }
  };
  afterAll(() => lab.remove(), NO_LIMIT_MS);
  test.each(lab.settings.parts)("%s", measure, NO_LIMIT_MS);
});
