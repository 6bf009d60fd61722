import { createHash } from "node:crypto";

/** Each choice depends only on the seed and its own label, so a new choice leaves the others of every seed as they are. */
export class Dice {
  constructor(private readonly seed: number) {}

  chance(label: string, probability: number): boolean {
    return this.fraction(label) < probability;
  }

  /** A value that is listed twice is twice as likely. */
  pick<const T>(label: string, values: readonly T[]): T {
    return values[Math.floor(this.fraction(label) * values.length)]!;
  }

  /** Text that no output has by accident. */
  word(label: string): string {
    return this.hash(label).toString("hex").slice(0, 20);
  }

  private fraction(label: string): number {
    return this.hash(label).readUInt32BE() / 2 ** 32;
  }

  private hash(label: string): Buffer {
    return createHash("sha256").update(`${this.seed} ${label}`).digest();
  }
}
