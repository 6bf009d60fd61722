import {
  describeChange,
  describeCreation,
  describeOnCluster,
  eventually,
  OVER_TLS,
  onScenario,
  type Scenario,
} from "./harness";
import { ALIASES, readLeaf, readSerials } from "./harness/certificates/certificates";
import { breakIssuer, caOf, issuerSettings, makeIntermediateIssuer } from "./harness/certificates/issuers";

const ALL = [...ALIASES];

describeOnCluster("an issuer for one certificate, and an intermediate CA whose issuer fails", () => {
  let issuerB: string;
  let fix: (() => Promise<void>) | undefined;
  const caOfA = (each: Scenario) => caOf(each.kube, each.issuerName, each.namespace);
  const { step, current } = onScenario({ name: "issuers", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    const { kube, namespace } = scenario;
    issuerB = await scenario.clusterIssuer("b");
    await makeIntermediateIssuer(kube, namespace, "fragile");
    await scenario.addTls();
  });

  describeCreation("created with TLS", step, current, "https");

  describeChange("an issuer for one certificate", step, current, {
    ...OVER_TLS,
    name: "issuer of the server certificate",
    edit: ({ stack }) =>
      stack.set({
        "etcd:tls.certificates[0].alias": "server",
        "etcd:tls.certificates[0].issuerRef.kind": "ClusterIssuer",
        "etcd:tls.certificates[0].issuerRef.name": issuerB,
      }),
    // Members restart to trust the second CA; no CA is dropped.
    passes: 1,
    renewed: ["server"],
    trusts: async (each) => `${await caOfA(each)}\n${await caOf(each.kube, issuerB)}`,
  });

  step(
    "an update fails with cert-manager's message if the issuer fails, and does not change the members",
    async () => {
      const { stack, kube, namespace } = current();
      const before = { pods: await kube.identities(namespace), serials: await readSerials(current()) };
      await stack.unset("etcd:tls.certificates");
      await stack.set({ ...issuerSettings("Issuer", "fragile"), "etcd:rollout.stepTimeout": "30s" });
      await stack.preview();
      fix = await breakIssuer(kube, namespace, "fragile");
      stack.changedSincePreview("the issuer has lost its CA");
      expect(await stack.upRefused()).toMatch(/Pending: .*Issuer fragile is not Ready: .*not found/);
      expect({ pods: await kube.identities(namespace), serials: await readSerials(current()) }).toEqual(before);
    },
    300_000,
  );

  step(
    "the next preview is refused",
    async () => {
      await eventually("the condition Ready=False of the issuer", 60_000, async () => {
        expect(await current().stack.previewRefused()).toMatch(/Issuer \S+\/fragile is not Ready/);
        return true;
      });
    },
    180_000,
  );

  describeChange("the next update succeeds after the issuer is fixed", step, current, {
    ...OVER_TLS,
    name: "issuer that failed before",
    edit: async ({ stack }) => {
      await fix?.();
      await stack.set({ "etcd:rollout.stepTimeout": "2m" });
    },
    passes: 2,
    renewed: ALL,
    // cert-manager reports the root as the CA. The intermediate is part of the leaves' chains.
    trusts: ({ kube, namespace }) => caOf(kube, "fragile-root", namespace),
  });

  step("the leaves are from that issuer", async () => {
    expect((await readLeaf(current(), "server"))?.issuer).toContain("fragile");
  });
});
