import { readFileSync } from "node:fs";
import { Agent, type RequestOptions, request } from "node:https";
import { KubeConfig } from "@kubernetes/client-node";

/** A Kubernetes object as the API server returns it. */
export interface LiveObject {
  apiVersion: string;
  kind: string;
  metadata: {
    name: string;
    namespace?: string;
    uid?: string;
    resourceVersion?: string;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
    deletionTimestamp?: string;
  };
  [field: string]: unknown;
}

/** A Kubernetes object to apply. */
export interface ObjectSpec {
  apiVersion: string;
  kind: string;
  metadata: { name: string; namespace?: string; labels?: Record<string, string> };
  [field: string]: unknown;
}

/** API version and kind. */
export type Kind = readonly [apiVersion: string, kind: string];

const PODS: Kind[] = [["v1", "Pod"]];

type Method = "GET" | "POST" | "PATCH" | "DELETE";

interface ResourceList {
  resources: { name: string; kind: string; namespaced: boolean }[];
}

/** An error that the API server returned, with its message. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/**
 * A Kubernetes client that shares no code with the product. It sends and returns plain JSON: the typed client would
 * drop fields that its models do not know.
 */
export class Kube {
  readonly config = new KubeConfig();
  readonly #paths = new Map<string, string>();
  /** For reads, which tests repeat several times a second: a handshake costs both sides more than the answer. */
  readonly #kept = new Agent({ keepAlive: true, timeout: 5000 });

  constructor(readonly kubeconfig: string) {
    this.config.loadFromFile(kubeconfig);
  }

  /** Server-side apply. Unknown fields are an error. */
  async apply(object: ObjectSpec, options: { dryRun?: boolean; status?: boolean } = {}): Promise<LiveObject> {
    const query = new URLSearchParams({ fieldManager: "pulumi-etcd-e2e", force: "true", fieldValidation: "Strict" });
    if (options.dryRun) query.set("dryRun", "All");
    const { apiVersion, kind, metadata } = object;
    const path = await this.#path(apiVersion, kind, metadata.namespace, metadata.name);
    return this.#request<LiveObject>("PATCH", `${path}${options.status ? "/status" : ""}?${query}`, object);
  }

  async get(apiVersion: string, kind: string, name: string, namespace?: string): Promise<LiveObject | undefined> {
    const path = await this.#path(apiVersion, kind, namespace, name);
    return this.#request<LiveObject>("GET", path).catch(unless404);
  }

  async list(apiVersion: string, kind: string, namespace?: string): Promise<LiveObject[]> {
    return (await this.snapshot(apiVersion, kind, namespace)).items;
  }

  /** Objects of several kinds, each with its kind, which a list of one kind leaves out. */
  async listKinds(kinds: readonly Kind[], namespace: string): Promise<LiveObject[]> {
    const lists = await Promise.all(
      kinds.map(async ([apiVersion, kind]) =>
        (await this.list(apiVersion, kind, namespace)).map((object) => ({ ...object, apiVersion, kind })),
      ),
    );
    return lists.flat();
  }

  /** Kind, name and uid of each object, sorted. Two equal lists mean that no object was replaced. Default: the pods. */
  async identities(namespace: string, kinds = PODS): Promise<string[]> {
    const objects = await this.listKinds(kinds, namespace);
    return objects.map(({ kind, metadata }) => `${kind} ${metadata.name} ${metadata.uid}`).sort();
  }

  /** A list, and the resource version from which a watch continues it. */
  async snapshot(
    apiVersion: string,
    kind: string,
    namespace?: string,
  ): Promise<{ version: string; items: LiveObject[] }> {
    const path = await this.#path(apiVersion, kind, namespace);
    const answer = await this.#request<{ metadata: { resourceVersion: string }; items: LiveObject[] }>("GET", path);
    return { version: answer.metadata.resourceVersion, items: answer.items };
  }

