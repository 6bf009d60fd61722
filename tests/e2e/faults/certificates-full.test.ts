import { describeFault, describeOnCluster, OVER_TLS, onScenario } from "../harness";
import { describeRepair } from "../harness/cases/repair";
import { ageLeaves } from "../harness/certificates/aged-leaf";
import { pauseProcess, withoutControlPlane } from "../harness/cluster/control-plane";
import { create } from "./create";

const GROUP = "Expired or not yet valid certificates";

describeOnCluster(
  "faults: expired, not yet valid or untrusted certificates",
  describeCertificates,
  withoutControlPlane,
);

function describeCertificates(): void {
  const { step, current } = onScenario({ name: "validity", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await scenario.addTls();
  });

  step("is created with TLS", () => create(current()));

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "an update without changes",
    fault: "every certificate has expired while cert-manager was paused; it resumes after the update has failed",
    edit: ({ stack }) => stack.set({ "etcd:rollout.issueTimeout": "20s" }),
    happens: async (run) => {
      const resume = pauseProcess(run.scenario.environment, "cert-manager-controller");
      try {
        await ageLeaves(run.scenario, "etcd-ca", { fromDays: -91, toDays: -1 });
        const printed = await run.start().fail();
        expect(printed).toMatch(
          /Certificate etcd-\w+-cert to be reissued \(it expired on .*cert-manager has not started/,
        );
      } finally {
        resume();
      }
      await run.scenario.stack.unset("etcd:rollout.issueTimeout");
    },
    restarts: 0,
    stopsWrites: "members refuse expired certificates",
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "an update without changes",
    fault: "no certificate is valid yet, which cert-manager does not fix",
    happens: async (run) => {
      await ageLeaves(run.scenario, "etcd-ca", { fromDays: 1, toDays: 91 });
      const update = run.start();
      await update.succeed();
      const reissued = update.steps.filter(({ kind }) => kind === "reissue");
      expect(reissued).toHaveLength(3);
      for (const { detail } of reissued) expect(detail).toContain("it is not valid before");
    },
    restarts: 0,
    stopsWrites: "members refuse certificates that are not valid yet",
  });

  describeRepair(step, current, "then all pods were deleted", ["etcd-0", "etcd-1", "etcd-2"]);
}
