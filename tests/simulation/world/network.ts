import type { Timeline } from "./timeline";

/** What keeps running members from dialling each other. Members are known by their ordinals. */
export class Network {
  /** For how long DNS answers with the address of a deleted pod. Its peers ask for it just as it stops. */
  dnsCacheMs = 0;
  /** So many starts of new members fail, because their peers cannot resolve them yet. */
  refusedJoins = 0;
  /** What becomes of connections to the Service of a member. etcd refuses a masqueraded one only with TLS. */
  service: (ordinal: number) => "forwarded" | "masqueraded" | "dropped" = () => "forwarded";
  /** Members with one of these flags can dial nobody, as with a DNS server that is gone. */
  readonly blindFlags = new Set(["--snapshot-count=17"]);
  /** Members with one of these cannot be dialled either, as behind a NetworkPolicy. */
  readonly isolatingFlags = new Set(["--snapshot-count=19"]);
  private readonly stale: number[] = [];
  private readonly cuts: number[][] = [];

  constructor(
    private readonly timeline: Timeline,
    private readonly changed: () => void,
  ) {}

  podDeleted(ordinal: number): void {
    if (this.dnsCacheMs > 0) this.during(this.dnsCacheMs, this.stale, ordinal);
  }

  /** No packet passes between these two, in either direction. */
  cut(a: number, b: number, ms: number): void {
    this.during(ms, this.cuts, [a, b]);
  }

  /** `choice` decides the pair and the time. */
  cutAny(members: { ordinal: number }[], choice: number): void {
    const pairs = members.flatMap((a, index) => members.slice(index + 1).map((b) => [a.ordinal, b.ordinal]));
    if (pairs.length > 0) this.cut(...pairs[choice % pairs.length], 2000 * choice);
  }

  carries(from: number, to: number, byService = false): boolean {
    return (
      (byService || !this.stale.includes(to)) && !this.cuts.some((pair) => pair.includes(from) && pair.includes(to))
    );
  }

  /** Whether the flags of two processes let the first dial the second. */
  admits(from: string[] = [], to: string[] = []): boolean {
    return !this.hinders(from) && !to.some((flag) => this.isolatingFlags.has(flag));
  }

  hinders(flags: string[] = []): boolean {
    return flags.some((flag) => this.blindFlags.has(flag) || this.isolatingFlags.has(flag));
  }

  get isCut(): boolean {
    return this.cuts.length > 0;
  }

  get isStale(): boolean {
    return this.stale.length > 0;
  }

  private during<T>(ms: number, list: T[], entry: T): void {
    list.push(entry);
    this.changed();
    this.timeline.after(ms, () => {
      list.splice(list.indexOf(entry), 1);
      this.changed();
    });
  }
}
