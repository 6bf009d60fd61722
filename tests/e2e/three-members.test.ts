import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describeChange, describeCreation, describeOnCluster, isRelease, OVER_TLS, onScenario } from "./harness";
import { ANY_NAME, caOf, issuerSettings } from "./harness/certificates/issuers";
import { behindDnsCache } from "./harness/cluster/dns-cache";
import { CA_RESTARTS } from "./harness/program/step-pattern";
import { documentLog, documentTimeline } from "./harness/reports/logs";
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
    edit: ({ stack }) => stack.set({ ...issuerSettings("ClusterIssuer", issuerB), ...ANY_NAME }),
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
    says: ["port 2380 admits only members", "port 2379 admits every certificate of ClusterIssuer"],
  });

  if (process.env.UPDATE_DOCS) {
    step("the log and the timeline of that CA rotation are recorded", async () => {
      const printed = readFileSync(join(current().folder, "issuer/up.txt"), "utf8");
      expect(printed).toContain("Finished in");
      documentLog(current(), "update.txt", "A CA rotation", printed);
      await documentTimeline(current());
    });
  }

  describeChange("rotation", step, current, {
    ...OVER_TLS,
    name: "rotate",
    edit: ({ stack }) => stack.set({ "etcd:tls.rotate": "first" }),
    passes: 0,
    document: "previews/rotate.txt",
    renewed: ["server", "peer", "client"],
    // The same token again does nothing: the next preview must be empty.
  });

  if (process.env.UPDATE_DOCS)
    step("the log of an update that is rolled back is recorded", async () => {
      const { stack } = current();
      const config = stack.saveConfig();
      await stack.set({ "etcd:image": "localhost/etcd-typo:v3.7.5" });
      const printed = await stack.upRefused();
      expect(printed).toContain("and all members serve");
      documentLog(current(), "failed-update.txt", "A change to an image that does not exist", printed);
      stack.restoreConfig(config);
      await stack.up({ skipPreview: true });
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
