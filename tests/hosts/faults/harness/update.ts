import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import type { HostsAccess } from "../../../../config/types";
import type { HostsRequest } from "../../../../engine/hosts";
import type { EarlierHosts } from "../../../../engine/update";

/** What the process of an update reads. */
export interface UpdateJob {
  access: HostsAccess;
  request: HostsRequest;
  earlier?: EarlierHosts;
}

/** What it prints. */
interface Message {
  planned?: string[];
  /** A step that is complete. */
  done?: string;
  /** What the update does now, such as `rolling restart 1: restart etcd-2`. */
  activity?: string;
  /** A restart begins. `turn`: the member's place in the order. */
  restarting?: { member: string; turn: number };
  failed?: string;
}

const MOMENT_DEADLINE_MS = 240_000;

/** A running update of hosts, and ways to wait for a moment in it. */
export class HostUpdate {
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;
  #output = "";
  #over = false;

  constructor(readonly job: UpdateJob) {
    const child = spawn(process.execPath, [join(__dirname, "update-process.js")], {
      stdio: ["pipe", "pipe", "pipe"],
    });
    this.#child = child;
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk: Buffer) => {
        this.#output += chunk;
      });
    }
    this.#ended = new Promise((resolve) => {
      child.on("close", () => {
        this.#over = true;
        resolve();
      });
    });
    child.stdin.end(JSON.stringify(job));
  }

  get succeeded(): boolean {
    return this.#over && this.#child.exitCode === 0;
  }

  get done(): string[] {
    return this.#messages().flatMap(({ done }) => done ?? []);
  }

  /** Waits until the update has recorded such a step. */
  async reaches(step: RegExp): Promise<void> {
    await this.#latest(String(step), ({ done }) => done !== undefined && step.test(done));
  }

  async #latest(what: string, isMeant: (message: Message) => boolean): Promise<Message> {
    for (const end = Date.now() + MOMENT_DEADLINE_MS; ;) {
      const found = this.#messages().findLast(isMeant);
      if (found !== undefined) return found;
      if (this.#over || Date.now() > end) throw new Error(`the update did not reach ${what}:\n${this.#output}`);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }

  /** Waits until a member restarts. `which`: the first, second or third of its pass. */
  async restarts(which: 1 | 2 | 3): Promise<string> {
    const message = await this.#latest(`restart ${which}`, ({ restarting }) => restarting?.turn === which);
    return message.restarting!.member;
  }

  async kill(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#ended;
  }

  async end(): Promise<void> {
    await this.#ended;
  }

  async succeed(): Promise<void> {
    await this.#ended;
    if (!this.succeeded) throw new Error(`the update failed:\n${this.#output}`);
  }

  /** Waits for the end, and returns the error. */
  async fail(): Promise<string> {
    await this.#ended;
    if (this.succeeded) throw new Error(`the update was expected to fail, but succeeded:\n${this.#output}`);
    return this.#messages().find(({ failed }) => failed !== undefined)?.failed ?? this.#output;
  }

  /** A line that is not complete yet, or that no message printed, is left out. */
  #messages(): Message[] {
    const lines = this.#output.split("\n").slice(0, -1);
    return lines.filter((line) => line.startsWith("{")).map((line) => JSON.parse(line) as Message);
  }
}
