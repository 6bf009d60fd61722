import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { missingAbilities } from "./cluster/capabilities.ts";
import { repository, stateRoot } from "./cluster/clone.ts";
import { down } from "./cluster/down.ts";
import { describeLacks, up } from "./cluster/up.ts";
import { onPath, output, succeeds } from "./command.ts";
import { environment, givenKubeconfig } from "./environment.ts";
import { runMain, UserError } from "./errors.ts";
import { report } from "./progress.ts";
import { registerPlugins } from "./pulumi-plugins.ts";
import { clusterTools, ensureTools, pulumiTools } from "./tools.ts";

const stack = "local";

/** Starts a cluster, and runs `pulumi up` for the stack `local`. */
async function demoUp(): Promise<void> {
  await provideCluster();
  const env = { ...process.env, ...(await environment()) };
  await registerPlugins(env);
  const config = configFile();
  if (!succeeds("pulumi", ["stack", "select", stack], env)) {
    await output("pulumi", ["stack", "init", stack], { cwd: repository, env });
  }
  pulumi(env, ["up", "--stack", stack, ...config, "--yes", "--skip-preview"]);
  await explain(env, config);
}

/**
 * Uses the cluster of KUBECONFIG, or starts the local one as soon as its tools are built, while others are still
 * building.
 */
async function provideCluster(): Promise<void> {
  const given = givenKubeconfig();
  if (given) return useCluster(given);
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

async function useCluster(kubeconfig: string): Promise<void> {
  report(`using the cluster of ${kubeconfig}, which needs only the Pulumi CLI and its plugins`);
  if (!onPath("kubectl")) {
    throw new UserError(
      "kubectl is missing: install it and put it on PATH, or run `make demo` without KUBECONFIG for a local cluster",
    );
  }
  await ensureTools(pulumiTools);
}

/**
 * Config for another cluster than the local one: with the public image, because only the local cluster has the stack's.
 */
function configFile(): string[] {
  if (!givenKubeconfig()) return [];
  const text = readFileSync(join(repository, "stacks", `Pulumi.${stack}.yaml`), "utf8");
  const file = join(stateRoot, `Pulumi.${stack}.yaml`);
  const image = process.env.PULUMI_ETCD_DEMO_IMAGE;
  mkdirSync(stateRoot, { recursive: true, mode: 0o700 });
  writeFileSync(file, text.replace(/^ *etcd:image:.*\n/m, image ? `  etcd:image: ${image}\n` : ""));
  return ["--config-file", file];
}

function pulumi(env: NodeJS.ProcessEnv, args: string[]): void {
  const { status } = spawnSync("pulumi", args, { cwd: repository, env, stdio: "inherit" });
  if (status !== 0)
    throw new UserError(`pulumi ${args.join(" ")} failed: fix the error above and run "make demo" again`);
}

interface Output {
  endpoints: string[];
  members: { name: string; id: string; peerUrls: string[] }[];
  clientSecretName: string;
}

async function explain(env: NodeJS.ProcessEnv, config: string[]): Promise<void> {
  const text = await output("pulumi", ["stack", "output", "--json", "--stack", stack], { cwd: repository, env });
  const { endpoints, members, clientSecretName } = JSON.parse(text) as Output;
  const rows = members.map(({ name, id, peerUrls }) => `  ${name}  ${id}  ${peerUrls.join(",")}`);
  const extra = config.map((word) => ` ${word}`).join("");
  const given = givenKubeconfig();
  const back = given ? `make demo KUBECONFIG=${given}` : `git checkout stacks/Pulumi.${stack}.yaml && pulumi up`;
  process.stdout.write(`
etcd is running. Its members:
${rows.join("\n")}

Clients in the cluster use ${endpoints[0]}
with the certificate in Secret etcd/${clientSecretName} and the CAs in ConfigMap etcd/etcd-trust-bundle.

Use it from this shell:
  eval "$(make -s env${given ? ` KUBECONFIG=${given}` : ""})"
  kubectl -n etcd get pods
  kubectl -n etcd port-forward etcd-0 2379

Change its TLS while it runs:
  pulumi config rm tls${extra} && pulumi preview --diff${extra}   # what removing TLS would do, member by member
  pulumi up${extra}                                   # do it
  ${back}   # and back

Remove everything: make demo-down${given ? ` KUBECONFIG=${given}` : ""}
`);
}

/** Removes the local cluster. In the cluster of KUBECONFIG, deletes only the objects of the demo. */
async function demoDown(): Promise<void> {
  if (!givenKubeconfig()) return down();
  await useCluster(givenKubeconfig() as string);
  const env = { ...process.env, ...(await environment()) };
  await registerPlugins(env);
  pulumi(env, ["destroy", "--stack", stack, ...configFile(), "--yes"]);
  // A destroy keeps the namespace, with the volumes. The label shows that the stack has created it.
  const own = ["--selector=app.kubernetes.io/managed-by=pulumi-etcd", "--field-selector=metadata.name=etcd"];
  await output("kubectl", ["delete", "namespace", ...own], { env });
}

await runMain(process.argv[2] === "down" ? demoDown : demoUp);
