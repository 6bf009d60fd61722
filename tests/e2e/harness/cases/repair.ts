import { renewUnattended } from "../certificates/unattended";
import { eventually } from "../eventually";
import { OVER_TLS } from "../operations/change";
import { plannedSteps } from "../program/step-log";
import { fits } from "../program/step-pattern";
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
      const preview = await scenario.stack.preview();
      const first = plannedSteps(preview).filter(({ kind, count }) => kind === "restart" && count === 1);
      expect(first).toMatchObject(Array(3).fill({ rolling: { reason: "repair" } }));
      // Members that are all down would restart at once.
      expect(first.every((each) => fits(each, { isDown: true }))).toBe(false);
      expect(preview.stdout).toContain("repair: writes pause for about one restart");
      await run.start().succeed();
    },
    restarts: deleted.length + 6,
    failedStarts: deleted.length,
    stopsWrites: "members refuse every client, and then each other",
  });
}
