import type { ClientRequest } from "node:http";
import { get, type RequestOptions } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import type { LiveObject } from "../cluster/kube";
import type { Scenario } from "../scenario";

export type Place = Pick<Scenario, "kube" | "namespace">;

/** What one run of a pod's container has printed. */
export interface PodLog {
  name: string;
  labels: Record<string, string>;
  address: string;
  /** Whether it started during the operation. */
  isNew: boolean;
  text: string;
}

interface PodStatus {
  podIP?: string;
  containerStatuses?: { containerID?: string }[];
}

/** The logs of all pods of the namespace during `operate`. They are streamed, because a deleted pod takes its log along. */
export async function logsDuring(place: Place, operate: () => Promise<unknown>): Promise<PodLog[]> {
  const since = new Date().toISOString();
  const logs = new Map<string, PodLog>();
  const requests: ClientRequest[] = [];
  const look = async (isNew: boolean): Promise<void> => {
    for (const pod of await place.kube.list("v1", "Pod", place.namespace)) {
      const { name, labels = {}, deletionTimestamp } = pod.metadata;
      const { podIP: address, containerStatuses } = pod.status as PodStatus;
      const id = containerStatuses?.[0]?.containerID;
      if (!id || !address || deletionTimestamp || logs.has(id)) continue;
      const log = { name, labels, address, isNew, text: "" };
      logs.set(id, log);
      requests.push(await follow(place, pod, since, log));
    }
  };
  try {
    await look(false);
    await repeatDuring(operate, () => look(true));
    return [...logs.values()];
  } finally {
    for (const request of requests) request.destroy();
  }
}

/** Calls `repeated` again and again during `operate`, and once after it. Its first error is thrown when `operate` has ended. */
export async function repeatDuring(operate: () => Promise<unknown>, repeated: () => Promise<unknown>): Promise<void> {
  let isOver = false;
  const repeat = async (): Promise<void> => {
    for (; !isOver; await sleep(1000)) await repeated();
    await repeated();
  };
  const operation = operate().finally(() => {
    isOver = true;
  });
  for (const result of await Promise.allSettled([operation, repeat()])) {
    if (result.status === "rejected") throw result.reason;
  }
}

async function follow({ kube, namespace }: Place, pod: LiveObject, since: string, log: PodLog): Promise<ClientRequest> {
  const path = `/api/v1/namespaces/${namespace}/pods/${pod.metadata.name}/log?follow=true&sinceTime=${since}`;
  const options: RequestOptions = {};
  await kube.config.applyToHTTPSOptions(options);
  return new Promise((resolve, reject) => {
    const request = get(`${kube.config.getCurrentCluster()?.server}${path}`, options, (answer) => {
      answer.on("data", (chunk: Buffer) => {
        log.text += chunk;
      });
      if (answer.statusCode === 200) resolve(request);
      else reject(new Error(`GET ${path}: ${answer.statusCode}`));
    }).on("error", reject);
  });
}
