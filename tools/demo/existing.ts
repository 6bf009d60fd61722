import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cloneId, repository, stateRoot } from "../cluster/clone.ts";
import { onPath, output } from "../command.ts";
import { UserError } from "../errors.ts";
import { report } from "../progress.ts";
import { deploy, STACK, writeAndRead } from "./deploy.ts";

const NAMESPACE = "etcd-demo";
/** A label of the namespace, with the ID of the clone that created it. */
const CREATOR = "pulumi-etcd-demo";
const DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";
const INSTALL = { pulumi: "https://www.pulumi.com/docs/install/", kubectl: "https://kubernetes.io/docs/tasks/tools/" };

interface Cluster {
  kubeconfig: string;
  context: string;
}

interface KubeObject {
  metadata: { uid: string; labels?: Record<string, string>; annotations?: Record<string, string> };
}

/** The demo on the user's cluster, with the user's Pulumi and kubectl. */
export async function demoUp(kubeconfig: string): Promise<void> {
  requirePrograms("pulumi", "kubectl");
  const cluster = await currentCluster(kubeconfig);
  await requireAddOns(cluster);
  const namespace = (await ownNamespace(cluster)) ?? (await createNamespace(cluster));
  const pulumi = writePulumiScript(cluster, stateOf(namespace));
  await deploy(pulumi, process.env);
  const kubectl = ["kubectl", ...flagsOf(cluster), "-n", NAMESPACE].map(quote).join(" ");
  const down = `make demo-down KUBECONFIG=${quote(kubeconfig)}`;
  await writeAndRead({ kubectl, pulumi: quote(pulumi), down }, process.env);
}

/** All objects of the demo are in its namespace, so this also works after a failed or killed update. */
export async function demoDown(kubeconfig: string): Promise<void> {
  requirePrograms("kubectl");
  const cluster = await currentCluster(kubeconfig);
  const namespace = await ownNamespace(cluster);
  if (!namespace) return report(`there is no namespace ${NAMESPACE}, so there is nothing to remove`);
  report(`deleting the namespace ${NAMESPACE} ...`);
  await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--timeout=5m"]);
  rmSync(stateOf(namespace), { recursive: true, force: true });
  report("the demo is removed");
}

function requirePrograms(...names: (keyof typeof INSTALL)[]): void {
  const missing = names.filter((name) => !onPath(name));
  refuse(missing.map((name) => `${name} is not on PATH. Install it: ${INSTALL[name]}`));
}

async function currentCluster(kubeconfig: string): Promise<Cluster> {
  if (!existsSync(kubeconfig)) throw new UserError(`${kubeconfig} does not exist. KUBECONFIG must name one file`);
  const context = (await output("kubectl", ["--kubeconfig", kubeconfig, "config", "current-context"])).trim();
  report(`using the context ${context} of ${kubeconfig}`);
  return { kubeconfig, context };
}

async function requireAddOns(cluster: Cluster): Promise<void> {
  const problems: string[] = [];
  if (!(await kubectl(cluster, ["api-versions"])).split("\n").includes("cert-manager.io/v1")) {
    problems.push("the cluster has no cert-manager. Install it: https://cert-manager.io/docs/installation/");
  }
  const classes: KubeObject[] = JSON.parse(await kubectl(cluster, ["get", "storageclasses", "-o", "json"])).items;
  if (!classes.some(({ metadata }) => metadata.annotations?.[DEFAULT_CLASS] === "true")) {
    problems.push(`the cluster has no default StorageClass. Give one the annotation ${DEFAULT_CLASS}=true`);
  }
  refuse(problems);
}

/** Undefined if the namespace does not exist. Fails if somebody else has created it. */
async function ownNamespace(cluster: Cluster): Promise<KubeObject | undefined> {
  const text = await kubectl(cluster, ["get", "namespace", NAMESPACE, "--ignore-not-found", "-o", "json"]);
  if (!text.trim()) return undefined;
  const namespace: KubeObject = JSON.parse(text);
  if (namespace.metadata.labels?.[CREATOR] === cloneId) return namespace;
  throw new UserError(
    `the namespace ${NAMESPACE} was not created by the demo of this clone, so it is left alone. ` +
      "Use another cluster, or delete the namespace yourself if nobody needs it",
  );
}

async function createNamespace(cluster: Cluster): Promise<KubeObject> {
  const metadata = { name: NAMESPACE, labels: { [CREATOR]: cloneId } };
  const manifest = JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata });
  return JSON.parse(await kubectl(cluster, ["create", "-f", "-", "-o", "json"], manifest));
}

/** Keyed by the namespace's UID, so that another or a recreated cluster starts with an empty stack. */
function stateOf({ metadata }: KubeObject): string {
  return join(stateRoot, `demo-${metadata.uid.slice(0, 8)}`);
}

/** Writes a script that runs Pulumi on the demo's stack without changing the user's login, selected stack or shell. */
function writePulumiScript({ kubeconfig, context }: Cluster, folder: string): string {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const config = join(folder, "config.yaml");
  if (!existsSync(config)) writeFileSync(config, stackConfig(context));
  const script = join(folder, "pulumi");
  const text = `#!/bin/sh
export KUBECONFIG=${quote(kubeconfig)} PULUMI_STACK=${STACK} PULUMI_CONFIG_PASSPHRASE=local
export PULUMI_BACKEND_URL=${quote(`file://${folder}`)} PULUMI_CREDENTIALS_PATH=${quote(folder)}
case $1 in config | preview | up | refresh | destroy) set -- "$@" --stack ${STACK} --config-file ${quote(config)} ;; esac
exec pulumi --cwd ${quote(repository)} "$@"
`;
  writeFileSync(script, text, { mode: 0o700 });
  return script;
}

/** The config of the local demo, but with the public image, because only the local cluster has the stack's. */
function stackConfig(context: string): string {
  const keys = {
    "kubernetes:context": context,
    "etcd:namespace": NAMESPACE,
    "etcd:createNamespace": "false",
    "etcd:image": process.env.PULUMI_ETCD_DEMO_IMAGE,
  };
  const lines = Object.entries(keys).map(([key, value]) => (value ? `  ${key}: ${JSON.stringify(value)}\n` : ""));
  return readFileSync(join(repository, "stacks", `Pulumi.${STACK}.yaml`), "utf8")
    .replace(/^ *(#|etcd:image:|etcd:namespace:).*\n/gm, "")
    .replace(/^config:\n/m, (start) => start + lines.join(""));
}

function kubectl(cluster: Cluster, args: string[], input?: string): Promise<string> {
  return output("kubectl", [...flagsOf(cluster), ...args], { input });
}

function flagsOf({ kubeconfig, context }: Cluster): string[] {
  return ["--kubeconfig", kubeconfig, "--context", context];
}

function refuse(problems: string[]): void {
  if (problems.length > 0) throw new UserError(problems.join("\n"));
}

function quote(word: string): string {
  return /^[\w@:./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
