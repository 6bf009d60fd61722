/** `make bench`. Jest runs it for the end-to-end harness. A part fails if it cannot measure, not if it misses a goal. */
import { describeOnCluster, setDnsCache } from "../e2e/harness";
import { environment } from "../e2e/harness/cluster/environment";
import { Lab } from "./lab";
import { changes, peers, pods } from "./parts/changes";
import { clusters, fifty } from "./parts/clusters";
import { cost } from "./parts/cost";
import { dns } from "./parts/dns";
import { gitops } from "./parts/gitops";
import { leak } from "./parts/leak";
import { nodes } from "./parts/nodes";
import { OPERATION_PARTS } from "./parts/operations";
import { preview } from "./parts/preview";
import { busy, proxy, restart } from "./parts/restarts";
import { rolling } from "./parts/rolling";
import { rotate } from "./parts/rotate";
import { far, tls } from "./parts/tls";
import { commit, machine, NO_LIMIT_MS, record, say } from "./recording";
import { isOnHosts, type Part, readSettings } from "./settings";

const parts: Partial<Record<Part, (lab: Lab) => Promise<void>>> = {
  ...OPERATION_PARTS,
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

describeOnCluster("bench", () => {
  const lab = new Lab(readSettings(process.env), record);
  const measure = async (part: Part): Promise<void> => {
    say(`bench: ${part}`);
    try {
      await parts[part]!(lab);
    } catch (error) {
      say(`bench: ${part} failed: ${(error as Error).message}`);
      await lab.clear();
      throw error;
    } finally {
      if (environment().variables.PULUMI_ETCD_LOCAL_STATE) await setDnsCache();
    }
  };
  afterAll(() => lab.remove(), NO_LIMIT_MS);
  test.each(lab.settings.parts.filter((part) => !isOnHosts(part)))("%s", measure, NO_LIMIT_MS);
});
