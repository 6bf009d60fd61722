import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "./harness";
import { given, giveSecrets } from "./harness/certificates/given-secrets";
import { caOf, makeIssuer, renew } from "./harness/certificates/issuers";

describeOnCluster("certificates from Secrets that the stack does not manage", () => {
  const { step, current } = onScenario({ name: "given", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "corp-a");
  });

  describeCreation("created without TLS", step, current, "http");

  describeChange("adding TLS", step, current, {
    name: "add, given Secrets",
    from: "http",
    to: "https",
    edit: async (each) => each.takeCertificatesFrom("secrets", await giveSecrets(each, "corp-a")),
    trusts: ({ kube, namespace }) => caOf(kube, "corp-a", namespace),
    says: [/trust bundle: add CN=\S+ corp-a/],
  });

  describeChange("a certificate that its owner has renewed", step, current, {
    ...OVER_TLS,
    name: "renewal, given Secrets",
    edit: ({ kube, namespace }) => renew(kube, namespace, given("server")),
    passes: 0,
    renewed: ["server"],
    says: ["wait until every member serves its new certificates"],
  });

  describeChange("removing TLS", step, current, {
    name: "remove, given Secrets",
    from: "https",
    to: "http",
    edit: (each) => each.removeTls(),
  });

  step("does not delete these Secrets", async () => {
    const { kube, namespace } = current();
    const kept = await Promise.all(
      (["server", "peer", "client"] as const).map((alias) => kube.get("v1", "Secret", given(alias), namespace)),
    );
    expect(kept).not.toContain(undefined);
  });
});
