import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { lock } from "../cache.ts";
import { output } from "../command.ts";
import { debianFolder } from "../debian.ts";
import { UserError } from "../errors.ts";
import { binary, goTool, goToolFolder } from "../go-tools.ts";
import { baseImages, type Image, images } from "../images.ts";
import { isRunning, type ProcessIdentity } from "../process-identity.ts";
import { elapsed, report, step } from "../progress.ts";
import { clusterTools, ensureTools, networkPolicyTools, petSetTools, vaultTools } from "../tools.ts";
import { controllerPermissions, externalIssuerDefinition, writeControllerKubeconfig } from "./approvals.ts";
import { missingAbilities } from "./capabilities.ts";
import { paths, stateRoot } from "./clone.ts";
import * as components from "./components.ts";
import { writeConfiguration } from "./configuration.ts";
import { parseDnsCache, setDnsCache } from "./dns-cache.ts";
import { removeEverything } from "./down.ts";
import { importImages } from "./import-images.ts";
import { startKeeper, waitForMounts } from "./keeper.ts";
import { apply, kubectl } from "./kubectl.ts";
import { chooseAddresses, connect, writeInNetwork } from "./network.ts";
import { certManagerNamespace, storageClass } from "./objects.ts";
import { APPS_OPENAPI, derivedDefinition, kubeDbDefinition } from "./petset-definition.ts";
import { weighPods } from "./pod-weight.ts";
import { apiServerReady, dnsAnswers, everythingWorks, nodeReady } from "./ready.ts";
import { firstNode, fixed, readSettings, type Settings, writeSettings } from "./settings.ts";
import { start } from "./supervisor.ts";
import { startVault } from "./vault.ts";
import { registerWebhook } from "./webhook.ts";
import { makeWorker, startWorker } from "./workers.ts";

export interface ClusterOptions {
  /** Enforces NetworkPolicies, until the cluster is removed. Default: false, and they have no effect. */
  networkPolicies?: boolean;
  /** Runs PetSets, until the cluster is removed. Default: false, and it does not know them. */
  petSets?: boolean;
  /** Runs Vault and cert-manager's issuer for it, until the cluster is removed. */
  vault?: boolean;
  /** Three nodes in three zones. Only for a new cluster. Default: one node. */
  zones?: boolean;
  /** For more data than fits into memory. Only for a new cluster. */
  volumesOnDisk?: boolean;
  /** Whether it gets the images of older releases, applications and a shell, as far as they are built. Default: true. */
  testImages?: boolean;
  /** Further images for the first node, which are too large to import for every test. */
  images?: Image[];
}

/** Starts the cluster of this clone, whatever state it is in. */
export async function up(options: ClusterOptions = {}): Promise<void> {
  const { networkPolicies = false, petSets = false, zones = false, testImages = true } = options;
  // A wrong folder is refused before anything is built.
  if (petSets) kubeDbDefinition();
  const dnsCache = process.env.PULUMI_ETCD_DNS_CACHE ? parseDnsCache(process.env.PULUMI_ETCD_DNS_CACHE) : undefined;
  const lacks = isRunning(readSettings()?.keeper) ? [] : missingAbilities();
  if (lacks.length) throw new UserError(describeLacks(lacks), 3);
  mkdirSync(stateRoot, { recursive: true, mode: 0o700 });
  const unlock = await lock(paths.lock, "the cluster");
  try {
    await ensureTools([
      ...clusterTools,
      ...(networkPolicies ? networkPolicyTools : []),
      ...(petSets ? petSetTools : []),
      ...(options.vault ? vaultTools : []),
      ...(zones ? ["test-programs"] : []),
    ]);
    const settings = await runningOrFresh(options);
    await startEverything(settings, petSets, testImages ? images() : baseImages());
    if (dnsCache !== undefined) await setDnsCache(dnsCache);
    weighPods();
    const workers = (settings.workers ?? []).filter((worker) => isRunning(worker.keeper));
    if (workers.length > 0)
      await step("starting the other nodes", () => Promise.all(workers.map((worker) => startWorker(settings, worker))));
    const keeper = settings.keeper as ProcessIdentity;
    await importImages(settings, keeper, firstNode(settings), options.images ?? []);
    if (networkPolicies) await start(settings, keeper, [components.networkPolicies()]);
    if (petSets) await start(settings, keeper, [components.petSets()]);
    if (options.vault) await step("starting Vault", () => startVault(settings, keeper));
  } finally {
    unlock();
  }
}

export function describeLacks(lacks: { ability: string; remedy: string }[]): string {
  const lines = lacks.map(({ ability, remedy }) => `  ${ability}: ${remedy}`);
  return [
    "this machine cannot run a local cluster. It lacks:",
    ...lines,
    "Or use an existing cluster: add KUBECONFIG=FILE after the target, as in `make demo KUBECONFIG=~/.kube/config`",
  ].join("\n");
}

