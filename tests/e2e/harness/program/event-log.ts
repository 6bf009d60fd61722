import { execFileSync } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** What Pulumi's engine does, or would do, to one resource. */
export interface ResourceStep {
  op: string;
  urn: string;
  type: string;
  diffs?: string[] | null;
  detailedDiff?: Record<string, unknown> | null;
  new?: { inputs?: Record<string, unknown> } | null;
}

interface EngineEvent {
  resourcePreEvent?: { metadata: ResourceStep };
  summaryEvent?: object;
}

/** Receives Pulumi's `--event-log`. It is a pipe, because `pulumi up` would empty a file between its preview and its update. */
export class EventLog {
  readonly #folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-events-"));
  readonly path = join(this.#folder, "events");
  readonly #buffer = Buffer.alloc(65_536);
  readonly #chunks: Buffer[] = [];
  readonly #pipe: number;
  readonly #timer: NodeJS.Timeout;

  constructor() {
    execFileSync("mkfifo", [this.path]);
    this.#pipe = openSync(this.path, constants.O_RDWR | constants.O_NONBLOCK);
    this.#timer = setInterval(() => this.#drain(), 20).unref();
  }

  /** Returns the steps of each preview or update that has come to its end. */
  close(): ResourceStep[][] {
    clearInterval(this.#timer);
    this.#drain();
    closeSync(this.#pipe);
    rmSync(this.#folder, { recursive: true, force: true });
    const runs: ResourceStep[][] = [[]];
    for (const line of Buffer.concat(this.#chunks).toString().split("\n").slice(0, -1)) {
      const { resourcePreEvent, summaryEvent } = JSON.parse(line) as EngineEvent;
      if (resourcePreEvent) runs.at(-1)!.push(resourcePreEvent.metadata);
      if (summaryEvent) runs.push([]);
    }
    return runs.slice(0, -1);
  }

  #drain(): void {
    try {
      for (;;) this.#chunks.push(Buffer.from(this.#buffer.subarray(0, readSync(this.#pipe, this.#buffer))));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
    }
  }
}
