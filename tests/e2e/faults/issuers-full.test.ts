import { describeCreation, describeFault, describeOnCluster, OVER_TLS, onScenario } from "../harness";
import { makeIssuer } from "../harness/certificates/issuers";
import { pauseProcess, withoutControlPlane } from "../harness/cluster/control-plane";
import { inRollingRestart } from "../harness/program/moments";

const GROUP = "cert-manager or the issuer fails";
const API = "cert-manager.io/v1";

describeOnCluster("faults: cert-manager or the issuer fails", describeIssuers, withoutControlPlane);

function describeIssuers(): void {
  const { step, current } = onScenario({ name: "issuers", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "other-ca");
    await scenario.addTls();
  });

  describeCreation("created with TLS", step, current, "https");

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "changing the issuer",
    fault: "cert-manager is paused until the update has failed",
    edit: ({ stack }) => stack.set({ "etcd:tls.issuerRef.name": "other-ca", "etcd:rollout.issueTimeout": "20s" }),
    happens: async (run) => {
      const resume = pauseProcess(run.scenario.environment, "cert-manager-controller");
      try {
        const printed = await run.start().fail();
        expect(printed).toContain("cert-manager has not looked at it yet (is it running?)");
      } finally {
        resume();
      }
      await run.scenario.stack.unset("etcd:rollout.issueTimeout");
    },
    restarts: 6,
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "changing the issuer",
    fault: "the issuer is deleted after the members trust its CA, and recreated after the update has failed",
    edit: ({ stack }) => stack.set({ "etcd:tls.issuerRef.name": "etcd-ca", "etcd:rollout.issueTimeout": "20s" }),
    happens: async (run) => {
      const { kube, namespace, stack } = run.scenario;
      const update = run.start();
      await update.said(inRollingRestart(1, "restart"));
      await kube.delete(API, "Issuer", "etcd-ca", namespace);
      const printed = await update.fail();
      expect(printed).toMatch(/"?etcd-ca"?.*not found|etcd-ca does not exist/);
      // The next update is refused before it changes anything.
      expect(await stack.previewRefused()).toContain("does not exist");
      await makeIssuer(kube, namespace, "etcd-ca");
      await stack.unset("etcd:rollout.issueTimeout");
    },
    restarts: 6,
  });
}
