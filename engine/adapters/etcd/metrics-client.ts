import type { Duplex } from "node:stream";
import { METRICS_PORT } from "../../../config";
import type { PodAddress } from "../../ports";
import { type Transport, TransportError } from "../transport";
import { EtcdError } from "./error";
import { get } from "./http";

const IDLE_MS = 20_000;

/** Reads that begin together share one request, because a second one would need a connection of its own. */
const TOGETHER_MS = 20;

/** Reads the members' metrics ports, which answer without TLS, even before a member knows a leader. */
export class MetricsClient {
  /** The oldest first. A pod can have several, because two pages are often read at once. */
  readonly #idle: { key: string; stream: Duplex; timer: NodeJS.Timeout }[] = [];
  readonly #running = new Map<string, { page: Promise<string>; at: number }>();

  constructor(private readonly transport: Transport) {}

  /** @throws EtcdError with code `UNAVAILABLE` */
  read(pod: PodAddress, path: string, deadlineMs: number): Promise<string> {
    const key = `${keyOf(pod)} ${path}`;
    const running = this.#running.get(key);
    if (running && performance.now() - running.at <= TOGETHER_MS) return running.page;
    const page = this.#read(pod, path, deadlineMs).finally(() => {
      if (this.#running.get(key)?.page === page) this.#running.delete(key);
    });
    this.#running.set(key, { page, at: performance.now() });
    return page;
  }

  async #read(pod: PodAddress, path: string, deadlineMs: number): Promise<string> {
    const key = keyOf(pod);
    const ask = async (stream: Duplex): Promise<string> => {
      try {
        if (!stream.writable) throw new Error("the connection was closed");
        const { body } = await get(stream, pod.host, path, AbortSignal.timeout(deadlineMs), true);
        // Without the pod's uid, a reused connection could answer for a pod that has been replaced.
        if (pod.uid) this.#keep(key, stream);
        else stream.destroy();
        return body;
      } catch (error) {
        stream.destroy();
        throw stream.errored ?? error;
      }
    };
    const anew = async (): Promise<string> =>
      ask((await this.transport.connect(pod, METRICS_PORT, deadlineMs)).on("error", () => {}));
    const kept = this.#take(key);
    return (kept ? ask(kept).catch(anew) : anew()).catch((cause: Error) => {
      const detail = cause instanceof TransportError ? cause.message : `port ${METRICS_PORT} does not answer`;
      throw new EtcdError({ member: pod.pod, call: `GET ${path}`, code: "UNAVAILABLE", detail, deadlineMs }, { cause });
    });
  }

  #take(key: string): Duplex | undefined {
    const kept = this.#idle.find((each) => each.key === key);
    if (!kept) return undefined;
    this.#idle.splice(this.#idle.indexOf(kept), 1);
    clearTimeout(kept.timer);
    return kept.stream.off("end", close);
  }

  #keep(key: string, stream: Duplex): void {
    stream.on("end", close).resume();
    this.#idle.push({ key, stream, timer: setTimeout(() => this.#take(key)?.destroy(), IDLE_MS).unref() });
  }
}

/** An SSH channel stays writable after the member has closed it, so a request on it would hang until its deadline. */
function close(this: Duplex): void {
  this.destroy();
}

function keyOf({ namespace, pod, uid }: PodAddress): string {
  return `${namespace}/${pod}/${uid}`;
}
