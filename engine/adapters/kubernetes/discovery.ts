import type { ApiClient } from "./api-client";

/** A kind that the API server serves. */
export interface Resource {
  apiVersion: string;
  kind: string;
  /** Name in paths, such as `statefulsets`. */
  plural: string;
  namespaced: boolean;
}

interface ApiResourceList {
  resources?: { name: string; kind: string; namespaced: boolean }[];
}

/** Namespaced kinds that every API server has, and whose plural is regular. */
const BUILT_IN: Record<string, string[]> = {
  v1: ["ConfigMap", "Event", "PersistentVolumeClaim", "Pod", "Secret", "Service"],
  "apps/v1": ["StatefulSet"],
  "batch/v1": ["CronJob", "Job"],
  "coordination.k8s.io/v1": ["Lease"],
  "policy/v1": ["PodDisruptionBudget"],
};

/** The kinds that the API server serves. Found kinds are cached; missing ones are looked up again on every call. */
export class Discovery {
  readonly #api: ApiClient;
  readonly #known: Map<string, Resource>;
  readonly #preferred: Map<string, string>;

  constructor(api: ApiClient, known = new Map<string, Resource>(), preferred = new Map<string, string>()) {
    this.#api = api;
    this.#known = known;
    this.#preferred = preferred;
  }

  /** Undefined if the API server does not serve the kind: its CustomResourceDefinition is not installed. */
  async find(apiVersion: string, kind: string): Promise<Resource | undefined> {
    if (BUILT_IN[apiVersion]?.includes(kind))
      return { apiVersion, kind, plural: `${kind.toLowerCase()}s`, namespaced: true };
    const key = `${apiVersion}/${kind}`;
    if (!this.#known.has(key)) await this.#load(apiVersion);
    return this.#known.get(key);
  }

  /** The preferred `group/version` of an API group; undefined if the API server does not know the group. */
  async preferredVersion(group: string): Promise<string | undefined> {
    if (this.#preferred.has(group)) return this.#preferred.get(group);
    const found = await this.#api.find<{ preferredVersion?: { groupVersion: string } }>({
      method: "GET",
      path: `/apis/${encodeURIComponent(group)}`,
      verb: "discover",
      object: `API group ${group}`,
    });
    if (found?.preferredVersion) this.#preferred.set(group, found.preferredVersion.groupVersion);
    return this.#preferred.get(group);
  }

  async #load(apiVersion: string): Promise<void> {
    const list = await this.#api.find<ApiResourceList>({
      method: "GET",
      path: versionPath(apiVersion),
      verb: "discover",
      object: `kinds of ${apiVersion}`,
    });
    for (const { name, kind, namespaced } of list?.resources ?? []) {
      // A name with a slash is a subresource, which may have the kind of its parent.
      if (!name.includes("/")) this.#known.set(`${apiVersion}/${kind}`, { apiVersion, kind, plural: name, namespaced });
    }
  }
}

/** Path of an object, or of the collection if `name` is absent. */
export function resourcePath(resource: Resource, namespace: string | undefined, name?: string): string {
  const parts = [versionPath(resource.apiVersion)];
  if (resource.namespaced && namespace !== undefined) parts.push("namespaces", encodeURIComponent(namespace));
  parts.push(resource.plural);
  if (name !== undefined) parts.push(encodeURIComponent(name));
  return parts.join("/");
}

function versionPath(apiVersion: string): string {
  return apiVersion.includes("/") ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
}
