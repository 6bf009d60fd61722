/** Prints to stderr: stdout is for output that other programs read. */
export function report(line: string): void {
  // The stream waits for a full pipe, where a write to the descriptor would fail with EAGAIN.
  process.stderr.write(`${line}\n`);
}

/** Runs one step, and prints how long it took. */
export async function step<T>(title: string, work: () => Promise<T> | T): Promise<T> {
  const started = Date.now();
  report(`${title} ...`);
  const result = await work();
  report(`${title}: ${elapsed(started)}`);
  return result;
}

export function elapsed(since: number): string {
  const seconds = (Date.now() - since) / 1000;
  return seconds < 60 ? `${seconds.toFixed(1)} s` : duration(seconds);
}

/** Such as `40 s` or `3 min 20 s`. */
export function duration(seconds: number): string {
  const whole = Math.round(seconds);
  return whole < 60 ? `${whole} s` : `${Math.floor(whole / 60)} min ${whole % 60} s`;
}

/** Such as `about 40 s` or `about 4 min`. */
export function aboutDuration(seconds: number): string {
  return seconds < 90 ? `about ${Math.ceil(seconds / 10) * 10} s` : `about ${Math.ceil(seconds / 60)} min`;
}
