import { renameSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describeOnCluster, eventually, steps } from "../harness";
import { inPodNetwork } from "../harness/cluster/client-pod";
import { fetchCredentials } from "../harness/load/credentials";
import { etcdctl } from "../harness/load/etcdctl";
import { inTurn } from "../harness/load/turn";
import { BackgroundCommand, tail } from "../harness/program/command";
import { buildDrivers, LANGUAGES, type Language, withoutLibraries } from "./drivers";
import { guideArguments } from "./guide";
import { GuideStack } from "./guide-stack";

const STEP_MS = 900_000;
const LEADER = "/orders/election/leader";
const ARGUMENTS = {
  ...guideArguments("Libraries"),
  settings: { autoCompaction: { retention: "30s" } },
  extraArgs: { "watch-progress-notify-interval": "2s" },
};

let stack: GuideStack;
const drivers = new Map<Language, BackgroundCommand>();

const ctl = (...args: string[]) => etcdctl(stack.cluster, "https", ...args);
const get = async (prefix: string) => JSON.parse(await ctl("get", "--prefix", "--write-out=json", prefix));

describeOnCluster("the code of examples/clients, with mTLS and users", describeLibraries, withoutLibraries);

function describeLibraries(): void {
  const step = steps();

  afterAll(async () => {
    for (const driver of drivers.values()) driver.kill();
    await stack?.remove();
  });

  step(
    "every library connects and watches",
    async () => {
      stack = await GuideStack.create("libraries", ["root"]);
      await stack.up(ARGUMENTS);
      await ctl("put", LEADER, "leader");
      await startDrivers();
      await ctl("put", "/orders/quiet", "before");
      for (const language of LANGUAGES) await awaitLine(language, "/orders/quiet 1");
    },
    STEP_MS,
  );

  step(
    "the history is compacted, and the members restart",
    async () => {
      await awaitCompaction();
      await inTurn(() => stack.upWithRestart({ ...ARGUMENTS, rollout: { restart: "first" } }));
      // A lease that nobody renews any more lasts for its TTL and an election timeout.
      await sleep(12_000);
      await ctl("put", "/orders/quiet", "after");
    },
    STEP_MS,
  );

  test.each(LANGUAGES)("%s keeps its lease, gets each event once, and still writes", expectUnharmed, STEP_MS);

  step("the standby in Go takes over when the leader goes", async () => {
    expect(drivers.get("Go")!.output).not.toMatch(/^elected$/m);
    await ctl("del", LEADER);
    await awaitLine("Go", "elected");
  });
}

async function startDrivers(): Promise<void> {
  const { cluster } = stack;
  const { folder, environment } = cluster;
  const commands = await buildDrivers(join(folder, "drivers"));
  const files = await fetchCredentials({ ...cluster, clientSecrets: ["etcd-client-orders-cert"] }, folder);
  renameSync(files.certificate, join(folder, "tls.crt"));
  renameSync(files.key, join(folder, "tls.key"));
  const inPod = await inPodNetwork(cluster);
  const url = String(await stack.endpoints());
  for (const language of LANGUAGES) {
    const command = [...inPod, ...commands[language], url, folder];
    drivers.set(language, new BackgroundCommand(command, environment.variables, join(folder, `${language}.log`)));
    await awaitLine(language, "/orders/busy \\d+");
  }
}

/** Afterwards, no watch can resume at the last event of the quiet key. */
async function awaitCompaction(): Promise<void> {
  const next = `--rev=${(await get(LEADER)).header.revision + 1}`;
  await eventually("a compaction", 180_000, async () =>
    (await ctl("get", next, LEADER).catch(String)).includes("has been compacted"),
  );
}

async function expectUnharmed(language: Language): Promise<void> {
  const driver = drivers.get(language)!;
  expect(driver.output.match(/^lost .*|^.*circuit breaker.*/gm) ?? []).toEqual([]);
  // A driver writes this key only once.
  expect((await get(`/orders/held/${language.toLowerCase()}`)).kvs).toMatchObject([{ lease: expect.any(Number) }]);
  await awaitLine(language, "wrote", driver.output.length);
  await awaitLine(language, "/orders/quiet 2");
  await awaitLine(language, `/orders/busy ${(await get("/orders/busy")).kvs[0].version}`);
  const versions = (key: string) => driver.output.match(new RegExp(`(?<=^${key} )\\d+(?=\n)`, "gm"))!.map(Number);
  expect(versions("/orders/quiet")).toEqual([1, 2]);
  const busy = versions("/orders/busy");
  expect(busy).toEqual(busy.map((_, index) => busy[0]! + index));
}

async function awaitLine(language: Language, pattern: string, from = 0): Promise<void> {
  await eventually(`${language} to print "${pattern}"`, 60_000, () => {
    const output = drivers.get(language)!.output.slice(from);
    if (!new RegExp(`^${pattern}$`, "m").test(output)) throw new Error(tail(output));
    return true;
  });
}
