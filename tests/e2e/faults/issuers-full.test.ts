import { describeCreation, describeFault, describeOnCluster, OVER_TLS, onScenario } from "../harness";
import { makeIssuer } from "../harness/certificates/issuers";
import { inRollingRestart } from "../harness/program/moments";

const GROUP = "The issuer fails";
const API = "cert-manager.io/v1";

describeOnCluster("faults: the issuer fails", () => {
  const { step, current } = onScenario({ name: "issuers", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "other-ca");
    await scenario.addTls();
  });

  describeCreation("created with TLS", step, current, "https");

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "changing the issuer",
    fault: "the issuer is deleted after the members trust its CA, and recreated after the update has failed",
    edit: ({ stack }) => stack.set({ "etcd:tls.issuerRef.name": "other-ca", "etcd:rollout.issueTimeout": "20s" }),
    happens: async (run) => {
      const { kube, namespace, stack } = run.scenario;
      const update = run.start();
      await update.said(inRollingRestart(1, "restart"));
      await kube.delete(API, "Issuer", "other-ca", namespace);
      const printed = await update.fail();
      expect(printed).toMatch(/"?other-ca"?.*not found|other-ca does not exist/);
      // The next update is refused before it changes anything.
      expect(await stack.previewRefused()).toContain("does not exist");
      await makeIssuer(kube, namespace, "other-ca");
      await stack.unset("etcd:rollout.issueTimeout");
    },
    restarts: 6,
  });
});