  /** A token of a service account, valid for four hours. */
  async token(serviceAccount: string, namespace: string): Promise<string> {
    const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${serviceAccount}/token`;
    const request = {
      apiVersion: "authentication.k8s.io/v1",
      kind: "TokenRequest",
      spec: { expirationSeconds: 14400 },
    };
    return (await this.#request<{ status: { token: string } }>("POST", path, request)).status.token;
  }

  /** Does nothing if the object does not exist. `Orphan` keeps the objects that it owns. */
  async delete(
    apiVersion: string,
    kind: string,
    name: string,
    namespace?: string,
    propagation: "Background" | "Orphan" = "Background",
  ): Promise<void> {
    const path = await this.#path(apiVersion, kind, namespace, name);
    await this.#request("DELETE", `${path}?propagationPolicy=${propagation}`).catch(unless404);
  }

  /**
   * Changes an object as `kubectl edit` does: by a merge patch (RFC 7386), under a field manager that the product does
   * not know.
   */
  async edit(
    apiVersion: string,
    kind: string,
    name: string,
    namespace: string | undefined,
    patch: object,
  ): Promise<void> {
    const path = await this.#path(apiVersion, kind, namespace, name);
    await this.#request("PATCH", `${path}?fieldManager=somebody`, patch, "application/merge-patch+json");
  }

  /** What the API server has at a path that names no object. */
  raw<T>(path: string): Promise<T> {
    return this.#request<T>("GET", path);
  }

  /** Version of the API server, such as `v1.37.2`. */
  async serverVersion(): Promise<string> {
    return (await this.#request<{ gitVersion: string }>("GET", "/version")).gitVersion;
  }

  /** Whether the API server serves a kind. */
  async serves(apiVersion: string, kind: string): Promise<boolean> {
    const list = await this.#request<ResourceList>("GET", groupPath(apiVersion)).catch(unless404);
    return list?.resources.some((resource) => resource.kind === kind) ?? false;
  }

  /** Content of the kubeconfig file, which no state may contain. */
  kubeconfigText(): string {
    return readFileSync(this.kubeconfig, "utf8");
  }

  async #path(apiVersion: string, kind: string, namespace?: string, name?: string): Promise<string> {
    const key = `${apiVersion} ${kind}`;
    if (!this.#paths.has(key)) {
      const { resources } = await this.#request<ResourceList>("GET", groupPath(apiVersion));
      const found = resources.find((resource) => resource.kind === kind && !resource.name.includes("/"));
      if (!found) throw new Error(`the cluster does not serve ${key}`);
      this.#paths.set(key, found.name);
    }
    const parts = [namespace && `namespaces/${namespace}`, this.#paths.get(key), name].filter(Boolean);
    return `${groupPath(apiVersion)}/${parts.join("/")}`;
  }

  async #request<T>(
    method: Method,
    path: string,
    body?: object,
    type = method === "PATCH" ? "application/apply-patch+yaml" : "application/json",
  ): Promise<T> {
    const url = new URL(`${this.config.getCurrentCluster()?.server}${path}`);
    const options: RequestOptions = { method, timeout: 20_000 };
    await this.config.applyToHTTPSOptions(options);
    const contentType = body && { "content-type": type };
    options.headers = { ...options.headers, accept: "application/json", ...contentType };
    const fresh = () => send(url, options, body && JSON.stringify(body));
    const isDirect = options.agent?.constructor === Agent;
    // A kept connection may have ended meanwhile.
    const kept = () => send(url, { ...options, agent: this.#kept }).catch(fresh);
    const { status, text } = await (method === "GET" && isDirect ? kept() : fresh());
    if (status > 299) throw new ApiError(status, `${method} ${path}: ${status}: ${messageOf(text)}`);
    return JSON.parse(text) as T;
  }
}

function send(url: URL, options: RequestOptions, body?: string): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const outgoing = request(url, options, (incoming) => {
      const chunks: Buffer[] = [];
      incoming.on("data", (chunk: Buffer) => chunks.push(chunk));
      incoming.on("error", reject);
      incoming.on("end", () => resolve({ status: incoming.statusCode ?? 0, text: Buffer.concat(chunks).toString() }));
    });
    outgoing.on("timeout", () => outgoing.destroy(new Error(`no answer to ${options.method} ${url.pathname}`)));
    outgoing.on("error", reject);
    outgoing.end(body);
  });
}

function groupPath(apiVersion: string): string {
  return apiVersion.includes("/") ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
}

function messageOf(text: string): string {
  try {
    return (JSON.parse(text) as { message?: string }).message ?? text;
  } catch {
    return text;
  }
}

function unless404(error: Error): undefined {
  if (error instanceof ApiError && error.status === 404) return undefined;
  throw error;
}
