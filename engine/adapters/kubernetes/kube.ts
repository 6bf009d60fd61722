import { type EtcdSpec, orFault, readCas, remembered } from "../../../config";
import { dropsAccount, FIELD_MANAGER, type KubeObject, WORKLOAD_API_VERSION, withResets } from "../../../manifests";
import type {
  ApplyOptions,
  KubePort,
  Listed,
  LiveIssuer,
  LivePod,
  LiveWorkload,
  ManagedFields,
  MetadataPatch,
  RbacPermission,
  SecretMaterial,
  WorkloadPlace,
} from "../../ports";
import type { KubeDeleting } from "../../ports/deleting";
import type { KubeStopping } from "../../ports/stopping";
import type { Memory } from "../memory";
import { ApiClient, type ApiClientOptions, type ApiRequest, PausedError } from "./api-client";
import type { ApiServer } from "./api-server";
import { Discovery, type Resource, resourcePath } from "./discovery";
import { KubeError } from "./error";
import { type ClusterAccess, serverFor } from "./kubeconfig";
import { listed } from "./listed";
import { MemberPods } from "./member-pods";
import { admitAnew } from "./new-pod";
import { readPages, withoutBulk } from "./pages";
import { missingPermissions } from "./permissions";
import { isHeldUp, livePod } from "./pod";
import { newestWarning } from "./pod-events";
import type { PodObject } from "./pod-object";
import { liveWorkload, podSelector } from "./workload";

/** An object, or all objects of a kind if `name` is absent. */
interface Target {
  apiVersion: string;
  kind: string;
  namespace?: string | undefined;
  name?: string | undefined;
}

/**
 * Facts that are cached for a whole command once found. Missing ones are checked again, because the program may create
 * them.
 */
interface Lasting {
  kinds: Map<string, Resource>;
  versions: Map<string, string>;
  granted: Set<string>;
  release?: number;
  pods: MemberPods;
}

/**
 * Accesses Kubernetes through its API server.
 *
 * Every request has a timeout, and is retried for a limited time if the server is busy or the connection breaks. If the
 * API server does not serve a kind, reading returns `undefined` or an empty list, and writing fails. All failures are
 * `KubeError`.
 */
export class KubeAdapter implements KubePort, KubeStopping, KubeDeleting {
  readonly #api: ApiClient;
  readonly #server: ApiServer;
  readonly #discovery: Discovery;
  readonly #lasting: Lasting;

  /** @throws KubeError with reason `Kubeconfig` if the kubeconfig cannot be read. */
  constructor(access: ClusterAccess | ApiServer, options: ApiClientOptions = {}, lasting?: Lasting) {
    this.#server = serverFor(access);
    this.#api = new ApiClient(this.#server, options);
    this.#lasting = lasting ?? { kinds: new Map(), versions: new Map(), granted: new Set(), pods: new MemberPods() };
    this.#discovery = new Discovery(this.#api, this.#lasting.kinds, this.#lasting.versions);
  }

