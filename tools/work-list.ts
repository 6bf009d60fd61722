import { aboutDuration, elapsed, report } from "./progress.ts";

interface Piece {
  name: string;
  action: string;
  /** Estimate in seconds of one core. */
  seconds: number;
}

/** Takes the share of a piece that is done, from 0 to 1. */
export type Progress = (share: number) => void;

/** Average load of the cores during a build: linking uses only one. */
const BUSY = 0.85;

/** Carries out pieces of work one after the other, and prints their number and the estimated time left. */
export class WorkList {
  readonly #pieces: Piece[];
  readonly #started = Date.now();
  #done = 0;
  #share = 0;
  /** Seconds that one estimated second takes, until enough is done to measure it. */
  readonly #guess: number;

  constructor(pieces: Piece[], cores: number) {
    this.#pieces = pieces;
    this.#guess = 1 / Math.max(1, cores * BUSY);
  }

  /** Carries out the next piece, and returns its duration in seconds. */
  async next(make: (progress: Progress) => Promise<void>): Promise<number> {
    const piece = this.#pieces[this.#done] as Piece;
    const number = `[${this.#done + 1}/${this.#pieces.length}]`;
    const started = Date.now();
    report(`${number} ${piece.action} (${this.left()} left) ...`);
    const beat = setInterval(
      () => report(`${number} ${piece.name}: ${elapsed(started)} so far, ${this.left()} left`),
      60_000,
    );
    try {
      await make((share) => {
        this.#share = share;
      });
    } finally {
      clearInterval(beat);
    }
    this.#done += 1;
    this.#share = 0;
    report(`${number} ${piece.name}: ${elapsed(started)}`);
    return (Date.now() - started) / 1000;
  }

  /** The time that the rest takes at this machine's speed so far. */
  left(): string {
    const sum = (pieces: Piece[]): number => pieces.reduce((all, { seconds }) => all + seconds, 0);
    const done = sum(this.#pieces.slice(0, this.#done)) + this.#share * (this.#pieces[this.#done]?.seconds ?? 0);
    const pace = done >= 30 ? (Date.now() - this.#started) / 1000 / done : this.#guess;
    return aboutDuration(Math.max(5, (sum(this.#pieces) - done) * pace));
  }
}
