import { setTimeout as sleep } from "node:timers/promises";
import type { Scheme, WriterConfig } from "./config";
import { GatewayLink } from "./gateway-link";
import { Ledger } from "./ledger";
import { accepts, Link, stamp } from "./link";
import { retrying } from "./retry";

const clock = { now: () => Date.now(), sleep: (ms: number) => sleep(ms) };

/** Writes unique keys at a steady rate until it is stopped, and switches the scheme as clients do during the bridge. */
export class Writer {
  readonly #ledger: Ledger;
  readonly #stamp: string;
  #link: Link | GatewayLink;
  /** Client for the other scheme, if retries may use it. */
  #other: Link | GatewayLink | undefined;
  #stopped = false;

  constructor(private readonly config: WriterConfig) {
    this.#ledger = new Ledger(config.log, config.summary);
    this.#stamp = stamp(config.credentials);
    this.#link = this.#open(config.start);
  }

  stop(): void {
    this.#stopped = true;
  }

  async run(): Promise<void> {
    const following = this.#followChanges();
    await this.#writeSteadily();
    await following;
    await Promise.all([this.#link.close(), this.#other?.close()]);
    await this.#ledger.close();
  }

  #followChanges(): Promise<void> | undefined {
    const { start, destination } = this.config;
    if (start !== destination) return this.#switchWhenAccepted();
    return start === "https" ? this.#reloadWhenChanged() : undefined;
  }

  /** Starts writes at a fixed rate without waiting for earlier ones, so that a stall affects all writes in its time. */
  async #writeSteadily(): Promise<void> {
    const interval = 1000 / this.config.ratePerSecond;
    const started = Date.now();
    const writes = new Set<Promise<void>>();
    for (let number = 0; !this.#stopped; number++) {
      await sleep(Math.max(0, started + number * interval - Date.now()));
      const write = this.#write(`${this.config.prefix}${String(number).padStart(8, "0")}`);
      writes.add(write);
      void write.then(() => writes.delete(write));
    }
    await Promise.all(writes);
  }

  async #write(key: string): Promise<void> {
    const at = Date.now();
    const started = performance.now();
    let scheme = this.#link.scheme;
    const { ok, attempts, error } = await retrying(this.config.retry, clock, (number, deadlineMs) => {
      const link = this.#linkFor(number);
      scheme = link.scheme;
      return link.put(key, key, deadlineMs).catch((failure: Error) => {
        this.#ledger.attemptFailed(failure.message);
        throw failure;
      });
    });
    const ms = Math.round((performance.now() - started) * 10) / 10;
    this.#ledger.record({ key, at, ms, scheme, ok, attempts, ...(error !== undefined && { error }) });
  }

  #open(scheme: Scheme): Link | GatewayLink {
    return this.config.overHttp ? new GatewayLink(this.config, scheme) : new Link(this.config, scheme);
  }

  #linkFor(attempt: number): Link | GatewayLink {
    if (!this.config.retry.eitherScheme || attempt % 2 === 0) return this.#link;
    const scheme = otherScheme(this.#link.scheme);
    if (this.#other?.scheme !== scheme) {
      const old = this.#other;
      // Throws if the credentials do not exist yet, which counts as a failed attempt.
      this.#other = this.#open(scheme);
      void old?.close();
    }
    return this.#other;
  }

  async #switchWhenAccepted(): Promise<void> {
    const { destination } = this.config;
    while (!this.#stopped) {
      if (await this.#allAccept(destination)) {
        await this.#replaceLink(this.#open(destination), () => this.#ledger.switched(destination));
        return;
      }
      await sleep(200);
    }
  }

  /** Reconnects whenever the credential files have changed, as clients with mounted Secrets do. */
  async #reloadWhenChanged(): Promise<void> {
    let known = this.#stamp;
    while (!this.#stopped) {
      await sleep(100);
      const latest = stamp(this.config.credentials);
      if (latest === known) continue;
      try {
        await this.#replaceLink(this.#open("https"), () => this.#ledger.reloaded());
        known = latest;
      } catch {
        // Only one file of certificate and key has been replaced so far.
      }
    }
  }

  async #replaceLink(next: Link | GatewayLink, done: () => void): Promise<void> {
    const old = this.#link;
    this.#link = next;
    done();
    await old.close();
  }

  async #allAccept(scheme: Scheme): Promise<boolean> {
    for (const member of this.config.members) {
      if (!(await accepts(this.config, member, scheme))) return false;
    }
    return true;
  }
}

function otherScheme(scheme: Scheme): Scheme {
  return scheme === "http" ? "https" : "http";
}
