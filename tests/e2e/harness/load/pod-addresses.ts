import { setTimeout as sleep } from "node:timers/promises";
import type { PodAddresses } from "../../writer/config";
import type { Scenario } from "../scenario";
import { replace } from "./credentials";

interface PodStatus {
  podIP?: string;
  conditions?: { type: string; status: string }[];
}

/** Writes where the pods are, for whoever must reach one particular member while DNS still has its previous address. */
export async function writePodAddresses({ kube, namespace }: Scenario, file: string): Promise<void> {
  const addresses: PodAddresses = {};
  for (const { metadata, status } of await kube.list("v1", "Pod", namespace)) {
    const { podIP: ip, conditions = [] } = status as PodStatus;
    const isReady = conditions.some((each) => each.type === "Ready" && each.status === "True");
    if (ip) addresses[metadata.name] = { ip, ready: isReady && !metadata.deletionTimestamp };
  }
  replace(file, Buffer.from(JSON.stringify(addresses)));
}

/** Keeps that file up to date until the signal. */
export async function followPodAddresses(scenario: Scenario, file: string, until: AbortSignal): Promise<void> {
  while (!until.aborted) {
    // The API server may be busy or paused: the next attempt follows soon.
    await writePodAddresses(scenario, file).catch(() => undefined);
    await sleep(300);
  }
}
