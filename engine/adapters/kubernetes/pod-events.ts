import { expected } from "../../ports";
import type { ApiClient } from "./api-client";
import type { PodObject } from "./pod-object";

interface Event {
  type?: string;
  reason?: string;
  message?: string;
  lastTimestamp?: string | null;
  eventTime?: string | null;
  series?: { lastObservedTime?: string } | null;
}

/** Warnings about younger pods are ignored: a volume is often missing for a moment. */
const graceMs = 5_000;

/**
 * The newest warning about a pod, such as `FailedMount: secret "etcd-server-cert" not found`. Only Events say why a
 * container is not created, or why a probe failed. Undefined if there is no warning, or no permission to read Events.
 */
export async function newestWarning(api: ApiClient, namespace: string, pod: PodObject): Promise<string | undefined> {
  const { name, uid, creationTimestamp } = pod.metadata;
  if (creationTimestamp && Date.now() - Date.parse(creationTimestamp) < graceMs) return undefined;
  try {
    const { items = [] } = await api.request<{ items?: Event[] }>({
      method: "GET",
      path: `/api/v1/namespaces/${encodeURIComponent(namespace)}/events`,
      query: { fieldSelector: `involvedObject.uid=${uid},type=Warning` },
      verb: "list",
      object: `events of Pod ${namespace}/${name}`,
    });
    const newest = items.sort((a, b) => seenAt(a) - seenAt(b)).at(-1);
    return newest && `${newest.reason}: ${newest.message?.trim()}`;
  } catch (error) {
    return void expected(error, "forbidden", "not-found");
  }
}

function seenAt(event: Event): number {
  return Date.parse(event.series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime ?? "") || 0;
}
