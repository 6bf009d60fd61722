import { accountOf, dropsAccount, type KubeObject, renderBackup, withResets } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { tolerate } from "../ports";

// Pulumi cannot remove a CronJob's ServiceAccount, because that requires empty fields, which its provider drops.

const ACCOUNT_MANAGER = "pulumi-etcd-account";

/** The object to apply if the CronJob has a ServiceAccount that the config does not name. */
async function findReset(cluster: KubeCluster): Promise<KubeObject | undefined> {
  const { backup, name, namespace } = cluster.spec;
  const live = backup && (await cluster.get("batch/v1", "CronJob", name).catch(tolerate("forbidden", "not-found")));
  if (!live || !accountOf(live) || !dropsAccount(renderBackup(cluster.spec)[0]!, live)) return undefined;
  const spec = { jobTemplate: { spec: { template: {} } } };
  const reset = withResets({ apiVersion: "batch/v1", kind: "CronJob", metadata: { name, namespace }, spec }, live);
  // Try a dry run first, because an admission policy may set the ServiceAccount.
  const options = { fieldManager: ACCOUNT_MANAGER, dryRun: true };
  const tried = await cluster.ports.kube.apply(reset, options).catch(tolerate("invalid", "forbidden"));
  return tried && !accountOf(tried) ? reset : undefined;
}

export async function backupAccountDrift(cluster: KubeCluster): Promise<string[]> {
  const reset = await findReset(cluster);
  return reset ? [`CronJob ${reset.metadata.name} has a ServiceAccount that the config does not name`] : [];
}

export async function removeBackupAccount(cluster: KubeCluster): Promise<void> {
  const reset = await findReset(cluster);
  if (!reset) return;
  const { spec: _, ...nothing } = reset;
  // The second apply releases the fields, so that Pulumi can set them again.
  for (const object of [reset, nothing]) await cluster.ports.kube.apply(object, { fieldManager: ACCOUNT_MANAGER });
}
