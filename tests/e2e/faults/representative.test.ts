import { describeFault, describeOnCluster, isRelease, OVER_TLS, onScenario } from "../harness";
import { makeIssuer } from "../harness/certificates/issuers";
import { deleteRestarting } from "../harness/faults/restarting";
import { atStep, inRollingRestart, whileRestarting } from "../harness/program/moments";

const GROUP = "One fault of each kind";

describeOnCluster("faults, one of each kind", () => {
  const { step, current } = onScenario({ name: "faults", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "other-ca");
  });

  // three-members.test.ts and one-member.test.ts test what must hold after a creation.
  step("is created without TLS", async () => {
    await current().stack.up({ skipPreview: true });
  });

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
    fault: "Ctrl-C while members restart to trust the new CA; the CLI is killed after the certificates were reissued",
    edit: ({ stack }) => stack.set({ "etcd:tls.issuerRef.name": "other-ca" }),
    happens: async (run) => {
      const first = run.start();
      await first.said(inRollingRestart(1, "restart"));
      await run.interrupt(first);
      const second = run.start();
      await second.said(atStep({ kind: "await-serving" }, { kind: "drop-ca" }));
      await run.killCli(second);
    },
    restarts: 6,
  });

  describeFault(GROUP, step, current, {
    during: "removing TLS",
    fault: "the CLI is killed after the template was changed to another scheme; the config is reverted",
    from: "https",
    to: "https",
    retry: { eitherScheme: true },
    happens: async (run) => {
      const { stack } = run.scenario;
      const before = stack.saveConfig();
      await run.scenario.removeTls();
      const update = run.start();
      await update.said(inRollingRestart(1, "template"));
      await run.killCli(update);
      stack.restoreConfig(before);
    },
    // The provider notices only after three seconds that its CLI was killed. Members that it restarts until then
    // restart once more.
    restarts: [0, 4],
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a restart of all members",
    fault: "the new pod of a restarting member is deleted",
    edit: ({ stack }) => stack.set({ "etcd:rollout.restart": "now" }),
    happens: async (run) => {
      const update = run.start();
      await deleteRestarting(run.scenario, await update.said(whileRestarting(1, 2)));
      await update.succeed();
    },
    restarts: 4,
    failedStarts: [0, 1],
  });
});
