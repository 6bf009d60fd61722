/** `make bench`. Jest runs it for the end-to-end harness. A part fails if it cannot measure, not if it misses a goal. */
import { availableParallelism, cpus, loadavg, totalmem } from "node:os";
import { join } from "node:path";
import { measuredCommit } from "../../tools/commit";
import { describeOnCluster } from "../e2e/harness";
import { repository } from "../e2e/harness/cluster/environment";
import { lockedVersion } from "../e2e/harness/program/locked";
import { Lab } from "./lab";
import { clusters, fifty } from "./parts/clusters";
import { dns } from "./parts/dns";
import { preview } from "./parts/preview";
import { rolling } from "./parts/rolling";
import { rotate } from "./parts/rotate";
import { far, tls, writes } from "./parts/tls";
import { cells, publish } from "./report/page";
import { type Part, readSettings } from "./settings";

const parts: Record<Part, (lab: Lab) => Promise<void>> = {
  preview,
  rotate,
  far,
  tls,
  writes,
  dns,
  rolling,
  clusters,
  fifty,
};

/** Each step has its own limit. After Jest's, a part would go on beside the next one. */
const NO_LIMIT_MS = 24 * 3_600_000;

const folder = process.env.PULUMI_ETCD_BENCH_REPORTS ?? join(repository, "docs", "reports");
const run = [
  `${new Date().toISOString().slice(0, 16).replace("T", " ")} UTC`,
  `commit ${measuredCommit(repository)}`,
  `${availableParallelism()} cores (${cpus()[0]?.model})`,
  `${Math.round(totalmem() / 2 ** 30)} GiB`,
  `load ${loadavg()[0]?.toFixed(1)} at the start`,
  `Node ${process.versions.node}`,
  `Pulumi SDK ${lockedVersion("@pulumi/pulumi")}`,
].join(", ");

const say = (line: string): boolean => process.stderr.write(`${line}\n`);

describeOnCluster("bench", () => {
  const lab = new Lab(readSettings(process.env), (row) => {
    say(`  ${cells(row).join(" | ")}`);
    publish(folder, { ...row, run });
  });
  const measure = async (part: Part): Promise<void> => {
    say(`bench: ${part}`);
    try {
      await parts[part](lab);
    } catch (error) {
      say(`bench: ${part} failed: ${(error as Error).message}`);
      await lab.clear();
      throw error;
    }
  };
  afterAll(() => lab.remove(), NO_LIMIT_MS);
  test.each(lab.settings.parts)("%s", measure, NO_LIMIT_MS);
});
