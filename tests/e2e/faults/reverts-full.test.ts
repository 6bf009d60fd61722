import { describeFault, describeOnCluster, killed, OVER_TLS, onScenario, type Scenario } from "../harness";
import { makeIssuer } from "../harness/certificates/issuers";
import type { Fault } from "../harness/operations/fault";
import { atStep, inRollingRestart } from "../harness/program/moments";
import { create } from "./create";

const GROUP = "Config reverted after an interruption";

// tests/simulation/killed.test.ts reverts every operation at every step.
describeOnCluster("faults: a change of TLS is interrupted, and the config is reverted", () => {
  const { step, current } = onScenario({ name: "reverts", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "other-ca");
  });

  step("is created without TLS", () => create(current()));

  describeFault(GROUP, step, current, {
    during: "adding TLS",
    fault: "the provider is killed after the first member has TLS; the config is reverted",
    from: "http",
    to: "http",
    retry: { eitherScheme: true },
    happens: reverted((scenario) => scenario.addTls(), killed("provider", inRollingRestart(2, "restart"))),
    // Members that have restarted until then restart once more for each rolling restart that is reverted.
    restarts: [8, 9],
  });

  step("gets TLS", async () => {
    await current().addTls();
    await create(current());
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "removing TLS",
    fault: "the CLI is killed after the first member has no TLS; the config is reverted",
    retry: { eitherScheme: true },
    happens: reverted((scenario) => scenario.removeTls(), killed("CLI", inRollingRestart(2, "restart"))),
    // The provider may restart one more member before it notices that its CLI was killed.
    restarts: [8, 10],
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "changing the issuer",
    fault: "the CLI is killed after the certificates were reissued; the config is reverted",
    happens: reverted(
      ({ stack }) => stack.set({ "etcd:tls.issuerRef.name": "other-ca" }),
      killed("CLI", atStep({ kind: "await-serving" })),
    ),
    restarts: [6, 9],
  });
});

/** Edits the config, interrupts the update, and puts the previous config back. */
function reverted(edit: (scenario: Scenario) => Promise<void>, interrupt: Fault["happens"]): Fault["happens"] {
  return async (run) => {
    const { stack } = run.scenario;
    const before = stack.saveConfig();
    await edit(run.scenario);
    await interrupt(run);
    stack.restoreConfig(before);
  };
}
