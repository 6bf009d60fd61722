import { parseSpec } from "../../config";
import * as manifests from "../../manifests";
import { caOf } from "../e2e/harness/certificates/issuers";
import type { ObjectSpec } from "../e2e/harness/cluster/kube";
import { eventually } from "../e2e/harness/eventually";
import { runCommand } from "../e2e/harness/program/command";
import { CLUSTER, type Scenario } from "../e2e/harness/scenario";
import { tlsOf } from "./changes";
import { clusterArgs } from "./programs";

/** Applies the product's final manifests, with a StatefulSet that Kubernetes rolls by itself. */
export async function applyPlainSet(scenario: Scenario, issuer: string | undefined): Promise<void> {
  const { kube, namespace } = scenario;
  const { spec } = parseSpec(clusterArgs(scenario, tlsOf(issuer)));
  const stage = manifests.finalStage(spec);
  const ca = issuer && (await caOf(kube, issuer, namespace));
  const certificates = manifests.renderCertificates(spec);
  for (const certificate of certificates) await kube.apply(certificate as ObjectSpec);
  for (const { metadata } of certificates) {
    await eventually(`${metadata.name} from ${issuer}`, 120_000, async () => {
      const secret = await kube.get("v1", "Secret", metadata.name, namespace);
      return secret?.metadata.annotations?.["cert-manager.io/issuer-name"] === issuer;
    });
  }
  const earlier = await kube.get("v1", "ConfigMap", `${CLUSTER}-trust-bundle`, namespace);
  const set = manifests.renderWorkload(spec, { stage, trustRevision: ca && manifests.trustRevision(ca) });
  const objects = [
    ...manifests.renderServices(spec),
    manifests.renderBootstrap(spec, manifests.openBootstrap(spec, stage.peer)),
    ...(ca ? [manifests.renderTrustBundle(spec, ca, earlier?.data ?? {})] : []),
    { ...set, spec: { ...(set.spec as object), updateStrategy: { type: "RollingUpdate" } } },
  ];
  for (const object of objects) await kube.apply(object as ObjectSpec);
}

/** Lets Kubernetes roll a StatefulSet that the product has deployed. */
export async function makePlain(scenario: Scenario): Promise<void> {
  await kubectl(scenario, "patch", "--patch", JSON.stringify({ spec: { updateStrategy: { type: "RollingUpdate" } } }));
}

/** One pass of `kubectl rollout restart`, until every new pod is ready. */
export async function restartPlainSet(scenario: Scenario): Promise<{ ms: number }> {
  return { ms: (await kubectl(scenario, "rollout", "restart")) + (await kubectl(scenario, "rollout", "status")) };
}

/** Runs a command on the StatefulSet, and returns its time in milliseconds. */
async function kubectl({ environment, namespace }: Scenario, ...args: string[]): Promise<number> {
  const command = ["kubectl", "--namespace", namespace, ...args, `statefulset/${CLUSTER}`];
  const result = await runCommand(command, { env: environment.variables, timeoutMs: 180_000 });
  if (result.code !== 0) throw new Error(`${command.join(" ")} failed: ${result.stderr}`);
  return result.durationMs;
}
