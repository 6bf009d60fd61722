/** The adapter answers these from what it has learned at its first call. */
const KNOWN = ["release", "serves", "missingPermissions"];

/** A wait also looks for progress every ten seconds, so its polls repeat within this many. */
const CYCLE = 50;

/**
 * Lists the round trips of an update in order, each with the calls that leave together. A poll takes the time of what it
 * waits for, so its first round trip is left out, and so is a repetition. Checks have no cache here, so they count more
 * than they cost.
 */
export class RoundTrips {
  /** The round trips between two pauses. */
  private readonly runs = [[]];
  private calls = [];
  private leaving = null;
  private holdsLease = false;

  get all() {
    const distinct = this.runs.filter((_, index) => !this.isRepetition(index));
    return distinct.flatMap((run, index) => run.slice(index === 0 ? 0 : 1));
  }

  /** Which questions fall into one poll is a matter of timing, so a poll that only combines earlier ones adds nothing. */
  private isRepetition(index) {
    const run = this.runs[index];
    const recent = this.runs.slice(Math.max(0, index - CYCLE), index);
    if (recent.some((earlier) => String(earlier) === String(run))) return true;
    const polls = recent.slice(recent.findLastIndex((earlier) => earlier[0] !== run[0]) + 1).flat();
    return polls.length > 0 && run.every((trip) => polls.includes(trip));
  }

  pause() {
    if (this.runs.at(-1).length > 0) this.runs.push([]);
  }

  /** Resolves when the call leaves. */
  send(call) {
    this.calls.push(call);
    this.leaving ??= new Promise(setImmediate).then(() => {
      this.runs.at(-1).push([...new Set(this.calls)].sort().join(", "));
      [this.leaving, this.calls] = [null, []];
    });
    return this.leaving;
  }

  clock(clock) {
    const sleep = (ms) => {
      this.pause();
      return clock.sleep(ms);
    };
    return { ...clock, sleep };
  }

  /** The ports of an update on Kubernetes, with their calls counted. */
  through({ kube, etcd, clock, ...others }) {
    return { ...others, kube: this.distant(kube), etcd: this.distant(etcd), clock: this.clock(clock) };
  }

  private distant(port) {
    const call = async (name, args) => {
      if (name === "nextPodChange") this.pause();
      else if (!this.isRenewal(name, args) && !KNOWN.includes(name)) {
        const object = args[0]?.metadata ? [args[0].kind, args[0].metadata.name] : [];
        await this.send([name, ...object, ...args.slice(1).filter((each) => typeof each === "string")].join(" "));
      }
      return port[name](...args);
    };
    return Object.fromEntries(Object.keys(port).map((name) => [name, (...args) => call(name, args)]));
  }

  /** The Lease is renewed on a timer, so the part in which that falls is a matter of chance. */
  private isRenewal(name, [object, kind]) {
    const isRenewal =
      name === "get" ? this.holdsLease && kind === "Lease" : name === "replace" && object.kind === "Lease";
    if (object?.kind === "Lease" && object.spec) this.holdsLease = Boolean(object.spec.holderIdentity);
    return isRenewal;
  }
}
