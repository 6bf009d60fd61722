import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "./harness";
import { isRelease } from "./harness/cases/suite";
import { caOf, issuerSettings } from "./harness/certificates/issuers";
import { behindDnsCache } from "./harness/cluster/dns-cache";
import { CA_RESTARTS } from "./harness/program/step-pattern";
import { documentPreview } from "./harness/reports/previews";

// The main job, as a user has it on the first day: the packed package, and whatever npm resolves today.
describeOnCluster("three members", () => {
  let issuerB: string;
  const options = { name: "three", replicas: 3, issuerKind: "Issuer", installed: "newest" } as const;
  const { step, current } = onScenario({ ...options, idleUpdates: isRelease }, async (scenario) => {
    issuerB = await scenario.clusterIssuer("b");
    await scenario.addTls();
  });

  describeCreation("created with TLS", step, current, "https");

  describeChange("removing TLS", step, current, {
    name: "remove",
    from: "https",
    to: "http",
    edit: (each) => each.removeTls(),
    document: "previews/remove-tls.txt",
  });

  describeChange("adding TLS", step, current, {
    name: "add",
    from: "http",
    to: "https",
    edit: (each) => each.addTls(),
    document: "previews/add-tls.txt",
  });

  describeChange("another issuer, with another CA, behind a DNS cache of 30 s", step, current, {
    ...OVER_TLS,
    name: "issuer",
    edit: ({ stack }) => stack.set(issuerSettings("ClusterIssuer", issuerB)),
    around: behindDnsCache,
    keepsStreams: true,
    passes: 2,
    document: "previews/change-issuer.txt",
    renewed: ["server", "peer", "client"],
    trusts: ({ kube }) => caOf(kube, issuerB),
    plans: [
      { kind: "ask-issuer", issuer: { kind: "ClusterIssuer", name: /-b$/ } },
      { kind: "add-ca", subject: /^CN=cert-manager \S+-b/ },
      { kind: "await-serving" },
      { kind: "drop-ca", subject: /^CN=\S+ etcd-ca/ },
      ...CA_RESTARTS,
    ],
    says: ["port 2380 admits only members", "can read and change the data"],
  });

  describeChange("rotation", step, current, {
    ...OVER_TLS,
    name: "rotate",
    edit: ({ stack }) => stack.set({ "etcd:tls.rotate": "first" }),
    passes: 0,
    document: "previews/rotate.txt",
    renewed: ["server", "peer", "client"],
    // The same token again does nothing: the next preview must be empty.
  });

  // Only the preview: reissue-specs-full.test.ts carries such a change out.
  if (process.env.UPDATE_DOCS)
    step("the preview of another certificate spec is recorded", async () => {
      const { stack } = current();
      await stack.set({
        "etcd:tls.certificates[0].alias": "server",
        "etcd:tls.certificates[0].dnsNames[0]": "etcd.example.org",
        "etcd:tls.certificates[0].duration": "720h",
        "etcd:tls.certificates[0].privateKey.algorithm": "ECDSA",
      });
      const { asPrinted = "" } = await stack.preview();
      expect(asPrinted).toContain("Plan: no member restarts");
      documentPreview(current(), "previews/change-certificate.txt", asPrinted);
    });
});
