import { readFileSync } from "node:fs";
import { join } from "node:path";
import { debianEnvironment, debianFolder } from "../../../tools/debian";
import type { Scenario } from "../harness";
import { environment } from "../harness/cluster/environment";
import { runCommand } from "../harness/program/command";

const localState = () => environment().variables.PULUMI_ETCD_LOCAL_STATE;

export function withoutMasquerading(): string | undefined {
  return localState() ? undefined : "only the local cluster can be made to masquerade";
}

/** Acts like kube-proxy's `masqueradeAll`, but only for the peer port of these members: another file runs at the same time. */
export async function whileMasqueraded<T>({ kube, namespace, members }: Scenario, run: () => Promise<T>): Promise<T> {
  const pods = await Promise.all(members.map(({ name }) => kube.get("v1", "Pod", name, namespace)));
  const addresses = pods.map((pod) => (pod!.status as { podIP: string }).podIP).join(", ");
  const rule = `ct status dnat ip daddr { ${addresses} } tcp dport 2380 masquerade`;
  await nft(`table ip peers { chain postrouting { type nat hook postrouting priority 90; ${rule}; }; }`);
  return run().finally(() => nft("delete table ip peers"));
}

async function nft(rules: string): Promise<void> {
  const { keeper } = JSON.parse(readFileSync(join(localState()!, "settings.json"), "utf8"));
  const command = ["nsenter", `--net=/proc/${keeper.pid}/ns/net`, "nft", rules];
  const { code, stderr } = await runCommand(command, { env: debianEnvironment(debianFolder()), timeoutMs: 10_000 });
  if (code !== 0) throw new Error(stderr);
}
