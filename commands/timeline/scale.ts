import type { Span } from "./model";

const SECOND = 1000;
const MINUTE = 60 * SECOND;

const STEPS = [
  ...[10, 20, 50, 100, 200, 500],
  ...[1, 2, 5, 10, 20, 30].map((seconds) => seconds * SECOND),
  ...[1, 2, 5, 10, 20, 30, 60, 120, 240, 480].map((minutes) => minutes * MINUTE),
];

/** Maps times to positions in the picture. */
export class Scale {
  private readonly perMs: number;

  constructor(
    readonly span: Span,
    readonly left: number,
    readonly right: number,
  ) {
    this.perMs = (right - left) / Math.max(span.to - span.from, 1);
  }

  x(at: number): number {
    const x = this.left + (at - this.span.from) * this.perMs;
    return round(Math.min(Math.max(x, this.left), this.right));
  }

  /** The times of the axis labels, at least `gap` apart in the picture. */
  ticks(gap: number): number[] {
    const { from, to } = this.span;
    const step = STEPS.find((each) => each * this.perMs >= gap) ?? to - from + 1;
    const count = Math.floor((to - from) / step) + 1;
    return Array.from({ length: count }, (_, index) => from + index * step);
  }
}

export function round(x: number): number {
  return Math.round(x * 10) / 10;
}
