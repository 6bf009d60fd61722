import { describeFault, describeOnCluster, killed, onScenario } from "../harness";
import { inRollingRestart } from "../harness/program/moments";
import { create } from "./create";

// tests/simulation/killed.test.ts reverts the other operations, at every step.
describeOnCluster("faults: adding TLS is interrupted, and the config is reverted", () => {
  const { step, current } = onScenario({ name: "revert-add", replicas: 3, issuerKind: "Issuer" });

  step("is created without TLS", () => create(current()));

  describeFault("Config reverted after an interruption", step, current, {
    during: "adding TLS",
    fault: "the provider is killed after the first member has TLS; the config is reverted",
    from: "http",
    to: "http",
    retry: { eitherScheme: true },
    happens: async (run) => {
      const { stack } = run.scenario;
      const before = stack.saveConfig();
      await run.scenario.addTls();
      await killed("provider", inRollingRestart(2, "restart"))(run);
      stack.restoreConfig(before);
    },
    // Members that have restarted until then restart once more for each rolling restart that is reverted.
    restarts: [8, 9],
  });
});
