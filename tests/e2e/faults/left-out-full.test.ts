import { describeFault, describeOnCluster, OVER_TLS, onScenario } from "../harness";
import { readSerials } from "../harness/certificates/certificates";
import { makeIssuer } from "../harness/certificates/issuers";
import { inRollingRestart } from "../harness/program/moments";
import type { UpOptions } from "../harness/program/pulumi";
import { create } from "./create";

/** Updates of a part of the stack. Without a refusal, cert-manager would issue certificates that no member trusts. */
const PARTS: UpOptions[] = [
  { target: "**Rollout::etcd" },
  { target: "**Certificate::etcd-peer" },
  { target: "**StatefulSet::etcd" },
  { exclude: "**TrustBundle::etcd" },
];

/** Resources that Pulumi creates again before it deletes the old ones. */
const REPLACED = ["**TrustBundle::etcd", "**CertificateSecret::etcd-peer", "**Rollout::etcd", "**Membership::etcd"];

describeOnCluster("faults: updates of a part of the stack, and a deleted issuer", () => {
  const { step, current } = onScenario({ name: "left-out", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "other-ca");
    await scenario.addTls();
  });

  step("is created with TLS", () => create(current()));

  describeFault("Updates of a part of the stack", step, current, {
    ...OVER_TLS,
    during: "changing the issuer",
    fault:
      "four updates with --target or --exclude leave out the trust bundle; in the whole update, the issuer is deleted after the members trust its CA",
    edit: ({ stack }) => stack.set({ "etcd:tls.issuerRef.name": "other-ca" }),
    happens: async (run) => {
      const { kube, namespace, stack } = run.scenario;
      const before = await readSerials(run.scenario);
      // This target is no part of the cluster, so the change waits.
      await stack.up({ skipPreview: true, target: "**Deployment::web" });
      expect(await readSerials(run.scenario)).toEqual(before);
      for (const part of PARTS) {
        const printed = await stack.upRefused(part);
        expect({ part, printed }).toEqual({
          part,
          printed: expect.stringMatching(/without --target/),
        });
        expect(await readSerials(run.scenario)).toEqual(before);
      }

      await stack.set({ "etcd:rollout.issueTimeout": "20s" });
      const update = run.start();
      await update.said(inRollingRestart(1, "restart"));
      await kube.delete("cert-manager.io/v1", "Issuer", "other-ca", namespace);
      expect(await update.fail()).toMatch(/"?other-ca"?.*not found|other-ca does not exist/);
      // The next update is refused before it changes anything.
      expect(await stack.previewRefused()).toContain("does not exist");
      await makeIssuer(kube, namespace, "other-ca");
      await stack.unset("etcd:rollout.issueTimeout");
    },
    restarts: 6,
  });

  describeFault("Updates of a part of the stack", step, current, {
    ...OVER_TLS,
    during: "an update without changes",
    fault: "--replace recreates the trust bundle, a Secret, Rollout and Membership, one at a time",
    happens: async (run) => {
      const { kube, namespace, stack } = run.scenario;
      const objects = async () => {
        const secrets = (await kube.list("v1", "Secret", namespace)).filter(({ metadata: { name } }) =>
          /-cert$/.test(name),
        );
        const bundle = await kube.get("v1", "ConfigMap", "etcd-trust-bundle", namespace);
        return [...secrets, bundle].map((object) => `${object?.metadata.name} ${object?.metadata.uid}`).sort();
      };
      const before = await objects();
      expect(before).toHaveLength(4);
      for (const resource of REPLACED) {
        await stack.up({ skipPreview: true, replace: resource });
        expect({ resource, objects: await objects() }).toEqual({ resource, objects: before });
      }
      await run.start().succeed();
    },
    restarts: 0,
  });
});
