import { existsSync, mkdirSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { cacheRoot } from "./cache.ts";
import { paths } from "./cluster/clone.ts";
import { readSettings, type Settings } from "./cluster/settings.ts";
import { vaultVariables } from "./cluster/vault.ts";
import { applicationImage, etcd3Image, etcdVersion, isBuilt, olderEtcds, rcloneImage, shellImage } from "./images.ts";
import { isRunning } from "./process-identity.ts";
import { registerPlugins } from "./pulumi-plugins.ts";
import { commandsFolder, pulumiTools } from "./tools.ts";
import { vaultFolder } from "./vault.ts";

/** Kubeconfig of the cluster to use instead of a local one. */
export function givenKubeconfig(): string | undefined {
  return process.env.PULUMI_ETCD_KUBECONFIG || undefined;
}

/**
 * Environment variables for Pulumi programs and tests. They include those of the local cluster only if it is running.
 */
export async function environment(): Promise<Record<string, string>> {
  const given = givenKubeconfig();
  const settings = given ? undefined : runningCluster();
  const vault = settings && vaultVariables(settings);
  const commands = [await commandsFolder(), ...(vault ? [join(vaultFolder(), "bin")] : [])];
  const variables = {
    PATH: [...commands, dirname(process.execPath), process.env.PATH].join(delimiter),
    ...pulumi(settings !== undefined),
    ...(settings && cluster()),
    ...vault,
    ...(given && { KUBECONFIG: given }),
  };
  if (!pulumiTools.every(isBuilt)) return variables;
  // The CLI warns in every run of a plugin that it finds on PATH.
  await registerPlugins({ ...process.env, ...variables });
  return { ...variables, PULUMI_IGNORE_AMBIENT_PLUGINS: "true" };
}

export function runningCluster(): Settings | undefined {
  const settings = readSettings();
  return settings?.ready && isRunning(settings.keeper) ? settings : undefined;
}

/** Separates local stacks from the user's own Pulumi login. */
function pulumi(withCluster: boolean): Record<string, string> {
  // Stacks that use the local cluster are deleted with it.
  const state = withCluster ? paths.pulumiState : paths.detachedPulumiState;
  if (!existsSync(state)) mkdirSync(state, { recursive: true, mode: 0o700 });
  return {
    PULUMI_HOME: paths.pulumiHome,
    PULUMI_BACKEND_URL: `file://${state}`,
    // Not a secret: the stacks only have secrets of a temporary cluster.
    PULUMI_CONFIG_PASSPHRASE: "local",
    PULUMI_SKIP_UPDATE_CHECK: "true",
    // `make typecheck` checks types. Checking them in every run would take most of the time of a preview.
    PULUMI_NODEJS_TRANSPILE_ONLY: "true",
    // Saves a fifth of the time that Node takes to load Pulumi's packages.
    NODE_COMPILE_CACHE: join(cacheRoot, "node-compile-cache"),
  };
}

function cluster(): Record<string, string> {
  return {
    KUBECONFIG: paths.kubeconfig,
    // kubectl caches discovery by address, and the next cluster may have the same address.
    KUBECACHEDIR: join(paths.cluster, "kubectl-cache"),
    PULUMI_ETCD_LOCAL_ETCD_IMAGE: `localhost/etcd:${etcdVersion()}`,
    PULUMI_ETCD_LOCAL_ETCD_OLDER: olderEtcds()
      .map(({ version }) => version)
      .join(","),
    PULUMI_ETCD_LOCAL_APPLICATION_IMAGE: applicationImage,
    PULUMI_ETCD_LOCAL_NODE_IMAGE: etcd3Image,
    PULUMI_ETCD_LOCAL_SHELL_IMAGE: shellImage,
    ...(isBuilt("rclone") && { PULUMI_ETCD_LOCAL_RCLONE_IMAGE: rcloneImage }),
    PULUMI_ETCD_LOCAL_STATE: paths.cluster,
  };
}
