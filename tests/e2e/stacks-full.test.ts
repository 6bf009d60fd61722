import { readdirSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { describeOnCluster, onScenario, type Scenario } from "./harness";
import { repository } from "./harness/cluster/environment";
import { putUserSecret } from "./harness/cluster/user-secret";
import { PulumiStack } from "./harness/program/pulumi";
import { takeShippedConfig } from "./harness/program/shipped-stack";

const FOLDER = join(repository, "stacks");
const PREVIEW_MS = 3 * 60_000;

const stacks = readdirSync(FOLDER).flatMap((file) => /^Pulumi\.([^.]+)\.yaml$/.exec(file)?.[1] ?? []);

describeOnCluster("every stack in stacks/", () => {
  const { current } = onScenario({ name: "stacks", replicas: 1, issuerKind: "Issuer" });

  test.each(stacks)(
    "%s can be previewed on a cluster that has its issuer and its Secrets",
    async (name) => {
      const { environment, folder, namespace } = current();
      // With the rights of an administrator, because most of these stacks create their namespace.
      const stack = await PulumiStack.create(environment, `${namespace}-${name}`, folder);
      try {
        const { config } = parse(takeShippedConfig(stack, name));
        const { issuerRef } = config["etcd:tls"] ?? {};
        const { secretName } = config["etcd:auth"] ?? {};
        if (secretName) await putUserSecret(current().kube, namespace, secretName, { name: "root", password: "test" });
        if (secretName || issuerRef?.kind === "Issuer") await stack.set({ "etcd:namespace": namespace });
        if (issuerRef?.kind === "ClusterIssuer") {
          await stack.set({ "etcd:tls.issuerRef.name": await current().clusterIssuer(issuerRef.name) });
        }
        if (name === "production") await prepareProduction(current(), stack);
        const { stdout } = await stack.preview();
        expect(stdout).toMatch(/^ {4}\+ \d+ to create$/m);
        const warnings = stdout.match(/^ *warning: (?!using pulumi-resource-).*/gm) ?? [];
        // The update that turns on both users and mTLS says what they mean for clients that speak HTTP.
        const expected = name === "production" ? ["etcd's HTTP gateway", "deployment/orders"] : [];
        expect(warnings).toHaveLength(expected.length);
        for (const text of expected) expect(warnings).toContainEqual(expect.stringContaining(text));
      } finally {
        await stack.remove();
      }
    },
    PREVIEW_MS,
  );
});

/** Adds the Secret of the bucket. Without the Prometheus Operator, the preview must say so, and pass without the alerts. */
async function prepareProduction({ kube, namespace }: Scenario, stack: PulumiStack): Promise<void> {
  const stringData = { AWS_ACCESS_KEY_ID: "test", AWS_SECRET_ACCESS_KEY: "test" };
  await kube.apply({ apiVersion: "v1", kind: "Secret", metadata: { name: "s3-credentials", namespace }, stringData });
  if (await kube.serves("monitoring.coreos.com/v1", "PodMonitor")) return;
  expect(await stack.previewRefused()).toContain("Install the Prometheus Operator");
  await stack.unset("etcd:monitoring");
}
