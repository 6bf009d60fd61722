import { describeChange, describeOnCluster, eventually, OVER_TLS, onScenario, type Scenario } from "./harness";
import { ALIASES, readLeaf, readSerials } from "./harness/certificates/certificates";
import {
  ANY_NAME,
  breakIssuer,
  caOf,
  issuerSettings,
  makeClusterIssuerOf,
  makeIntermediateIssuer,
  rekey,
} from "./harness/certificates/issuers";

const ALL = [...ALIASES];

describeOnCluster("another issuer of the same CA, a renewed CA, and an intermediate CA whose issuer fails", () => {
  let issuerB: string;
  let fix: (() => Promise<void>) | undefined;
  const caOfA = (each: Scenario) => caOf(each.kube, each.issuerName, each.namespace);
  const { step, current } = onScenario({ name: "issuers", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    const { kube, namespace, issuerName } = scenario;
    issuerB = await scenario.clusterIssuer("b");
    await makeIntermediateIssuer(kube, namespace, "fragile");
    const sameAsA = await scenario.clusterIssuer("same", (_, name) =>
      makeClusterIssuerOf(kube, namespace, issuerName, name),
    );
    await scenario.stack.set({ ...issuerSettings("ClusterIssuer", sameAsA), ...ANY_NAME });
  });

  step("created with TLS", () => current().stack.up({ skipPreview: true }));

  describeChange("another issuer of the same CA", step, current, {
    ...OVER_TLS,
    name: "ClusterIssuer to Issuer of one CA",
    edit: (each) => each.addTls(),
    passes: 0,
    renewed: ALL,
    trusts: caOfA,
  });

  describeChange("a new CA of the same issuer", step, current, {
    ...OVER_TLS,
    name: "new CA of the same issuer",
    edit: ({ kube, namespace, issuerName }) => rekey(kube, namespace, issuerName),
    passes: 2,
    renewed: ALL,
    trusts: caOfA,
    plans: [
      { kind: "add-ca", subject: /^CN=\S+ etcd-ca/ },
      { kind: "reissue", certificate: "etcd-peer-cert" },
      { kind: "drop-ca", subject: /^CN=\S+ etcd-ca/ },
    ],
  });

  step(
    "an update fails with cert-manager's message if the issuer fails, and does not change the members",
    async () => {
      const { stack, kube, namespace } = current();
      const before = { pods: await kube.identities(namespace), serials: await readSerials(current()) };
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

  describeChange(
    "the next update succeeds after the issuer is fixed, with a separate issuer for the server certificate",
    step,
    current,
    {
      ...OVER_TLS,
      name: "issuer that failed before",
      edit: async ({ stack }) => {
        await fix?.();
        await stack.set({
          "etcd:rollout.stepTimeout": "2m",
          "etcd:tls.certificates[0].alias": "server",
          "etcd:tls.certificates[0].issuerRef.kind": "ClusterIssuer",
          "etcd:tls.certificates[0].issuerRef.name": issuerB,
        });
      },
      passes: 2,
      renewed: ALL,
      // cert-manager reports the root as the CA. The intermediate is part of the leaves' chains.
      trusts: async ({ kube, namespace }) =>
        `${await caOf(kube, "fragile-root", namespace)}\n${await caOf(kube, issuerB)}`,
    },
  );

  step("each certificate is from its issuer", async () => {
    expect((await readLeaf(current(), "peer"))?.issuer).toContain("fragile");
    expect((await readLeaf(current(), "server"))?.issuer).toContain(issuerB);
  });
});
