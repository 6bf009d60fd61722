import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { argoCdFolder, fetchArgoCd } from "./argocd.ts";
import { cached, hash } from "./cache.ts";
import {
  debianFolder,
  fetchDebianPackages,
  fetchFirewall,
  fetchForeignPrograms,
  fetchPrometheus,
  fetchTestPrograms,
  firewallFolder,
  foreignFolder,
  prometheusFolder,
  testProgramsFolder,
} from "./debian.ts";
import { UserError } from "./errors.ts";
import { link } from "./files.ts";
import { prepare } from "./go-build.ts";
import { type GoTool, goTools } from "./go-tool-list.ts";
import { buildGoTool, goTool, goToolFolder } from "./go-tools.ts";
import { fetchKubernetes, kubernetesFolder, PACKAGED_VERSION, usesPackagedKubernetes } from "./kubernetes.ts";
import { buildMachineImage, machineImageFolder } from "./machine-image.ts";
import { step } from "./progress.ts";
import { recordTime } from "./tool-times.ts";
import { fetchVault, vaultFolder } from "./vault.ts";
import { type Progress, WorkList } from "./work-list.ts";

interface Tool {
  name: string;
  action: string;
  folder: () => string;
  make: (progress?: Progress) => Promise<void>;
  /** Estimate without any caches, in seconds of one core. */
  seconds: number;
}

const debian: Tool = {
  name: "debian",
  action: "fetching containerd, runc, CNI plugins and nftables",
  folder: debianFolder,
  make: fetchDebianPackages,
  seconds: 6,
};

const testPrograms: Tool = {
  name: "test-programs",
  action: "fetching an SSH server and OpenSSL",
  folder: testProgramsFolder,
  make: fetchTestPrograms,
  seconds: 6,
};

const foreignPrograms: Tool = {
  name: "foreign-programs",
  action: "fetching Debian's etcd and rclone",
  folder: foreignFolder,
  make: fetchForeignPrograms,
  seconds: 6,
};

const firewall: Tool = {
  name: "firewall",
  action: "fetching iptables and ipset",
  folder: firewallFolder,
  make: fetchFirewall,
  seconds: 6,
};

const prometheus: Tool = {
  name: "prometheus",
  action: "fetching Prometheus",
  folder: prometheusFolder,
  make: fetchPrometheus,
  seconds: 6,
};

const vault: Tool = { name: "vault", action: "fetching Vault", folder: vaultFolder, make: fetchVault, seconds: 20 };

const argoCd: Tool = {
  name: "argocd",
  action: "fetching Argo CD",
  folder: argoCdFolder,
  make: fetchArgoCd,
  seconds: 30,
};

const packagedKubernetes: Tool = {
  name: "kubernetes",
  action: `fetching Kubernetes ${PACKAGED_VERSION} from conda-forge`,
  folder: kubernetesFolder,
  make: fetchKubernetes,
  seconds: 20,
};

const machineImage: Tool = {
  name: "machine-image",
  action: "building the image of machines with systemd",
  folder: machineImageFolder,
  make: buildMachineImage,
  seconds: 30,
};

function allTools(): Tool[] {
  return [
    debian,
    testPrograms,
    foreignPrograms,
    firewall,
    prometheus,
    vault,
    argoCd,
    machineImage,
    ...goTools.map(asTool),
  ];
}

function asTool(tool: GoTool): Tool {
  if (tool.name === "kubernetes" && usesPackagedKubernetes()) return packagedKubernetes;
  return {
    name: tool.name,
    action: `building ${Object.values(tool.packages).join(", ")}`,
    folder: () => goToolFolder(tool),
    make: (progress) => buildGoTool(tool, progress),
    seconds: tool.seconds,
  };
}

export function toolNames(): string[] {
  return allTools().map(({ name }) => name);
}

/** Tools for Pulumi programs on any cluster. */
export const pulumiTools = ["pulumi-language-nodejs", "pulumi", "pulumi-resource-tls"];

/** Tools for the local cluster. */
export const clusterTools = ["debian", "cluster", "kubernetes", "cert-manager-webhook", "etcd"];

/** Tools for the tests over SSH. */
export const hostTools = ["etcd", "etcd-3.5", "test-programs", "foreign-programs"];

/** Tools for the tests of programs and adapters. */
export const integrationTools = [...hostTools, "etcd-3.6", "example-application"];

/** Further tools for the end-to-end tests. */
export const testTools = [
  "test-programs",
  "foreign-programs",
  "lowest-kubernetes-plugin",
  "etcd-writer",
  "example-application",
  "etcd-3.6",
  "etcd-3.5",
];

/** Tools for a local cluster that enforces NetworkPolicies. */
export const networkPolicyTools = ["firewall", "kube-router"];

/** Tools for a local cluster that runs PetSets. */
export const petSetTools = ["petset-controller"];

/** Tools for a local cluster with Vault. */
export const vaultTools = ["vault", "cert-manager-vault"];

/** Builds or fetches missing tools, in the order of `allTools`. Calls `made` for each tool as soon as it exists. */
export async function ensureTools(names: string[], made?: (name: string) => void): Promise<void> {
  const tools = allTools();
  const unknown = names.find((name) => !tools.some((tool) => tool.name === name));
  if (unknown)
    throw new UserError(`there is no tool "${unknown}": use one of ${tools.map((tool) => tool.name).join(", ")}`);
  const wanted = tools.filter((tool) => names.includes(tool.name));
  const missing = wanted.filter((tool) => !existsSync(tool.folder()));
  const work = new WorkList(missing, availableParallelism());
  for (const tool of wanted) {
    if (missing.includes(tool)) recordTime(tool.name, await work.next(tool.make));
    made?.(tool.name);
  }
}

/**
 * Fetches the sources of all tools, each into its own folder, without building them. With empty caches, this finds
 * missing sources in a minute, and a build only in a quarter of an hour.
 */
export async function fetchAll(folder: string): Promise<void> {
  for (const tool of [debian, testPrograms]) await step(tool.action, tool.make);
  for (const tool of goTools) {
    const place = join(folder, tool.name);
    mkdirSync(place, { recursive: true });
    await step(`fetching the sources of ${tool.name}`, () => prepare(tool, place));
  }
}

/**
 * A folder for PATH with all commands that users and programs call. They are hard links, because the Pulumi CLI
 * resolves symbolic links before it looks for the language host in its own folder.
 */
export async function commandsFolder(): Promise<string> {
  const sources = ["etcd", "pulumi-language-nodejs", "pulumi"].map((name) => goToolFolder(goTool(name)));
  const built = [kubernetesFolder(), ...sources].filter((folder) => existsSync(folder));
  return cached("commands", hash(...built), async (folder) => {
    for (const source of built) {
      for (const name of readdirSync(join(source, "bin"))) {
        if (/^(kubectl|etcdctl|pulumi.*)$/.test(name)) link(join(source, "bin", name), join(folder, name));
      }
    }
  });
}
