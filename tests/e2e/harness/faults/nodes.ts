import { readFileSync } from "node:fs";
import { join } from "node:path";
import { debianEnvironment, debianFolder } from "../../../../tools/debian";
import { environment } from "../cluster/environment";
import { runCommand } from "../program/command";
import { type RunningProcess, signal } from "../program/processes";
import type { Scenario } from "../scenario";

/** The nodes of the local cluster apart from the first, which has the control plane. */
function workers(): { name: string; keeper: RunningProcess }[] {
  const state = environment().variables.PULUMI_ETCD_LOCAL_STATE;
  return (state && JSON.parse(readFileSync(join(state, "settings.json"), "utf8")).workers) || [];
}

export function withoutZones(): string | undefined {
  return workers().length > 0 ? undefined : "only the cluster of make cluster-zones has several nodes";
}

const keeperOf = (node: string) => workers().find(({ name }) => name === node)!.keeper;

/** The node of each member. */
export async function placesOf({ kube, namespace, members }: Scenario): Promise<Record<string, string>> {
  const pods = await kube.list("v1", "Pod", namespace);
  const nodeOf = (member: string) =>
    pods.find(({ metadata }) => metadata.name === member)?.spec as { nodeName: string };
  return Object.fromEntries(members.map(({ name }) => [name, nodeOf(name)?.nodeName]));
}

export async function memberOn(scenario: Scenario, node: string): Promise<string> {
  const [member] = Object.entries(await placesOf(scenario)).find(([, place]) => place === node) ?? [];
  if (!member) throw new Error(`no member runs on ${node}`);
  return member;
}

export async function kubectl({ environment: { variables } }: Scenario, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(["kubectl", ...args], { env: variables, timeoutMs: 300_000 });
  if (code !== 0) throw new Error(`kubectl ${args.join(" ")}: ${stderr}`);
  return stdout;
}

/** Drops every packet of a node without an answer. Returns a function that ends this. */
export async function cutOff(node: string): Promise<() => Promise<void>> {
  const nft = async (rules: string) => {
    const command = ["nsenter", `--net=/proc/${keeperOf(node).pid}/ns/net`, "nft", rules];
    const { code, stderr } = await runCommand(command, { env: debianEnvironment(debianFolder()), timeoutMs: 10_000 });
    if (code !== 0) throw new Error(stderr);
  };
  const chain = (hook: string, link: string) =>
    `chain ${hook} { type filter hook ${hook} priority -500; ${link} "uplink" drop; }`;
  await nft(`table inet cut { ${chain("prerouting", "iifname")}; ${chain("postrouting", "oifname")}; }`);
  return () => nft("delete table inet cut");
}

/** Ends every process of a node, and nobody is told. */
export async function loseNode(node: string): Promise<void> {
  await cutOff(node);
  signal(keeperOf(node), "SIGKILL");
}
