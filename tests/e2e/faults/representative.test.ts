import { describeFault, describeOnCluster, isRelease, OVER_TLS, onScenario } from "../harness";
import { makeIssuer } from "../harness/certificates/issuers";
import { atStep, inRollingRestart, whileRestarting } from "../harness/program/moments";
import { create } from "./create";

const GROUP = "Interrupted updates";

describeOnCluster("faults: each way to interrupt an update", () => {
  const { step, current } = onScenario({ name: "faults", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "other-ca");
  });

  step("is created without TLS", () => create(current()));

  describeFault(GROUP, step, current, {
    during: "adding TLS",
    fault:
      "the CLI is killed while the first member restarts, and the provider while a member is registered with both peer URLs",
    from: "http",
    to: "https",
    edit: (each) => each.addTls(),
    happens: async (run) => {
      const first = run.start();
      await first.said(whileRestarting(1));
      await run.killCli(first);
      const second = run.start();
      await second.said(inRollingRestart(2, "register-both"));
      await run.killProvider(second);
    },
    restarts: 6,
  });

  if (!isRelease) return;

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "changing the issuer",
    fault:
      "the provider is killed after the first step; Ctrl-C while members restart to trust the new CA; the CLI is killed after the certificates were reissued",
    edit: ({ stack }) => stack.set({ "etcd:tls.issuerRef.name": "other-ca" }),
    happens: async (run) => {
      const first = run.start();
      await first.stepsDone(1);
      await run.killProvider(first);
      const second = run.start();
      await second.said(inRollingRestart(1, "restart"));
      await run.interrupt(second);
      const third = run.start();
      await third.said(atStep({ kind: "await-serving" }, { kind: "drop-ca" }));
      await run.killCli(third);
    },
    restarts: 6,
  });
});
