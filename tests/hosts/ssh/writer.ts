import { request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import type { Leaf, TestAuthority } from "../../integration/adapters/etcd/tls-material";

/** Scheme and credentials of a client. */
export interface ClientWay {
  scheme: "http" | "https";
  /** Default: 2379. */
  port?: number;
  ca?: string;
  cert?: string;
  key?: string;
}

export interface Tally {
  acknowledged: number;
  /** Writes that did not succeed within their time limit. */
  failed: string[];
  /** Acknowledged writes that are missing at the end. */
  lost: string[];
  /** Addresses whose lease has expired, or went without a renewal for its whole time. */
  lostLeases: string[];
  longestMs: number;
}

/** A client with a certificate of this CA. */
export function overTls({ ca }: TestAuthority, { certificate, key }: Leaf): ClientWay {
  return { scheme: "https", ca, cert: certificate, key };
}

export function expectUndisturbed(tally: Tally): void {
  expectWritesKept(tally);
  expect(tally.lostLeases).toEqual([]);
}

/** For a fault that may take the leader, and with it leases. */
export function expectWritesKept({ acknowledged, failed, lost }: Tally): void {
  expect(failed).toEqual([]);
  expect(lost).toEqual([]);
  expect(acknowledged).toBeGreaterThan(20);
}

const ATTEMPT_MS = 1500;
const WRITE_MS = 20_000;
const LEASE_SECONDS = 5;

/**
 * Writes new keys at a steady rate, like a client with retries: each attempt has a deadline and uses the next member
 * and the next of the client's ways. If the members keep their quorum during a restart, it also holds a lease on each.
 */
export class Writer {
  readonly #written: string[] = [];
  readonly #tally: Tally = { acknowledged: 0, failed: [], lost: [], lostLeases: [], longestMs: 0 };
  #stopped = false;
  #done: Promise<unknown> | undefined;

  constructor(
    private readonly addresses: string[],
    public ways: ClientWay[],
    private readonly prefix: string,
  ) {}

  start(perSecond = 10): this {
    const leases = this.addresses.length > 2 ? this.addresses.map((_, home) => this.#hold(home)) : [];
    this.#done = Promise.all([this.#run(1000 / perSecond), ...leases]);
    return this;
  }

  async #run(intervalMs: number): Promise<void> {
    const writes: Promise<void>[] = [];
    for (let number = 0; !this.#stopped; number++) {
      writes.push(this.#write(`${this.prefix}${String(number).padStart(6, "0")}`, number));
      await new Promise((resolve) => setTimeout(resolve, intervalMs));
    }
    await Promise.all(writes);
  }

  async #write(key: string, number: number): Promise<void> {
    const started = Date.now();
    let why = "";
    for (let attempt = 0; Date.now() - started < WRITE_MS; attempt++) {
      const address = this.addresses[(number + attempt) % this.addresses.length]!;
      const way = this.ways[attempt % this.ways.length]!;
      try {
        await call(address, way, "put", { key: encode(key), value: encode(key) });
        this.#written.push(key);
        this.#tally.acknowledged += 1;
        this.#tally.longestMs = Math.max(this.#tally.longestMs, Date.now() - started);
        return;
      } catch (error) {
        why = (error as Error).message;
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    }
    this.#tally.failed.push(`${key}: ${why}`);
  }

  /** Every renewal goes to the same member first, and to the next ones only if that fails. */
  async #hold(home: number): Promise<void> {
    let ID: string | undefined;
    let renewedAt = Date.now();
    for (let attempt = 0; !this.#stopped || attempt > 0;) {
      const address = this.addresses[(home + Math.floor(attempt / this.ways.length)) % this.addresses.length]!;
      const lease = await renew(address, this.ways[attempt % this.ways.length]!, ID).catch(() => undefined);
      if (lease ? !lease.TTL : Date.now() - renewedAt > LEASE_SECONDS * 1000) {
        this.#tally.lostLeases.push(this.addresses[home]!);
        return;
      }
      if (lease) [ID, renewedAt] = [lease.ID, Date.now()];
      attempt = lease ? 0 : attempt + 1;
      await new Promise((resolve) => setTimeout(resolve, lease ? 1000 : 50));
    }
  }

  /** Stops writing and checks that every acknowledged write is there. */
  async stop(): Promise<Tally> {
    this.#stopped = true;
    await this.#done;
    const range = { key: encode(this.prefix), range_end: encode(`${this.prefix}~`), keys_only: true };
    const { kvs = [] } = await this.#ask(range);
    const found = new Set(kvs.map(({ key }) => Buffer.from(key, "base64").toString()));
    this.#tally.lost.push(...this.#written.filter((key) => !found.has(key)));
    return this.#tally;
  }

  async #ask(range: object): Promise<{ kvs?: { key: string }[] }> {
    let last: unknown;
    for (const way of this.ways) {
      try {
        return (await call(this.addresses[0]!, way, "range", range)) as { kvs?: { key: string }[] };
      } catch (error) {
        last = error;
      }
    }
    throw last;
  }
}

/** An expired lease has no TTL. */
type Lease = { ID: string; TTL?: string };

/** Grants a lease if there is none yet. */
async function renew(address: string, way: ClientWay, ID: string | undefined): Promise<Lease | undefined> {
  if (!ID) return (await post(address, way, "lease/grant", { TTL: LEASE_SECONDS })) as Lease;
  return ((await post(address, way, "lease/keepalive", { ID })) as { result?: Lease }).result;
}

/** Calls etcd's JSON gateway. */
export function call(address: string, way: ClientWay, name: "put" | "range", body: object): Promise<unknown> {
  return post(address, way, `kv/${name}`, body);
}

function post(address: string, way: ClientWay, path: string, body: object): Promise<unknown> {
  const { scheme, port = 2379, ...credentials } = way;
  const send = scheme === "https" ? httpsRequest : httpRequest;
  return new Promise((resolve, reject) => {
    const options = { method: "POST", timeout: ATTEMPT_MS, agent: false, ...(scheme === "https" && credentials) };
    const outgoing = send(`${scheme}://${address}:${port}/v3/${path}`, options, (answer) => {
      let text = "";
      answer.on("data", (chunk: Buffer) => {
        text += chunk;
      });
      answer.on("error", reject);
      // A stream, such as that of renewals, has a line for each message.
      answer.on("end", () =>
        answer.statusCode === 200 ? resolve(JSON.parse(text.split("\n")[0] || "{}")) : reject(new Error(text)),
      );
    });
    outgoing.on("timeout", () => outgoing.destroy(new Error("no answer in time")));
    outgoing.on("error", reject);
    outgoing.end(JSON.stringify(body));
  });
}

function encode(text: string): string {
  return Buffer.from(text).toString("base64");
}