  /** An adapter that shares the connections and caches reads. */
  remembering(memory: Memory): KubeAdapter {
    return new KubeAdapter(this.#server, { memory }, this.#lasting);
  }

  /** The API server's current time, in milliseconds since 1970; undefined before its first response. */
  get serverTime(): number | undefined {
    return this.#server.time;
  }

  async ping(): Promise<number | undefined> {
    // Do not retry a server that has never responded, because it is probably the wrong one.
    const once = this.serverTime === undefined;
    const request = { method: "GET", path: "/version", verb: "get", object: "version", once } as const;
    try {
      const version = await this.#api.request<{ minor?: string } | undefined>(request);
      // Managed clusters report versions like `33+`.
      this.#lasting.release = Number.parseInt(version?.minor ?? "", 10) || 0;
      return this.#server.time;
    } catch (error) {
      if (!(error instanceof KubeError) || error.reason !== "Timeout") throw error;
      throw new KubeError({ ...request, reason: "Unreachable", server: this.#api.server, detail: "no answer in time" });
    }
  }

  async release(): Promise<number> {
    if (this.#lasting.release === undefined) await this.ping();
    return this.#lasting.release!;
  }

  async missingPermissions(permissions: RbacPermission[]): Promise<RbacPermission[]> {
    const { granted } = this.#lasting;
    const keyOf = ({ group, resource, verb, namespace }: RbacPermission): string =>
      [group, resource, verb, namespace].join();
    const open = permissions.filter((permission) => !granted.has(keyOf(permission)));
    const missing = await missingPermissions(this.#api, open);
    for (const permission of open) if (!missing.includes(permission)) granted.add(keyOf(permission));
    return missing;
  }

  async serves(apiVersion: string, kind: string): Promise<boolean> {
    return (await this.#discovery.find(apiVersion, kind)) !== undefined;
  }

  async workload({ name, namespace, workload: { kind } }: WorkloadPlace): Promise<LiveWorkload | undefined> {
    const object = await this.get(WORKLOAD_API_VERSION[kind], kind, namespace, name);
    return object && liveWorkload(kind, object);
  }

  async pods(spec: EtcdSpec): Promise<LivePod[]> {
    const list = (selector: string) => this.#lasting.pods.list(this.#api, spec, selector);
    const last = this.#lasting.pods.selectorOf(spec);
    const [workload, listed] = await Promise.all([this.workload(spec), last === undefined ? [] : list(last)]);
    if (!workload) return [];
    const selector = podSelector(workload.object);
    const candidates = selector === last ? listed : await list(selector);
    const owned = (candidates as unknown as PodObject[]).filter(({ metadata }) =>
      metadata.ownerReferences?.some(({ uid }) => uid === workload.uid),
    );
    const pods = await Promise.all(owned.map((pod) => this.#livePod(spec.namespace, pod)));
    return pods.sort((a, b) => a.ordinal - b.ordinal);
  }

  nextPodChange(spec: EtcdSpec): Promise<boolean> {
    return this.#lasting.pods.nextChange(this.#api, spec);
  }

  async apply(object: KubeObject, { fieldManager = FIELD_MANAGER, dryRun }: ApplyOptions = {}): Promise<KubeObject> {
    if (dryRun && object.kind === "Pod" && "ownerReferences" in object.metadata)
      return admitAnew(object, (pod) => this.#write("create", pod, { method: "POST", query: { dryRun: "All" } }));
    const write = (each: KubeObject) =>
      this.#write("apply", each, {
        method: "PATCH",
        query: { fieldManager, force: "true", ...(dryRun && { dryRun: "All" }) },
        contentType: "application/apply-patch+yaml",
      });
    const applied = await write(object);
    // The other field managers write only individual fields, or objects that are not ours.
    const keptAccount = fieldManager === FIELD_MANAGER && dropsAccount(object, applied);
    return keptAccount ? write(withResets(object, applied)) : applied;
  }

  create(object: KubeObject): Promise<KubeObject> {
    return this.#write("create", object, { method: "POST" });
  }

  replace(object: KubeObject): Promise<KubeObject> {
    return this.#write("replace", object, { method: "PUT" });
  }

  async setManagers({ apiVersion, kind, metadata }: KubeObject, managedFields: ManagedFields[]): Promise<void> {
    const { name, namespace, resourceVersion } = metadata;
    const patch = { apiVersion, kind, metadata: { name, namespace, resourceVersion, managedFields } };
    await this.#write("patch", patch, { method: "PATCH", contentType: "application/merge-patch+json" });
  }

  async replaceStatus(object: KubeObject): Promise<void> {
    await this.#write("update the status of", object, { method: "PUT" }, "/status");
  }

  async get(
    apiVersion: string,
    kind: string,
    namespace: string | undefined,
    name: string,
  ): Promise<KubeObject | undefined> {
    const request = await this.#request("get", { apiVersion, kind, namespace, name });
    return request && this.#api.find<KubeObject>(request);
  }

  async list(
    apiVersion: string,
    kind: string,
    namespace: string | undefined,
    labelSelector?: string,
    fieldSelector?: string,
    isEnough?: (object: KubeObject) => boolean,
  ): Promise<Listed[]> {
    const request = await this.#request("list", { apiVersion, kind, namespace });
    if (!request) return [];
    const query = { ...(labelSelector && { labelSelector }), ...(fieldSelector && { fieldSelector }) };
    const trim = kind === "Node" || kind === "Pod" ? { trim: withoutBulk } : {};
    const { items } = await readPages(this.#api, { ...request, query, ...trim }, isEnough);
    return items.map((item) => listed({ ...item, apiVersion, kind }));
  }

  /**
   * Deletes the object, and its dependents in the background. An object that is missing or has a different uid counts
   * as deleted.
   */
  async delete(
    apiVersion: string,
    kind: string,
    namespace: string | undefined,
    name: string,
    uid?: string,
  ): Promise<void> {
    const request = await this.#request("delete", { apiVersion, kind, namespace, name });
    const body = {
      apiVersion: "v1",
      kind: "DeleteOptions",
      propagationPolicy: "Background",
      ...(uid && { preconditions: { uid } }),
    };
    try {
      if (request) await this.#api.find({ ...request, method: "DELETE", body });
    } catch (error) {
      const isConflict = uid !== undefined && error instanceof KubeError && error.status === 409;
      if (!isConflict || (await this.get(apiVersion, kind, namespace, name))?.metadata.uid === uid) throw error;
    }
  }

  async evict(namespace: string, pod: string, uid: string): Promise<"evicted" | "blocked" | "gone"> {
    try {
      return (await this.#endPod(namespace, pod, uid, "/eviction", eviction(namespace, pod, uid))) ? "evicted" : "gone";
    } catch (error) {
      if (isOfBudget(error)) return "blocked";
      throw error;
    }
  }

  async tryEviction(namespace: string, pod: string): Promise<void> {
    const target = { path: `${podPath(namespace, pod)}/eviction`, object: label("Pod", namespace, pod) };
    try {
      await this.#api.request({ ...eviction(namespace, pod), ...target, query: { dryRun: "All" } });
    } catch (error) {
      if (!isOfBudget(error)) throw error;
    }
  }

  async deletePod(namespace: string, pod: string, uid: string): Promise<"deleted" | "gone"> {
    const body = { apiVersion: "v1", kind: "DeleteOptions", preconditions: { uid } };
    const request = { method: "DELETE", verb: "delete", body } as const;
    return (await this.#endPod(namespace, pod, uid, "", request)) ? "deleted" : "gone";
  }

  async annotatePod(namespace: string, pod: string, annotations: Record<string, string>): Promise<void> {
    await this.#api.find({
      method: "PATCH",
      path: podPath(namespace, pod),
      query: { fieldManager: FIELD_MANAGER },
      contentType: "application/merge-patch+json",
      body: { metadata: { annotations } },
      verb: "annotate",
      object: label("Pod", namespace, pod),
    });
  }

  async patchMetadata(
    { apiVersion, kind, metadata: { namespace, name } }: KubeObject,
    patch: MetadataPatch,
  ): Promise<void> {
    const request = await this.#request("patch", { apiVersion, kind, namespace, name });
    if (!request) return;
    await this.#api.find({
      ...request,
      method: "PATCH",
      query: { fieldManager: `${FIELD_MANAGER}-common` },
      contentType: "application/merge-patch+json",
      body: { metadata: patch },
    });
  }

  async configMapData(namespace: string, name: string): Promise<Record<string, string> | undefined> {
    const object = await this.get("v1", "ConfigMap", namespace, name);
    return object && ((object.data as Record<string, string> | undefined) ?? {});
  }

  /** A Secret without a certificate or without a key, as before its first certificate is issued, counts as absent. */
  async secretMaterial(namespace: string, name: string): Promise<SecretMaterial | undefined> {
    const object = await this.get("v1", "Secret", namespace, name);
    const data = object?.data as Record<string, string> | undefined;
    const certificate = decode(data?.["tls.crt"]);
    const key = decode(data?.["tls.key"]);
    return certificate && key ? { certificate, key, ca: caIn(data?.["ca.crt"]) } : undefined;
  }

  async issuer(kind: string, namespace: string, name: string, apiGroup: string): Promise<LiveIssuer | undefined> {
    const apiVersion = await this.#discovery.preferredVersion(apiGroup);
    const object = apiVersion && (await this.get(apiVersion, kind, namespace, name));
    if (!object) return undefined;
    const status = object.status as {
      conditions?: { type: string; status: string; reason?: string; message?: string }[];
    };
    const ready = status?.conditions?.find(({ type }) => type === "Ready");
    return {
      ready: ready?.status === "True",
      reason: ready?.reason,
      message: ready?.message,
      type: Object.keys((object.spec as object | undefined) ?? {})[0] ?? "",
    };
  }

  async #livePod(namespace: string, pod: PodObject): Promise<LivePod> {
    return livePod(pod, isHeldUp(pod) ? await newestWarning(this.#api, namespace, pod) : undefined);
  }

  /**
   * Evicts or deletes the pod with this uid. Returns false if the pod is gone, or was replaced by one with the same
   * name.
   */
  async #endPod(
    namespace: string,
    pod: string,
    uid: string,
    subresource: string,
    request: Omit<ApiRequest, "path" | "object">,
  ): Promise<boolean> {
    // After a pause, the caller must check the members again.
    const target = { path: podPath(namespace, pod), object: label("Pod", namespace, pod), isUrgent: true };
    const isLive = async () =>
      (await this.#api.find<KubeObject>({ ...target, method: "GET", verb: "get" }))?.metadata.uid === uid;
    // An eviction that fails on the uid would still use up the disruption budget for two minutes.
    if (!this.#lasting.pods.wasJustListed(uid) && !(await isLive())) return false;
    try {
      await this.#api.request({ ...request, ...target, path: target.path + subresource });
      return true;
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      if (error.status === 404 || (error.status === 409 && !(await isLive()))) return false;
      throw error;
    }
  }

  async #write(
    verb: string,
    object: KubeObject,
    options: Pick<ApiRequest, "method" | "query" | "contentType">,
    subresource = "",
  ): Promise<KubeObject> {
    const { apiVersion, kind, metadata } = object;
    const target = { apiVersion, kind, namespace: metadata.namespace, name: metadata.name };
    const request = await this.#request(verb, target, options.method === "POST");
    if (!request) throw this.#error("NotFound", verb, target, `${apiVersion} ${kind} is not served`);
    const path = request.path + subresource;
    return this.#api.request({ ...request, query: { fieldManager: FIELD_MANAGER }, ...options, path, body: object });
  }

  /** A GET request for the target; undefined if the API server does not serve its kind. */
  async #request(verb: string, target: Target, isNew = false): Promise<ApiRequest | undefined> {
    const { apiVersion, kind, namespace, name } = target;
    const resource = await this.#discovery.find(apiVersion, kind);
    if (resource?.namespaced && namespace === undefined && name !== undefined) {
      throw this.#error("Invalid", verb, target, "this kind needs a namespace");
    }
    const path = resource && resourcePath(resource, namespace, isNew ? undefined : name);
    return path === undefined ? undefined : { method: "GET", path, verb, object: label(kind, namespace, name) };
  }

  #error(reason: KubeError["reason"], verb: string, { kind, namespace, name }: Target, detail: string): KubeError {
    return new KubeError({ reason, server: this.#api.server, verb, object: label(kind, namespace, name), detail });
  }
}

function eviction(namespace: string, name: string, uid?: string): Omit<ApiRequest, "path" | "object"> {
  const options = uid && { deleteOptions: { preconditions: { uid } } };
  const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace }, ...options };
  return { method: "POST", verb: "evict", body, retryOn: [502, 503, 504] };
}

/**
 * Status 429 means that a disruption budget is exhausted. Two budgets on one pod give a 500 that, unlike other internal
 * errors, has no reason.
 */
function isOfBudget(error: unknown): boolean {
  if (!(error instanceof KubeError) || error instanceof PausedError) return false;
  return error.status === 429 || (error.status === 500 && !error.statusReason);
}

function podPath(namespace: string, pod: string): string {
  return `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(pod)}`;
}

function label(kind: string, namespace: string | undefined, name?: string): string {
  return [kind, [namespace, name].filter((part) => part !== undefined).join("/")].filter(Boolean).join(" ");
}

/**
 * Issuers pass on their CA in whatever form it was saved. Unparsable content is passed to the engine, which reports the
 * problem.
 */
function caIn(base64: string | undefined): string | undefined {
  if (!base64) return undefined;
  const pem = casOf(base64);
  return typeof pem === "string" ? pem : decode(base64);
}

const casOf = remembered(String, (base64: string) => orFault(() => readCas(Buffer.from(base64, "base64"))));

function decode(base64: string | undefined): string | undefined {
  return base64 === undefined ? undefined : Buffer.from(base64, "base64").toString();
}
