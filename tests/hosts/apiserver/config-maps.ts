import type { ControlPlane } from "./control-plane";

const PATH = "/api/v1/namespaces/default/configmaps";

/** How long a client waits for one answer. */
const ATTEMPT_MS = 10_000;

/** How long the client with retries repeats a write. */
const WRITE_MS = 60_000;

const PER_SECOND = 5;

export interface Tally {
  writes: number;
  /** Why writes have failed. */
  failed: string[];
  /** Acknowledged writes that are missing at the end. */
  lost: number;
  longestMs: number;
}

/** A client of a kube-apiserver that creates ConfigMaps at a steady rate. */
export class ConfigMaps {
  readonly #tally: Tally = { writes: 0, failed: [], lost: 0, longestMs: 0 };
  readonly #acknowledged: string[] = [];
  #stopped = false;
  readonly #done: Promise<void>;

  constructor(
    private readonly apiserver: ControlPlane,
    private readonly prefix: string,
    private readonly retries: boolean,
  ) {
    this.#done = this.#run();
  }

  /** Stops writing, and waits for the last answers. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#done;
  }

  /** Looks for every acknowledged write. */
  async tally(): Promise<Tally> {
    const { body } = await this.apiserver.call("GET", PATH, undefined, 60_000);
    const { items } = JSON.parse(body) as { items: { metadata: { name: string } }[] };
    const found = new Set(items.map(({ metadata }) => metadata.name));
    this.#tally.lost = this.#acknowledged.filter((name) => !found.has(name)).length;
    return this.#tally;
  }

  async #run(): Promise<void> {
    const writes: Promise<void>[] = [];
    for (let number = 0; !this.#stopped; number++) {
      writes.push(this.#write(`${this.prefix}-${number}`));
      await new Promise((resolve) => setTimeout(resolve, 1000 / PER_SECOND));
    }
    await Promise.all(writes);
  }

  async #write(name: string): Promise<void> {
    const started = Date.now();
    this.#tally.writes += 1;
    let why = await this.#attempt(name);
    while (why !== undefined && this.retries && Date.now() - started < WRITE_MS) {
      await new Promise((resolve) => setTimeout(resolve, 200));
      why = await this.#attempt(name);
    }
    this.#tally.longestMs = Math.max(this.#tally.longestMs, Date.now() - started);
    if (why === undefined) this.#acknowledged.push(name);
    else this.#tally.failed.push(why);
  }

  /** Returns why the write has failed. A retry may find that the write before it was successful after all. */
  async #attempt(name: string): Promise<string | undefined> {
    const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name } };
    try {
      const { status, body } = await this.apiserver.call("POST", PATH, object, ATTEMPT_MS);
      return status === 201 || (status === 409 && this.retries) ? undefined : `${status} ${body}`;
    } catch (error) {
      return (error as Error).message;
    }
  }
}
