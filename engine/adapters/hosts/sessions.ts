import type { Readable } from "node:stream";

/** An SSH server rejects more sessions than its MaxSessions setting allows: 10 by default, fewer if hardened. */
const AT_ONCE = 4;

/** A command that has started on a host, and waits for its input. */
export interface Session {
  readonly isOpen: boolean;
  /** Returns the output. */
  finish(input: string | Readable, timeoutMs: number): Promise<string>;
}

/** `isSpare`: nobody waits for it, so it is not retried. */
type Start = (command: string, isSpare: boolean) => Promise<Session>;

export const SHELL = "/bin/sh -s";

/**
 * The sessions of one SSH connection. Starting a command takes two round trips, and its input a third. So the sessions
 * that are not in use hold shells that wait for a script.
 */
export class Sessions {
  readonly #spares: Promise<Session | undefined>[] = [];
  readonly #waiting: (() => void)[] = [];
  #running = 0;
  /** Cleared if the server refuses a spare, because the others could then keep a command from starting. */
  #keepsSpares = true;

  constructor(private readonly start: Start) {}

  async run(command: string, input: string | Readable, timeoutMs: number): Promise<string> {
    if (this.#running < AT_ONCE) this.#running++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      const session = this.#take(command);
      this.#fill();
      return await (await session).finish(input, timeoutMs);
    } finally {
      // Hand the session directly to the next command.
      const next = this.#waiting.shift();
      if (next) next();
      else this.#running--;
      this.#fill();
    }
  }

  async #take(command: string): Promise<Session> {
    const spare = this.#spares.length > 0 ? await this.#spares.shift() : undefined;
    if (command === SHELL && spare?.isOpen) return spare;
    await dismiss(spare);
    return this.start(command, false);
  }

  #fill(): void {
    while (this.#keepsSpares && this.#running + this.#spares.length < AT_ONCE)
      this.#spares.push(this.start(SHELL, true).catch(() => this.#giveUpSpares()));
  }

  #giveUpSpares(): undefined {
    this.#keepsSpares = false;
    for (const spare of this.#spares.splice(0)) void spare.then(dismiss);
  }
}

const DISMISS_MS = 10_000;

async function dismiss(spare: Session | undefined): Promise<void> {
  if (spare?.isOpen) await spare.finish("", DISMISS_MS).catch(() => {});
}
