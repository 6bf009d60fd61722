import {
  describeCreation,
  describeFault,
  describeOnCluster,
  type FaultRun,
  onScenario,
  type Scenario,
} from "../harness";
import { OPERATIONS } from "../harness/cases/interrupted";
import { makeIssuer } from "../harness/certificates/issuers";
import { endedWithoutData, loseVolume, replaceMember } from "../harness/faults/replace-member";
import { restarting } from "../harness/faults/restarting";
import { whileRestarting } from "../harness/program/moments";
import type { Scheme } from "../writer/config";

const GROUP = "Members that lose their volumes";

/** Makes the update fail soon if a member does not come back. */
const withShortTimeout = (edit: (each: Scenario) => Promise<void>) => async (each: Scenario) => {
  await edit(each);
  await each.stack.set({ "etcd:rollout.stepTimeout": "40s" });
};

describeOnCluster("faults: members that lose their volumes", () => {
  const { step, current } = onScenario({ name: "volumes", replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    makeIssuer(scenario.kube, scenario.namespace, "other-ca"),
  );

  /** Does what an operator must do before the next update. */
  async function replace(run: FaultRun, scheme: Scheme, member: string): Promise<void> {
    await replaceMember(run.scenario, scheme, member);
    await run.scenario.stack.set({ "etcd:rollout.stepTimeout": "2m" });
    run.fixedByHand();
  }

  describeCreation("created without TLS", step, current, "http");

  describeFault(GROUP, step, current, {
    ...OPERATIONS.add,
    edit: withShortTimeout(OPERATIONS.add.edit),
    fault: "a member has lost its volume before the update",
    happens: async (run) => {
      await loseVolume(run.scenario, "etcd-1");
      await endedWithoutData(run.scenario, ["etcd-1"]);
      const update = run.start();
      const printed = await update.fail();
      expect(update.steps.filter((line) => /(^|: )(restart|move leadership|register)/.test(line))).toEqual([]);
      expect(printed).toMatch(/etcd-1: is not ready \(.*its data is gone/);
      await replace(run, "http", "etcd-1");
    },
    // The member fails to start without its data, starts again as a new member, and restarts twice with the others.
    restarts: 8,
    failedStarts: 1,
  });

  describeFault(GROUP, step, current, {
    ...OPERATIONS.issuer,
    edit: withShortTimeout(OPERATIONS.issuer.edit),
    fault: "the member that restarts to trust both CAs loses its volume",
    happens: async (run) => {
      const update = run.start();
      const member = restarting(await update.said(whileRestarting(1)));
      await loseVolume(run.scenario, member);
      expect(await update.fail()).toMatch(
        new RegExp(`${member}: .*its data is gone|${member} to be ready: .*its data is gone`),
      );
      await replace(run, "https", member);
    },
    restarts: [6, 12],
    failedStarts: [0, 3],
  });
});
