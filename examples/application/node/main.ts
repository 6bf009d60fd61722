/** Writes to etcd all the time. Node runs this file as it is. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { SecureContextOptions } from "node:tls";
import { ConstantBackoff, noop } from "cockatiel";
import { Etcd3 } from "etcd3";
import { failover } from "#failover";

/** Deadline of one attempt. While leadership moves, a write can get lost, and the client would wait for it. */
const ATTEMPT_MS = 1000;

/**
 * A client that uses the files ca.crt, tls.crt and tls.key of a folder, if the endpoints begin with https. etcd3 knows
 * only the files of its start, so it is replaced when one of them has changed.
 */
class FollowingClient {
  readonly #hosts: string[];
  readonly #folder: string;
  #client: Etcd3 | undefined;
  #files = "";
  #readAt = 0;

  constructor(hosts: string[], folder: string) {
    this.#hosts = hosts;
    this.#folder = folder;
  }

  /** The client for the next call. Throws if a file is missing, or if only the certificate or the key is new. */
  get current(): Etcd3 {
    if (this.#client && Date.now() < this.#readAt + 1000) return this.#client;
    const tls = this.#hosts[0]?.startsWith("https:") ? this.#readFiles() : undefined;
    const files = Object.values(tls ?? {}).join();
    if (!this.#client || files !== this.#files) {
      const old = this.#client;
      this.#client = connect(this.#hosts, tls);
      this.#files = files;
      // By then, its last calls have ended.
      setTimeout(() => old?.close(), 2 * ATTEMPT_MS);
    }
    this.#readAt = Date.now();
    return this.#client;
  }

  #readFiles(): SecureContextOptions {
    const read = (name: string) => readFileSync(join(this.#folder, name));
    return { ca: read("ca.crt"), cert: read("tls.crt"), key: read("tls.key") };
  }
}

function connect(hosts: string[], tls: SecureContextOptions | undefined): Etcd3 {
  return new Etcd3({
    hosts,
    // By default, etcd3 avoids a host for five seconds after a restart.
    faultHandling: { global: noop, host: () => noop, watchBackoff: new ConstantBackoff(250).next() },
    grpcOptions: failover(tls),
  });
}

/** Repeats a write until a member acknowledges it. This is safe, because each attempt writes the same. */
async function put(client: FollowingClient, key: string, value: string): Promise<void> {
  for (;;) {
    try {
      const options = { deadline: Date.now() + ATTEMPT_MS };
      await client.current.put(key).value(value).options(options);
      return;
    } catch (error) {
      console.error(`${key} is written again: ${(error as Error).message}`);
      await sleep(50);
    }
  }
}

process.once("SIGTERM", () => process.exit());

const { ETCD_ENDPOINTS = "http://127.0.0.1:2379", ETCD_CREDENTIALS = "." } = process.env;
const client = new FollowingClient(ETCD_ENDPOINTS.split(","), ETCD_CREDENTIALS);
for (;;) {
  await put(client, `orders/${new Date().toISOString()}`, "node");
  await sleep(100);
}
