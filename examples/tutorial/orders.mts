/**
 * Takes a lock once, and writes numbered keys for as long as it has it. It uses etcd's JSON gateway, so it needs no
 * package and runs in Node's own image.
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { TLSSocket } from "node:tls";

const LEASE_SECONDS = 10;
/** A request can get lost while the leadership moves, so an attempt must end long before the lease does. */
const ATTEMPT_MS = 1000;

interface Answer {
  ID?: string;
  header?: { revision: string };
  succeeded?: boolean;
  result?: { TTL?: string };
  error?: unknown;
  /** Not from etcd: describes the connection. */
  over: string;
}

const read = (name: string): string => readFileSync(`/etc/etcd/${name}`, "utf8");

/** Reads the files and connects anew each time, so another URL, certificate or CA needs no restart. */
async function attempt(path: string, body: object): Promise<Answer> {
  const url = `${read("url")}/v3/${path}`;
  const options = { method: "POST", agent: false, signal: AbortSignal.timeout(ATTEMPT_MS) };
  const request = url.startsWith("https:")
    ? https.request(url, { ...options, ca: read("ca.crt"), cert: read("tls.crt"), key: read("tls.key") })
    : http.request(url, options);
  const [response] = (await once(request.end(JSON.stringify(body)), "response")) as [IncomingMessage];
  request.on("error", (error) => response.destroy(error));
  const { socket } = response;
  const over = socket instanceof TLSSocket ? `https (${socket.getPeerCertificate().issuer.CN})` : "http";
  const answer = (await json(response)) as Answer;
  if (response.statusCode !== 200 || answer.error) throw new Error(JSON.stringify(answer));
  return { ...answer, over };
}

/** Only for requests that do no harm if etcd carries them out twice. */
async function call(path: string, body: object): Promise<Answer> {
  for (;;) {
    try {
      return await attempt(path, body);
    } catch (error) {
      console.log(`retrying ${path}: ${(error as Error).message}`);
      await sleep(100);
    }
  }
}

async function renew(lease: string): Promise<never> {
  for (;;) {
    const { result } = await call("lease/keepalive", { ID: lease });
    if (!result?.TTL) throw new Error("lost the lock: its lease has expired");
    await sleep(1000);
  }
}

/** etcd checks the lock in the transaction that writes, so a previous holder cannot write. */
async function write(lease: string): Promise<never> {
  for (let number = 1; ; number++) {
    const key = `orders/${String(number).padStart(6, "0")}`;
    const { succeeded, over } = await call("kv/txn", {
      compare: [{ key: btoa("lock"), target: "LEASE", lease }],
      success: [{ requestPut: { key: btoa(key), value: btoa("paid") } }],
    });
    if (!succeeded) throw new Error("lost the lock");
    console.log(`wrote ${key} over ${over}`);
    await sleep(500);
  }
}

/** Waits until the key is free. Returns the lease with which etcd deletes it again. */
async function takeLock(): Promise<string> {
  for (;;) {
    const { ID: lease } = await call("lease/grant", { TTL: LEASE_SECONDS });
    const { succeeded, header } = await call("kv/txn", {
      compare: [{ key: btoa("lock"), target: "CREATE", createRevision: 0 }],
      success: [{ requestPut: { key: btoa("lock"), value: btoa("orders"), lease } }],
    });
    if (succeeded) {
      console.log(`took the lock at revision ${header!.revision}`);
      return lease!;
    }
    await sleep(1000);
  }
}

process.once("SIGTERM", () => process.exit());

const lease = await takeLock();
await Promise.all([renew(lease), write(lease)]);
