import { setTimeout as sleep } from "node:timers/promises";
import type { KubeObject } from "../../../manifests";
import type { WorkloadPlace } from "../../ports";
import type { ApiClient, ApiRequest } from "./api-client";
import { KubeError } from "./error";
import { readPages, withoutBulk } from "./pages";

/** A list that arrived this recently says as much as another request, whose answer would take as long to arrive. */
const JUST_NOW_MS = 50;

/** Keeps a pod that changes all the time, or a watch that ends at once, from flooding the API server. */
const SHORTEST_WATCH_MS = 40;

interface Listing {
  selector: string;
  resourceVersion: string | undefined;
  uids: (string | undefined)[];
  /** When it arrived; absent if it may have come from a cache. */
  at: number | undefined;
}

/** Lists and watches the pods of workloads, and remembers the last list of each. */
export class MemberPods {
  readonly #listings = new Map<string, Listing>();
  readonly #unwatchable = new Set<string>();

  /** The last selector, so that the workload and its pods can be read in the same round trip. */
  selectorOf(place: WorkloadPlace): string | undefined {
    return this.#listings.get(keyOf(place))?.selector;
  }

  async list(api: ApiClient, place: WorkloadPlace, selector: string): Promise<KubeObject[]> {
    const request = { ...requestFor("list", place, selector), trim: withoutBulk };
    const { items, resourceVersion } = await readPages(api, request);
    const [uids, at] = [items.map(({ metadata }) => metadata.uid), api.hasCache ? undefined : performance.now()];
    this.#listings.set(keyOf(place), { selector, resourceVersion, uids, at });
    return items;
  }

  wasJustListed(uid: string): boolean {
    const isRecent = ({ at }: Listing): boolean => at !== undefined && performance.now() - at <= JUST_NOW_MS;
    return [...this.#listings.values()].some((listing) => isRecent(listing) && listing.uids.includes(uid));
  }

  /** See `KubePort.nextPodChange`. The permission to watch pods is optional. */
  async nextChange(api: ApiClient, place: WorkloadPlace): Promise<boolean> {
    const { selector = "", resourceVersion } = this.#listings.get(keyOf(place)) ?? {};
    if (!resourceVersion || api.hasCache || this.#unwatchable.has(place.namespace)) return false;
    const request = requestFor("watch", place, selector);
    const query = { ...request.query, watch: "true", resourceVersion, timeoutSeconds: "1" };
    try {
      const watch = { ...request, query, once: true, isUrgent: true, untilData: true };
      await Promise.all([api.request(watch), sleep(SHORTEST_WATCH_MS)]);
      return true;
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      // A proxy that holds a watch back would delay every later one, too.
      if (error.reason !== "Unreachable") this.#unwatchable.add(place.namespace);
      return false;
    }
  }
}

function keyOf({ namespace, name }: WorkloadPlace): string {
  return `${namespace}/${name}`;
}

function requestFor(verb: string, { namespace }: WorkloadPlace, labelSelector: string): ApiRequest {
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods`;
  return { method: "GET", path, query: { labelSelector }, verb, object: `Pod ${namespace}` };
}
