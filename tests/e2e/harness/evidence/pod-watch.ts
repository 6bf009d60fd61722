import { setTimeout as sleep } from "node:timers/promises";
import { Watch } from "@kubernetes/client-node";
import type { Kube, LiveObject } from "../cluster/kube";

import type { PodEvent, PodState, SecretEvent } from "./timeline";

type Snapshot = Awaited<ReturnType<Kube["snapshot"]>>;
type Handle = (phase: string, object: LiveObject) => void;

/** The objects of a kind as they were last seen. */
class Known {
  version: string;
  readonly #objects: Map<string, LiveObject>;
  readonly #handle: Handle;

  constructor({ version, items }: Snapshot, handle: Handle) {
    this.version = version;
    this.#objects = new Map(items.map((object) => [object.metadata.uid ?? "", object]));
    this.#handle = handle;
  }

  see(phase: string, object: LiveObject): void {
    const { uid = "", resourceVersion } = object.metadata;
    this.version = resourceVersion ?? this.version;
    if (phase === "BOOKMARK") return;
    if (phase === "DELETED") this.#objects.delete(uid);
    else this.#objects.set(uid, object);
    this.#handle(phase, object);
  }

  renew({ version, items }: Snapshot): void {
    const present = new Set(items.map(({ metadata }) => metadata.uid));
    for (const object of this.#objects.values()) if (!present.has(object.metadata.uid)) this.see("DELETED", object);
    for (const object of items) {
      const before = this.#objects.get(object.metadata.uid ?? "")?.metadata.resourceVersion;
      if (object.metadata.resourceVersion !== before) this.see("MODIFIED", object);
    }
    this.version = version;
  }
}

/** Records changes of pods, and deleted Secrets, in a namespace until it is stopped. */
export class NamespaceWatch {
  readonly pods: PodEvent[] = [];
  readonly deletedSecrets: SecretEvent[] = [];
  /** Why events may be missing; tests must then not rely on the others. */
  gap: string | undefined;
  readonly #kube: Kube;
  readonly #namespace: string;
  readonly #open = new Set<AbortController>();
  #stopped = false;

  constructor(kube: Kube, namespace: string) {
    this.#kube = kube;
    this.#namespace = namespace;
  }

  async start(): Promise<void> {
    const pods = await this.#kube.snapshot("v1", "Pod", this.#namespace);
    for (const pod of pods.items) this.#record(pod, false, true);
    await this.#follow("Pod", pods, (phase, object) => this.#record(object, phase === "DELETED", false));
    const secrets = await this.#kube.snapshot("v1", "Secret", this.#namespace);
    await this.#follow("Secret", secrets, (phase, object) => {
      if (phase === "DELETED") {
        this.deletedSecrets.push({ at: Date.now(), version: versionOf(object), name: object.metadata.name });
      }
    });
  }

  stop(): void {
    this.#stopped = true;
    for (const controller of this.#open) controller.abort();
  }

  #record(object: LiveObject, gone: boolean, initial: boolean): void {
    const pod = memberPod(object);
    if (pod) this.pods.push({ at: Date.now(), version: versionOf(object), initial, gone, pod });
  }

  /**
   * Watches end after a while, or with the API server. Then a new watch continues from the last event, or from a new list if
   * the API server has forgotten that event. What had happened until then shows in the list.
   */
  async #follow(kind: "Pod" | "Secret", first: Snapshot, handle: Handle): Promise<void> {
    const plural = `${kind.toLowerCase()}s`;
    const known = new Known(first, handle);
    let hasExpired = false;
    const watch = new Watch(this.#kube.config);
    const path = `/api/v1/namespaces/${this.#namespace}/${plural}`;
    const begin = async (): Promise<void> => {
      if (hasExpired) known.renew(await this.#kube.snapshot("v1", kind, this.#namespace));
      hasExpired = false;
      // The watch may end before `watch.watch` returns its controller.
      let ended = false;
      let controller: AbortController | undefined;
      controller = await watch.watch(
        path,
        { resourceVersion: known.version, allowWatchBookmarks: true },
        (phase: string, object: LiveObject) => {
          if (this.#stopped) return;
          if (phase === "ERROR") {
            hasExpired = object.code === 410;
            if (!hasExpired) this.gap = `the watch on ${plural} failed: ${JSON.stringify(object)}`;
            return;
          }
          known.see(phase, object);
        },
        () => {
          ended = true;
          if (controller) this.#open.delete(controller);
          if (!this.#stopped) void this.#again(plural, begin);
        },
      );
      if (!ended) this.#open.add(controller);
      if (this.#stopped) controller.abort();
    };
    await begin();
  }

  /** Retries, because the API server may be down for a while. */
  async #again(plural: string, begin: () => Promise<void>): Promise<void> {
    let last = "";
    for (const end = Date.now() + 120_000; Date.now() < end && !this.#stopped;) {
      await sleep(200);
      try {
        return await begin();
      } catch (error) {
        last = (error as Error).message;
      }
    }
    if (!this.#stopped) this.gap = `the watch on ${plural} could not be resumed: ${last}`;
  }
}

interface PodBody {
  spec?: {
    volumes?: {
      secret?: { secretName?: string };
      projected?: { sources?: { secret?: { name?: string } }[] };
    }[];
  };
  status?: {
    conditions?: { type: string; status: string }[];
    containerStatuses?: { restartCount: number }[];
  };
}

/** Undefined if the pod is not a member's. */
export function memberPod(object: LiveObject): PodState | undefined {
  const { metadata } = object;
  if (metadata.labels?.["app.kubernetes.io/component"] !== "member") return undefined;
  const { spec, status } = object as PodBody;
  const secrets = (spec?.volumes ?? []).flatMap((volume) => [
    volume.secret?.secretName,
    ...(volume.projected?.sources ?? []).map((source) => source.secret?.name),
  ]);
  return {
    name: metadata.name,
    uid: metadata.uid ?? "",
    ready: status?.conditions?.some(({ type, status: is }) => type === "Ready" && is === "True") ?? false,
    terminating: metadata.deletionTimestamp !== undefined,
    revision: metadata.labels?.["controller-revision-hash"] ?? "",
    containerRestarts: (status?.containerStatuses ?? []).reduce((sum, { restartCount }) => sum + restartCount, 0),
    secrets: secrets.filter((name) => name !== undefined),
  };
}

function versionOf(object: LiveObject): number {
  return Number(object.metadata.resourceVersion);
}
