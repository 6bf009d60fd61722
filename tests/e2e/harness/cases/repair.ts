import { renewUnattended } from "../certificates/unattended";
import { eventually } from "../eventually";
import { OVER_TLS } from "../operations/change";
import type { Scenario } from "../scenario";
import { describeFault } from "./fault";
import type { Step } from "./suite";

const GROUP = "Renewals without an update in between";

/** Renews the CA and all leaves without an update, deletes some pods, and has an update repair the cluster. */
export function describeRepair(step: Step, current: () => Scenario, what: string, deleted: string[]): void {
  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "an update without changes",
    fault: `the issuer's CA was renewed with another key, then every leaf; ${what}`,
    happens: async (run) => {
      const { scenario } = run;
      await renewUnattended(scenario);
      const before = new Map((await scenario.pods()).map(({ name, uid }) => [name, uid]));
      for (const name of deleted) await scenario.kube.delete("v1", "Pod", name, scenario.namespace);
      await eventually("the deleted pods to be replaced", 120_000, async () => {
        const pods = await scenario.pods();
        return deleted.every((name) => pods.some((pod) => pod.name === name && pod.uid !== before.get(name)));
      });
      const { stdout } = await scenario.stack.preview();
      expect(stdout).toMatch(/Rolling restart 1 of \d: repair .*\n +etcd-\d, etcd-\d, then etcd-\d$/m);
      expect(stdout).toContain("repair: writes pause for about one restart");
      await run.start().succeed();
    },
    restarts: deleted.length + 6,
    failedStarts: deleted.length,
    stopsWrites: "members refuse every client, and then each other",
  });
}
