import {
  describeFault,
  describeOnCluster,
  eventually,
  type FaultRun,
  OVER_TLS,
  onScenario,
  type Scenario,
} from "../harness";
import { makeIssuer } from "../harness/certificates/issuers";
import { loseVolume, replaceMember } from "../harness/faults/replace-member";
import { restarting } from "../harness/faults/restarting";
import { whileRestarting } from "../harness/program/moments";
import type { Scheme } from "../writer/config";
import { create } from "./create";

const GROUP = "Members that lose their volumes";

/** Makes the update fail soon if a member does not come back. */
const withShortTimeout = (edit: (each: Scenario) => Promise<void>) => async (each: Scenario) => {
  await edit(each);
  await each.stack.set({ "etcd:rollout.stepTimeout": "40s" });
};

describeOnCluster("faults: members that lose their volumes", () => {
  const { step, current } = onScenario({ name: "volumes", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "other-ca");
    await scenario.addTls();
  });

  /** Does what an operator must do before the next update. */
  async function replace(run: FaultRun, scheme: Scheme, member: string): Promise<void> {
    await replaceMember(run.scenario, scheme, member);
    await run.scenario.stack.set({ "etcd:rollout.stepTimeout": "2m" });
    run.fixedByHand();
  }

  step("is created with TLS", () => create(current()));

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "changing the issuer",
    edit: withShortTimeout(({ stack }) => stack.set({ "etcd:tls.issuerRef.name": "other-ca" })),
    fault: "the member that restarts to trust both CAs loses its volume",
    happens: async (run) => {
      const former = (await run.scenario.pods()).map(({ uid }) => uid);
      const update = run.start();
      const member = restarting(await update.said(whileRestarting(1)));
      // Until then, the update would notice the deleted claim, and refuse to stop the member.
      await eventually(`${member} to be stopped`, 60_000, async () =>
        (await run.scenario.pods()).some(
          ({ name, uid, terminating }) => name === member && (terminating || !former.includes(uid)),
        ),
      );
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
