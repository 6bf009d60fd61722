/** Tracks whether something has been true in every reading for `ms`. All times are monotonic. */
export class SustainedCondition {
  /** Whether the last reading was true, and was requested late enough. */
  isOver = false;
  private isFirst = true;

  /** `since`: when it became true, if earlier readings show that. */
  constructor(
    readonly ms: number,
    private since?: number | undefined,
  ) {}

  get hasBegun(): boolean {
    return this.since !== undefined;
  }

  get endsAt(): number | undefined {
    return this.since === undefined ? undefined : this.since + this.ms;
  }

  /** Like the constructor's `since`, for a caller that knows it only during the first reading. */
  beganAt(since: number | undefined): void {
    if (this.isFirst) this.since = since;
  }

  /** A reading that fails also restarts the hold time. */
  async read(askedAt: number, isTrue: () => Promise<boolean>): Promise<void> {
    let holds = false;
    try {
      holds = await isTrue();
    } finally {
      this.isFirst = false;
      this.since = holds ? (this.since ?? askedAt) : undefined;
      this.isOver = askedAt >= (this.endsAt ?? Number.POSITIVE_INFINITY);
    }
  }
}
