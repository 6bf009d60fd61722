import { missingAbilities } from "../cluster/capabilities.ts";
import { repository } from "../cluster/clone.ts";
import { describeLacks, up } from "../cluster/up.ts";
import { output } from "../command.ts";
import { environment } from "../environment.ts";
import { UserError } from "../errors.ts";
import { clusterTools, ensureTools, pulumiTools } from "../tools.ts";
import { deploy, STACK, writeAndRead } from "./deploy.ts";

export { down as demoDown } from "../cluster/down.ts";

/** The demo on the local cluster, with tools that are built from source. */
export async function demoUp(): Promise<void> {
  await startCluster();
  const env = { ...process.env, ...(await environment()) };
  await deploy("pulumi", env);
  await output("pulumi", ["stack", "select", STACK], { cwd: repository, env });
  const setup = 'eval "$(make -s env)"';
  await writeAndRead({ setup, kubectl: "kubectl -n etcd", pulumi: "pulumi", down: "make demo-down" }, env);
}

/** Starts the cluster as soon as its tools are built, while others are still building. */
async function startCluster(): Promise<void> {
  const lacks = missingAbilities();
  if (lacks.length > 0) throw new UserError(describeLacks(lacks), 3);
  const waiting = new Set(clusterTools);
  let cluster: Promise<void> | undefined;
  await ensureTools([...clusterTools, ...pulumiTools], (name) => {
    waiting.delete(name);
    if (waiting.size === 0) cluster ??= up();
    cluster?.catch(() => {}); // reported below, after the current tool is built
  });
  await cluster;
}
