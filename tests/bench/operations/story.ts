import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { V3_6, V3_7 } from "../../e2e/harness/operations/versions";
import { runCommand } from "../../e2e/harness/program/command";
import { OPERATIONS as NAMES, operationRows, type Times } from "../report/operations";
import type { Row } from "../report/results";
import { DISTANCES_MS, LARGE_BYTES } from "../settings";
import { type Client, withoutWrites } from "./beats";

/** What an update asks for. */
export interface Wish {
  members: number;
  version: string;
  /** That of the application's certificate. */
  generation: number;
  rollout?: { replace?: string; recover?: string };
  snapshot?: string;
}

/** One cluster, and the tool that updates it from some distance. */
export interface Way {
  /** Returns the milliseconds that the whole command takes. */
  update(wish: Wish): Promise<number>;
  adopt(wish: Wish): Promise<number>;
  /** The application, which may write below `/orders/`. */
  client(): Promise<Client>;
  snapshot(): Promise<string>;
  /** Returns when all members serve again. */
  restartAll(): Promise<void>;
  loseData(members: string[]): Promise<void>;
  close(): Promise<void>;
}

export type Open = (roundTripMs: number) => Promise<Way>;

/** Longer than the DNS cache, and than the 5 s for which etcd wants its members connected before it changes them. */
const REST_MS = 6000;

const FIRST: Wish = { members: 3, version: V3_6, generation: 1 };

/** Each run has a new cluster for each distance. */
export async function timeOperations(name: string, open: Open, runs: number, record: (row: Row) => void) {
  const found = DISTANCES_MS.map((): Times[] => []);
  for (let run = 0; run < runs; run++) {
    for (const [index, roundTripMs] of DISTANCES_MS.entries())
      found[index]!.push(await using(open, roundTripMs, everyOperation));
    for (const row of operationRows(name, { near: found[0]!, far: found[1]! })) record(row);
  }
}

export async function timeLargeOperations(name: string, open: Open, record: (row: Row) => void) {
  for (const row of operationRows(name, { large: [await using(open, 0, withLargeData)] })) record(row);
}

async function using(open: Open, roundTripMs: number, story: (run: Run) => Promise<void>): Promise<Times> {
  const run = new Run(await open(roundTripMs));
  await story(run).finally(() => run.way.close());
  return run.times;
}

class Run {
  readonly times: Times = {};

  constructor(readonly way: Way) {}

  async time(name: string, changes: Partial<Wish>): Promise<void> {
    this.note(name, await this.way.update({ ...FIRST, ...changes }));
  }

  note(name: string, ms: number): void {
    this.times[name] = Math.round(ms);
    process.stderr.write(`  ${name}: ${(ms / 1000).toFixed(1)} s\n`);
  }
}

async function everyOperation(run: Run): Promise<void> {
  await run.time(NAMES.create, {});
  await sleep(REST_MS);
  await run.time(NAMES.idle, {});
  await moveData(run);
  const revoked = { generation: 2 };
  await run.time(NAMES.revoke, revoked);
  await sleep(REST_MS);
  const upgraded = { ...revoked, version: V3_7 };
  await run.time(NAMES.upgrade, upgraded);
  run.note(NAMES.adopt, await run.way.adopt({ ...FIRST, ...upgraded }));
}

async function withLargeData(run: Run): Promise<void> {
  await run.way.update(FIRST);
  const { prefix, env, url, files } = await run.way.client();
  const fill = [process.execPath, join(__dirname, "../../e2e/large/fill.js"), url, String(LARGE_BYTES), "/orders/"];
  const command = [...prefix, ...fill, files.ca, files.certificate, files.key];
  const { code, stderr } = await runCommand(command, { env, timeoutMs: 600_000 });
  if (code !== 0) throw new Error(`the data could not be written: ${stderr}`);
  await moveData(run);
}

async function moveData(run: Run): Promise<void> {
  const { way } = run;
  const changes: [string, Partial<Wish>][] = [
    [NAMES.grow, { members: 5 }],
    [NAMES.shrink, {}],
    [NAMES.replace, { rollout: { replace: "etcd-1" } }],
  ];
  for (const [name, change] of changes) await run.time(name, change).then(() => sleep(REST_MS));
  const [snapshot, client] = [await way.snapshot(), await way.client()];
  run.note(NAMES.restorePause, await withoutWrites(client, () => run.time(NAMES.restore, { snapshot })));
  await sleep(REST_MS);
  run.note(NAMES.floor, await withoutWrites(client, () => way.restartAll()));
  await way.loseData(["etcd-0", "etcd-2"]);
  const recover = () => run.time(NAMES.recover, { rollout: { recover: "etcd-1" } });
  run.note(NAMES.recoveryPause, await withoutWrites(client, recover));
  await sleep(REST_MS);
}
