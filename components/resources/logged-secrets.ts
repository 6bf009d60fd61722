import { relative } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { wrapWarning } from "../../config";
import { settingText } from "../state/provider-settings";
import { fromWire } from "../state/wire";
import { FIXED_SDK, loggingSdks, type SdkCopy } from "./logging-sdks";
import { declaresResource } from "./other-resources";

type Secrets = "private keys" | "a password" | "a kubeconfig with credentials" | "Kubernetes Secrets";
type Recorded = { type: string; outputs: Record<string, unknown> };

const SECRET = /^kubernetes:core\/v1:Secret(Patch)?$/;

/** With the Automation API, several runs share one process. */
const warned = new WeakSet<object>();

/** Warns once per run if the SDK logs these secrets. */
export function warnIfLogged(secrets: Secrets): void {
  const run = pulumi.runtime.getStackResource() ?? process;
  if (warned.has(run)) return;
  const copies = loggingSdks();
  if (copies.length === 0) return;
  warned.add(run);
  void pulumi.log.warn(wrapWarning(warning(copies, secrets)));
}

/** A kubeconfig is harmless if it is a path, or if it only names a credential plugin. */
export function warnIfKubeconfigIsLogged(kubeconfig: unknown): void {
  if (hasCredentials(kubeconfig)) warnIfLogged("a kubeconfig with credentials");
}

/**
 * Pulumi can only return the whole state, so reading it also logs the secrets of other resources, of default providers,
 * and of resources that the program no longer declares. Passwords are in Secrets, which are not in the state yet during
 * the first update, so declared Secrets count too.
 */
export function warnIfStateIsLogged(resources: Recorded[]): void {
  if (loggingSdks().length === 0) return;
  const secrets = resources.map(secretsOf).find(Boolean);
  if (secrets) warnIfLogged(secrets);
  else if (declaresResource(SECRET)) warnIfLogged("Kubernetes Secrets");
}

function secretsOf({ type, outputs = {} }: Recorded): Secrets | undefined {
  if (JSON.stringify(outputs).includes("PRIVATE KEY-----")) return "private keys";
  if (SECRET.test(type)) return "Kubernetes Secrets";
  const { kubeconfig } = (fromWire(outputs).connection ?? outputs) as { kubeconfig?: unknown };
  return hasCredentials(kubeconfig) ? "a kubeconfig with credentials" : undefined;
}

/** Matches credentials in a kubeconfig user or its `auth-provider`, and in the environment of its exec plugin. */
const CREDENTIAL = /(client-key-data|token|password|secret)["']?\s*:|name["']?\s*:\s*["']?\w*(token|password|secret)/i;

function hasCredentials(kubeconfig: unknown): boolean {
  return CREDENTIAL.test(settingText(kubeconfig) ?? "");
}

function warning(copies: SdkCopy[], secrets: Secrets): string {
  const found = copies.map(({ folder, version }) => `${version} in ${relative(process.cwd(), folder)}`).join(" and ");
  return [
    `this stack has ${secrets}, and its Pulumi SDK logs all secrets in plaintext: in \`pulumi up --json\`, with \`--debug\`, in event logs and in the events of the Automation API.`,
    `Found @pulumi/pulumi ${found}. Upgrade every copy to ${FIXED_SDK} or later:`,
    "`npm install @pulumi/pulumi@latest && npm update @pulumi/pulumi`.",
    "If such output was kept, rotate the secrets. See docs/security.md#secrets-in-logs",
  ].join(" ");
}
