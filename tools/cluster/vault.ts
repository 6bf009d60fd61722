import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { output } from "../command.ts";
import { isRunning, type ProcessIdentity } from "../process-identity.ts";
import { vaultFolder } from "../vault.ts";
import { paths } from "./clone.ts";
import * as components from "./components.ts";
import { apply, kubectl } from "./kubectl.ts";
import { eventually } from "./ready.ts";
import { fixed, type Settings } from "./settings.ts";
import { start } from "./supervisor.ts";

/** Starts Vault in dev mode, which accepts the cluster's service accounts, and cert-manager's issuer for it. */
export async function startVault(settings: Settings, keeper: ProcessIdentity): Promise<void> {
  settings.vaultToken ??= randomUUID();
  await start(settings, keeper, components.vault(settings));
  // Without the user's variables, which may lead to another Vault.
  const env = { HOME: paths.cluster, ...vaultVariables(settings) };
  const vault = (...args: string[]): Promise<string> => output(join(vaultFolder(), "bin", "vault"), args, { env });
  await eventually("Vault is not ready", settings, async () => {
    if (!(await vault("auth", "list")).includes("kubernetes/")) await vault("auth", "enable", "kubernetes");
  });
  await vault(
    "write",
    "auth/kubernetes/config",
    `kubernetes_host=https://${settings.nodeAddress}:6443`,
    `kubernetes_ca_cert=@${join(paths.cluster, "pki", "ca.crt")}`,
    `token_reviewer_jwt=${await reviewerToken()}`,
    "disable_local_ca_jwt=true",
  );
}

/** Vault checks the tokens of service accounts with one of its own, as when its chart has installed it. */
async function reviewerToken(): Promise<string> {
  const account = { name: "vault", namespace: "kube-system" };
  await apply(
    { apiVersion: "v1", kind: "ServiceAccount", metadata: account },
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRoleBinding",
      metadata: { name: "vault" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "system:auth-delegator" },
      subjects: [{ kind: "ServiceAccount", ...account }],
    },
  );
  return (await kubectl("create", "token", account.name, "-n", account.namespace, "--duration=8760h")).trim();
}

/** Variables for Vault's CLI; undefined unless Vault runs. */
export function vaultVariables({ nodeAddress, vaultToken, processes }: Settings): Record<string, string> | undefined {
  if (!vaultToken || !isRunning(processes.vault)) return undefined;
  const address = `http://${nodeAddress}:${fixed.vaultPort}`;
  // Tests use the last one, because VAULT_ADDR in their environment may be any Vault.
  return { VAULT_ADDR: address, VAULT_TOKEN: vaultToken, PULUMI_ETCD_LOCAL_VAULT: address };
}