async function runningOrFresh(options: ClusterOptions): Promise<Settings> {
  const settings = readSettings();
  if (settings?.keeper && isRunning(settings.keeper)) {
    const nodes = 1 + (settings.workers ?? []).filter(({ keeper }) => isRunning(keeper)).length;
    if ((options.zones && nodes < 3) || (options.volumesOnDisk && !settings.volumesOnDisk))
      throw new UserError(
        "the running cluster has other nodes or volumes than are needed: run make cluster-down first",
      );
    return settings;
  }
  if (existsSync(paths.cluster)) {
    report(
      "the cluster of this clone has ended without make cluster-down, perhaps by a restart of the machine. Starting a new one",
    );
    await removeEverything();
  }
  return step("creating namespaces, network and keys", () => makeFoundation(options));
}

async function makeFoundation({ zones, volumesOnDisk = false }: ClusterOptions): Promise<Settings> {
  mkdirSync(paths.logs, { recursive: true, mode: 0o700 });
  const settings: Settings = { ...(await chooseAddresses()), processes: {}, images: {}, volumesOnDisk };
  writeSettings(settings);
  await output(binary("cluster-pki"), [
    `--directory=${join(paths.cluster, "pki")}`,
    `--server=https://${settings.nodeAddress}:6443`,
    `--node=${fixed.nodeName}`,
    `--domain=${fixed.clusterDomain}`,
    // 10.96.0.1 is the Service "kubernetes": the first address of the range.
    `--addresses=${settings.nodeAddress},127.0.0.1,10.96.0.1`,
  ]);
  await writeControllerKubeconfig();
  writeConfiguration(settings, firstNode(settings));
  mkdirSync(join(paths.cluster, "data", "volumes"), { recursive: true });
  settings.keeper = await startKeeper(volumesOnDisk);
  writeSettings(settings);
  await waitForMounts(settings.keeper);
  await connect(settings.keeper, settings);
  writeInNetwork(settings.keeper);
  if (zones)
    settings.workers = [await makeWorker(settings, settings.keeper, 2), await makeWorker(settings, settings.keeper, 3)];
  return settings;
}

async function startEverything(settings: Settings, petSets: boolean, wanted: Image[]): Promise<void> {
  const keeper = settings.keeper as ProcessIdentity;
  const run = (...list: components.Component[]) => start(settings, keeper, list);
  const foundation = [components.etcd(), components.kubeApiserver(settings), components.containerd(debianFolder())];
  const node = firstNode(settings);
  const kubernetes = [...components.controlPlane(), ...components.node(node), components.dns()];
  if (settings.ready) {
    await run(...foundation, ...kubernetes, ...components.services());
    await Promise.all([apiServerReady(settings), importImages(settings, keeper, node, wanted)]);
    await registerWebhook(settings);
    if (petSets) await definePetSets();
    return;
  }
  const started = Date.now();
  await run(...foundation);
  await Promise.all([
    step("waiting for the API server", () => apiServerReady(settings)),
    step("importing images", () => importImages(settings, keeper, node, wanted)),
  ]);
  // kube-controller-manager looks only now and then for new kinds, and PodDisruptionBudgets do not know their pods before.
  if (petSets) await definePetSets();
  await run(...kubernetes);
  await step("applying the StorageClass and the CRDs of cert-manager", applyObjects);
  await run(...components.services());
  await step("trying cert-manager's webhook", () => registerWebhook(settings));
  await step("waiting for the node and for DNS", () => Promise.all([nodeReady(settings, node), dnsAnswers(settings)]));
  await step("trying a volume, a pod and a certificate", () => everythingWorks(settings));
  settings.ready = true;
  writeSettings(settings);
  report(`the cluster is ready: ${elapsed(started)}. KUBECONFIG=${paths.kubeconfig}`);
}

async function applyObjects(): Promise<void> {
  await apply(certManagerNamespace, storageClass, ...controllerPermissions, externalIssuerDefinition);
  await define(join(goToolFolder(goTool("cluster")), "crds"));
}

async function definePetSets(): Promise<void> {
  const given = kubeDbDefinition();
  report(`the definition of PetSet is ${given ?? "derived from StatefulSet"}; its controller is a stand-in`);
  if (given) return define(given);
  const file = join(paths.cluster, "petsets.json");
  const apps = JSON.parse(await kubectl("get", "--raw", APPS_OPENAPI));
  writeFileSync(file, JSON.stringify(derivedDefinition(apps)));
  await define(file);
}

/** Applies the CustomResourceDefinitions of a file or folder. */
async function define(path: string): Promise<void> {
  await kubectl("apply", "--server-side", "--filename", path);
  const established = () => kubectl("wait", "--for=condition=Established", "--timeout=60s", "--filename", path);
  // kubectl fails at once as long as the list of conditions is null.
  for (let attempt = 0; attempt < 20; attempt++) {
    if (
      await established().then(
        () => true,
        (error: Error) => !error.message.includes("accessor error"),
      )
    )
      break;
    await sleep(500);
  }
  await established();
}
