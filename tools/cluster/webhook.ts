import { readFileSync } from "node:fs";
import { join } from "node:path";
import { paths } from "./clone.ts";
import { apply, kubectl } from "./kubectl.ts";
import { eventually } from "./ready.ts";
import { fixed, type Settings } from "./settings.ts";

/** Lets the API server call cert-manager's webhook, and waits until it refuses a Certificate that the CRD's schema allows. */
export async function registerWebhook(settings: Settings): Promise<void> {
  await apply(
    configuration("Validating", "validate", {
      apiGroups: ["cert-manager.io", "acme.cert-manager.io"],
      operations: ["CREATE", "UPDATE"],
      resources: ["*/*"],
    }),
    // It writes the requester into a CertificateRequest, which the validation demands.
    configuration("Mutating", "mutate", {
      apiGroups: ["cert-manager.io"],
      operations: ["CREATE"],
      resources: ["certificaterequests"],
    }),
  );
  await eventually("cert-manager's webhook does not refuse a Certificate of one minute", settings, demandRefusal);
}

/** The rules are those of cert-manager's chart. */
function configuration(kind: "Validating" | "Mutating", path: string, rule: object): object {
  const caBundle = readFileSync(join(paths.cluster, "pki", "ca.crt"), "base64");
  return {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: `${kind}WebhookConfiguration`,
    metadata: { name: "cert-manager-webhook" },
    webhooks: [
      {
        name: "webhook.cert-manager.io",
        rules: [{ apiVersions: ["v1"], ...rule }],
        admissionReviewVersions: ["v1"],
        timeoutSeconds: 30,
        failurePolicy: "Fail",
        sideEffects: "None",
        clientConfig: { url: `https://127.0.0.1:${fixed.webhookPort}/${path}`, caBundle },
      },
    ],
  };
}

async function demandRefusal(): Promise<void> {
  const name = "too-short";
  try {
    await apply({
      apiVersion: "cert-manager.io/v1",
      kind: "Certificate",
      metadata: { name, namespace: "default" },
      spec: { secretName: name, commonName: name, issuerRef: { name }, duration: "1m" },
    });
  } catch (error) {
    if (/denied the request: spec\.duration/.test((error as Error).message)) return;
    throw error;
  }
  await kubectl("delete", "certificate", name, "--namespace=default");
  throw new Error("the API server accepted it");
}
