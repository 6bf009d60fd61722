import { quantityValue } from "../../../config";
import { podFailure } from "../../../engine/adapters/kubernetes/pod-failure";
import type { StartFailure } from "../../../engine/ports";
import { ABSENT_CLASS, WRONG_DOMAIN } from "./founding";
import type { Pod } from "./pods";
import type { World } from "./world";

/** Config with which no simulated member starts, and which no preview can refuse. */
export const MISTAKES = {
  image: { image: "example.org/typo:v3.7.3" },
  flag: { extraArgs: { "snapshot-count": 13 } },
  memory: { resources: { requests: { memory: "64Mi" }, limits: { memory: "64Mi" } } },
  node: { pod: { labels: { fits: "nowhere" } } },
};

/** The same for keys that matter only at the creation, or are fixed afterwards. */
export const FIRST_MISTAKES = {
  class: { storage: { class: ABSENT_CLASS } },
  size: { storage: { class: ABSENT_CLASS, size: "100Ti" } },
  domain: { clusterDomain: WRONG_DOMAIN },
};

const LEAST_MEMORY = "100Mi";

/** Why a pod does not run with its template. */
export function mistakeIn(world: World, { template, name }: Pod): string | undefined {
  const { image = "", args = [], resources } = template.spec.containers?.[0] ?? {};
  const limit = resources?.limits?.memory;
  if (template.metadata.labels?.fits === "nowhere") return "Unschedulable: 0/1 nodes are available";
  if (image.includes("typo")) return "ImagePullBackOff: not found";
  if (args.some((arg) => world.kubelet.fatalFlags.has(arg))) return "CrashLoopBackOff: invalid flag";
  const needed = world.kubelet.memoryNeeds.get(name) ?? LEAST_MEMORY;
  return limit && quantityValue(limit) < quantityValue(needed) ? "CrashLoopBackOff: OOMKilled" : undefined;
}

/** From now on these members need so much memory. */
export function needMemory(world: World, names: string[], amount: string): void {
  for (const name of names) world.kubelet.memoryNeeds.set(name, amount);
  crashFaulty(world);
}

/** The pods on the newest template are not ready for so long, while their etcd goes on. */
export function crashSidecars(world: World, ms: number): void {
  for (const pod of world.pods.filter(({ revision }) => revision === world.workload?.observed.revision)) {
    pod.hasBrokenSidecar = true;
    world.timeline.after(ms, () => delete pod.hasBrokenSidecar);
  }
}

export function crashFaulty(world: World): void {
  for (const pod of world.pods) if (mistakeIn(world, pod)) world.crashContainer(pod);
  world.disturbedAt = world.now();
  world.timeline.advance(20_000);
}

/** What the real adapter makes of the status that such a pod has. */
export function failureOf({ phase, trouble, template, hasBrokenSidecar, ready }: Pod): StartFailure | undefined {
  const of = (status: object, warning?: string) => podFailure({ metadata: {}, spec: template.spec, status }, warning);
  if (phase === "running" && hasBrokenSidecar) {
    const sidecar = { name: "sidecar", state: { terminated: { exitCode: 1 } } };
    return of({ containerStatuses: [{ name: "etcd", ready, state: { running: {} } }, sidecar] });
  }
  const [, reason, message] = (phase === "waiting" && /^(\w+): (.*)/s.exec(trouble ?? "")) || [];
  if (!reason) return undefined;
  if (reason === "Unschedulable")
    return of({ conditions: [{ type: "PodScheduled", status: "False", reason, message }] });
  if (reason === "ContainerCreating") return of({}, `FailedMount: ${message}`);
  const terminated = message === "OOMKilled" ? { reason: message, exitCode: 137 } : { message, exitCode: 1 };
  const lastState = /^(Error|CrashLoopBackOff)$/.test(reason) ? { terminated } : {};
  return of({ containerStatuses: [{ name: "etcd", state: { waiting: { reason, message } }, lastState }] });
}

/**
 * From now on, members with this flag can dial nobody, or with `isolating` not be dialled either. Those that are named restart, and
 * the others lose their connections.
 */
export function retire(world: World, flag: string, kind: "blind" | "isolating", names: string[]): void {
  world.network[`${kind}Flags`].add(flag);
  for (const pod of world.pods.filter(({ name }) => names.includes(name))) world.deletePod(pod);
  world.raft.changed();
  world.disturbedAt = world.now();
  world.timeline.advance(60_000);
}
