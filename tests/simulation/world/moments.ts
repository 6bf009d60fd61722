/**
 * When a fault of a kept schedule comes, named by what the engine has done by then. A moment that is found by counting
 * calls moves with every read that the engine has more or less.
 *
 * A fault comes with the first call that meets all conditions; each one is looked for from the previous fault on.
 */
export interface Moment {
  /** An event, or several in this order, that have happened: see `Course`. Part of its text is enough. */
  after?: string | string[];
  /** For how long, in milliseconds of the simulated time. */
  ms?: number;
  /** The call itself, if it changes something, such as `evict db-2`. */
  at?: string;
}

/** A moment that is later than this after an event is named by the time as well. */
const SOON_MS = 100;

/** What the engine does, in order: updates that begin, steps as the journal words them, calls that change something. */
export class Course {
  private readonly events: { text: string; at: number }[] = [];
  /** How many events there were at the previous fault. */
  private seen = 0;

  constructor(private readonly now: () => number) {}

  note(text: string): void {
    this.events.push({ text, at: this.now() });
  }

  /** Whether the moment has come. `deed`: the call that is about to change something. */
  has({ after = [], ms = 0, at }: Moment, deed: string | undefined): boolean {
    let next = this.seen;
    for (const part of [after].flat()) {
      const found = this.events.findIndex(({ text }, index) => index >= next && text.includes(part));
      if (found < 0) return false;
      next = found + 1;
    }
    if (at !== undefined && !deed?.includes(at)) return false;
    return ms === 0 || this.now() - (this.events[next - 1]?.at ?? 0) >= ms;
  }

  /** Names the present moment, so that `has` finds it again. */
  name(deed: string | undefined): Moment {
    const since = this.events.slice(this.seen);
    const last = since.at(-1);
    const text = deed ?? last?.text;
    const same = since.filter((event) => event.text === text).map((event) => event.text);
    const ms = last ? this.now() - last.at : 0;
    return {
      ...(same.length > 0 && { after: same.length === 1 ? same[0]! : same }),
      ...(deed === undefined ? ms > SOON_MS && { ms } : { at: deed }),
    };
  }

  /** The next moment is looked for from here on. */
  mark(): void {
    this.seen = this.events.length;
  }
}

/** A call that changes something, such as `evict db-2` or `apply ConfigMap db-trust-bundle`. */
export function deedOf(method: string, args: unknown[]): string {
  const [object, name, , last] = args as [{ kind?: string; metadata?: { name: string } }, string, string, string];
  if (method === "defragment") return `defragment ${(object as { pod?: string }).pod}`;
  if (method === "delete") return `delete ${name} ${last}`;
  return object.metadata ? `${method} ${object.kind} ${object.metadata.name}` : `${method} ${name}`;
}
