/** What a comparison of the members' data costs: `npx jest -c tests/bench/hashes.config.js`. Needs 15 GB of free memory. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Etcd3 } from "etcd3";
import { HashedMembers } from "../integration/adapters/etcd/hashed-members";

const RUNS = 5;
const TTL_SECONDS = 5;

const FLAGS = [
  `--quota-backend-bytes=${8 * 1024 ** 3}`,
  // Filling the database must not cause elections. etcd grants no lease that is shorter than one and a half of these.
  "--election-timeout=3000",
  // Each member would otherwise keep all that was written in memory, as its raft log.
  "--snapshot-count=100",
  "--snapshot-catchup-entries=300",
];

async function fill(client: Etcd3, keys: number, bytes: number): Promise<void> {
  const value = randomBytes(bytes);
  const batch = Math.min(128, Math.floor(1024 ** 2 / bytes));
  for (let first = 0; first < keys; first += batch) {
    const puts = Array.from({ length: batch }, (_, index) => ({ key: Buffer.from(`large/${first + index}`), value }));
    await client.kv.txn({ success: puts.map((put) => ({ request_put: put })) });
  }
}

/** The CPU time of the average member so far. Unlike a duration, it hardly depends on what else the machine does. */
async function cpuMs({ processes: { members } }: HashedMembers): Promise<number> {
  let seconds = 0;
  for (const { metricsPort } of members) {
    const page = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
    seconds += Number(/^process_cpu_seconds_total (.+)$/m.exec(page)![1]);
  }
  return (1000 * seconds) / members.length;
}

/** How long `work` takes, and the longest write and lease renewal meanwhile of one client for each member. */
async function measure(members: HashedMembers, work: () => Promise<unknown>) {
  const found = { ms: 0, cpuMs: -(await cpuMs(members)), writeMs: 0, renewalMs: 0, failedWrites: 0, lostLeases: 0 };
  let isRunning = true;
  const repeat = async (
    key: "writeMs" | "renewalMs",
    pauseMs: number,
    goesOn: () => boolean,
    call: () => Promise<unknown>,
  ) => {
    while (goesOn()) {
      const start = performance.now();
      await call();
      found[key] = Math.max(found[key], performance.now() - start);
      await sleep(pauseMs);
    }
  };
  const clients = members.clients.map(async (client) => {
    const { ID } = await client.leaseClient.leaseGrant({ TTL: TTL_SECONDS });
    const stream = await client.leaseClient.leaseKeepAlive();
    const renew = async () => {
      const answer = once(stream, "data");
      stream.write({ ID });
      return Number((await answer)[0].TTL) > 0;
    };
    // A write that a transfer of the leadership drops ends long after the work, and the lease must last until then.
    let isWriting = true;
    const writing = repeat(
      "writeMs",
      10,
      () => isRunning,
      () =>
        client
          .put("probe")
          .value("1")
          .exec()
          .catch(() => found.failedWrites++),
    ).finally(() => {
      isWriting = false;
    });
    await Promise.all([writing, repeat("renewalMs", (1000 * TTL_SECONDS) / 3, () => isWriting, renew)]);
    if (!(await renew())) found.lostLeases++;
    stream.on("error", () => {}).cancel();
  });
  await sleep(200);
  const start = performance.now();
  try {
    await work();
    found.ms = performance.now() - start;
  } finally {
    isRunning = false;
    await Promise.all(clients);
  }
  return { ...found, cpuMs: found.cpuMs + (await cpuMs(members)) };
}

type Run = Awaited<ReturnType<typeof measure>>;

/** The median and the largest of each time, and the sum of each count. */
function summary(runs: Run[]) {
  const entries = (Object.keys(runs[0]!) as (keyof Run)[]).map((key) => {
    const values = runs.map((run) => Math.round(run[key])).sort((a, b) => a - b);
    return [
      key,
      !/ms$/i.test(key) ? values.reduce((a, b) => a + b) : `${values[values.length >> 1]}, at most ${values.at(-1)}`,
    ];
  });
  return Object.fromEntries(entries);
}

test.each([
  ["4 GB in values of 64 KiB", 61_036, 65_536],
  ["100,000 values of 1 KiB", 100_000, 1024],
])(
  "%s",
  async (data, keys, bytes) => {
    const members = await HashedMembers.start("etcd", FLAGS);
    try {
      await fill(members.clients[0]!, keys, bytes);
      await members.untilServing();
      const { cluster, pods } = members;
      const all = [pods.map(({ name }) => name)];
      await members.compact((await cluster.status(pods[0]!)).revision);
      const runs: Record<string, Run[]> = { "after a compaction": [], comparison: [], nothing: [] };
      for (let run = 0; run < RUNS; run++) {
        const cached = async () => expect(await members.compareRoutinely()).toEqual(all);
        runs["after a compaction"].push(await measure(members, cached));
        runs.comparison.push(await measure(members, async () => expect(await members.compare()).toEqual(all)));
        runs.nothing.push(await measure(members, () => sleep(runs.comparison.at(-1)!.ms)));
      }
      const { size, term } = await cluster.status(pods[0]!);
      const rows = Object.entries(runs).map(([what, each]) => `  ${what}: ${JSON.stringify(summary(each))}\n`);
      process.stderr.write(`${data}: ${size} bytes, raft term ${term}, load ${loadavg()[0]}\n${rows.join("")}`);
    } finally {
      await members.stop();
    }
  },
  3_600_000,
);
