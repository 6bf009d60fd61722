import type { KubeObject } from "../../manifests";
import { type ApplyOptions, PLAIN_READS, type Ports, type SharedReads } from "../ports";
import { early } from "./wait";

/** As long as the verdict of a health check stays valid. */
const SHARED_MS = 2000;

type PortName = keyof typeof PLAIN_READS;

const SHARED: Partial<Record<PortName, readonly PropertyKey[]>> = {
  kube: ["get", "list", "pods", "workload", "configMapData", "secretMaterial", "issuer"],
  etcd: ["versions"],
  members: ["pods", "workload"],
  certificates: ["leaf", "leafOnAll", "bundle"],
  hosts: ["survey", "lostFolders"],
  ledger: ["read"],
  lock: ["read"],
  revocations: ["read", "lists"],
};

/**
 * Lets the decisions between two changes of an update share their reads, so that these can be sent together instead of
 * one after another. Every change and every pause discards the answers, and no failure is shared.
 */
export function sharingReads<P extends Ports>(ports: P): P {
  const reads = new Answers(ports.clock);
  const sleep = (ms: number): Promise<void> => ports.clock.sleep(ms).finally(() => reads.forget());
  const clock = intercepted(ports.clock, (name, call) => (name === "sleep" ? sleep : call));
  const sharing = (port: PortName, own: object): object =>
    intercepted(own, (name, call) => (...args: unknown[]) => {
      const ask = (): Promise<unknown> => call(...args) as Promise<unknown>;
      if (SHARED[port]?.includes(name)) return reads.recall([port, name, ...args], ask);
      const inert = inertObject(args);
      if (inert) return ask().finally(() => reads.forgetObject(inert));
      const isRead = (PLAIN_READS[port] as readonly PropertyKey[]).includes(name) || isDryRun(args);
      // A watch is a pause, too.
      return isRead && name !== "nextPodChange" ? ask() : reads.unshared(() => ask().finally(() => reads.forget()));
    });
  const shared = Object.entries(ports).flatMap(([name, own]) =>
    name in PLAIN_READS ? [[name, sharing(name as PortName, own)]] : [],
  );
  return { ...ports, ...Object.fromEntries(shared), clock, reads };
}

/** Runs `work` with reads of its own. Use it for every proof that a member may stop or that something may be deleted. */
export function unshared<T>({ reads }: Pick<Ports, "reads">, work: () => Promise<T>): Promise<T> {
  return reads ? reads.unshared(work) : work();
}

/** Sends reads that later decisions will make, if they can share the answers. Those decisions report any failure. */
export function readEarly({ reads }: Pick<Ports, "reads">, send: () => (Promise<unknown> | undefined)[]): void {
  if (reads?.isActive) void early(Promise.all(send()));
}

class Answers implements SharedReads {
  private readonly answers = new Map<string, Promise<unknown>>();
  /** When the oldest answer was requested. */
  private since = 0;
  private suspensions = 0;

  constructor(private readonly clock: Ports["clock"]) {}

  get isActive(): boolean {
    return this.suspensions === 0;
  }

  async recall(question: unknown[], ask: () => Promise<unknown>): Promise<unknown> {
    const now = this.clock.monotonic();
    // After an unshared read, an earlier answer could contradict what the update has already seen.
    if (!this.isActive || now - this.since > SHARED_MS) this.forget();
    if (!this.isActive || question.some((part) => typeof part === "function")) return ask();
    if (this.answers.size === 0) this.since = now;
    const key = JSON.stringify(question);
    const answer = this.answers.get(key) ?? ask();
    this.answers.set(key, answer);
    try {
      const value = await answer;
      // Callers sort and extend lists.
      return Array.isArray(value) ? [...value] : value;
    } catch (error) {
      if (this.answers.get(key) === answer) this.answers.delete(key);
      throw error;
    }
  }

  async unshared<T>(work: () => Promise<T>): Promise<T> {
    this.suspensions++;
    try {
      return await work();
    } finally {
      this.suspensions--;
    }
  }

  forget(): void {
    this.answers.clear();
  }

  forgetObject(name: string): void {
    for (const key of this.answers.keys()) if (key.includes(`"${name}"`)) this.answers.delete(key);
  }
}

function isDryRun([, options]: unknown[]): boolean {
  return (options as { dryRun?: boolean } | undefined)?.dryRun === true;
}

/** The name of the object, if the call applies one with `isInert`. */
function inertObject([object, options]: unknown[]): string | undefined {
  return (options as ApplyOptions | undefined)?.isInert && (object as KubeObject).metadata.name;
}

type Method = (...args: never[]) => unknown;

/** The methods run on the original object, because they use its private fields. */
export function intercepted<T extends object>(
  port: T,
  wrap: (name: PropertyKey, call: (...args: unknown[]) => unknown) => Method,
): T {
  return new Proxy(port, {
    get(original, name) {
      const own = Reflect.get(original, name);
      return typeof own === "function" ? wrap(name, own.bind(original)) : own;
    },
  });
}
