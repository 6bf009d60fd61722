import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually, findEtcd, testMembers } from "../../integration/adapters/etcd/etcd-process";
import { Authority } from "../../simulation/world/pki";
import { describeOnCluster } from "../harness";
import { repository, workFolder } from "../harness/cluster/environment";
import { BackgroundCommand } from "../harness/program/command";
import { buildGo, buildGoAndNodeDrivers } from "./drivers";
import { RelayedCluster } from "./relayed-cluster";
import { run } from "./run";

const CUT_OFF = { isSilent: false, withinMs: 15_000, leaseSeconds: 20 };
/** The keepalive takes 15 s to notice it, and each of the two connections that the Service sends there takes some more. */
const NODE_DOWN = { isSilent: true, withinMs: 30_000, leaseSeconds: 45 };
const EXAMPLE = join(repository, "examples/application");

const file = (...path: string[]): string => join(workFolder, "cut-off", ...path);
const withoutEtcd = (): string | undefined => (findEtcd() ? undefined : "ETCD_BINARY names no etcd");

let drivers: Record<string, string[]>;
let cluster: RelayedCluster;
const clients = new Map<string, BackgroundCommand>();

describeOnCluster(
  "the clients of the guide and of the example leave a member that is cut off",
  describeCuts,
  withoutEtcd,
);

function describeCuts(): void {
  beforeAll(async () => {
    writeCertificates();
    drivers = await buildGoAndNodeDrivers(file("drivers"));
    await buildGo(join(EXAMPLE, "go"), file("example"));
  }, 600_000);

  afterEach(async () => {
    for (const client of clients.values()) client.kill();
    await cluster?.stop();
  });

  test.each([
    { who: "a follower", leader: 1, hasHttpPort: false, ...CUT_OFF },
    { who: "the leader, with a port for HTTP", leader: 0, hasHttpPort: true, ...CUT_OFF },
    { who: "the leader, whose node is down", leader: 0, hasHttpPort: false, ...NODE_DOWN },
  ])(
    "$who",
    async ({ leader, hasHttpPort, isSilent, withinMs, leaseSeconds }) => {
      await startCluster(hasHttpPort);
      await moveLeader(leader);
      await startClients(leaseSeconds);
      await expectAllWork(90_000);

      cluster.isSilent = isSilent;
      cluster.isCut = true;
      const cutAt = Date.now();
      // Lets the answers arrive that were on their way.
      await sleep(1000);
      await expectAllWork(withinMs);
      console.log(`all clients work after ${Date.now() - cutAt} ms`);
      expect(Date.now() - cutAt).toBeLessThan(withinMs);

      await sleep(leaseSeconds * 1000);
      expect((await ctl(1, "get", "--prefix", "--keys-only", "/orders/held/")).match(/go|node/g)).toEqual([
        "go",
        "node",
      ]);
      for (const { output } of clients.values()) {
        const versions = output.match(/(?<=^\/orders\/busy )\d+(?=\n)/gm)?.map(Number) ?? [];
        expect(versions).toEqual(versions.map((_, index) => versions[0]! + index));
        expect(output).not.toMatch(/^lost /m);
      }
    },
    300_000,
  );
}

function writeCertificates(): void {
  const ca = Authority.root("cut-off");
  for (const name of ["server", "root", "orders"]) {
    const { certificate, key } = ca.issue(name, { names: { dnsNames: ["localhost"], ipAddresses: ["127.0.0.1"] } });
    mkdirSync(file(name), { recursive: true });
    writeFileSync(file(name, "ca.crt"), ca.certificate);
    writeFileSync(file(name, "tls.crt"), certificate);
    writeFileSync(file(name, "tls.key"), key);
  }
}

function ctl(members: number | number[], ...args: string[]): Promise<string> {
  const urls = [members].flat().map((index) => `https://127.0.0.1:${cluster.members[index]!.clientPort}`);
  const tls = ["--cacert", file("root/ca.crt"), "--cert", file("root/tls.crt"), "--key", file("root/tls.key")];
  return run("etcdctl", `--endpoints=${urls}`, ...tls, ...args);
}

async function startCluster(hasHttpPort: boolean): Promise<void> {
  const flags = [
    ...["--cert-file", file("server/tls.crt"), "--key-file", file("server/tls.key")],
    ...["--trusted-ca-file", file("server/ca.crt"), "--client-cert-auth"],
    ...["--heartbeat-interval=100", "--election-timeout=1000"],
  ];
  cluster = new RelayedCluster(await testMembers(3), flags, { client: "https", peer: "http" });
  await cluster.startRelayed(hasHttpPort);
  await eventually(() => ctl([0, 1, 2], "endpoint", "health"), 60_000);
  for (const name of ["root", "orders"]) {
    await ctl(1, "user", "add", name, "--no-password");
    await ctl(1, "role", "add", name);
    await ctl(1, "user", "grant-role", name, name);
  }
  for (const prefix of ["/orders/", "orders/"])
    await ctl(1, "role", "grant-permission", "orders", "--prefix", "readwrite", prefix);
  await ctl(1, "auth", "enable");
}

async function moveLeader(to: number): Promise<void> {
  const [, id] = (await ctl(to, "endpoint", "status")).split(", ");
  await ctl([0, 1, 2], "move-leader", id!);
}

async function startClients(leaseSeconds: number): Promise<void> {
  const start = async (name: string, command: string[], variables: NodeJS.ProcessEnv = {}): Promise<void> => {
    const url = await cluster.service();
    const env = { ...variables, ETCD_ENDPOINTS: url, ETCD_CREDENTIALS: file("orders") };
    clients.set(name, new BackgroundCommand([...command, url, file("orders")], env, file(`${name} ${Date.now()}.log`)));
  };
  for (const [language, command] of Object.entries(drivers)) {
    await start(`${language} writer`, command, { LEASE_SECONDS: String(leaseSeconds) });
    await start(`${language} watcher`, command, { ONLY_WATCH: "1" });
  }
  await start("go example", [file("example")]);
  await start("node example", [process.execPath, join(EXAMPLE, "node/main.ts")]);
}

/** Waits for a new write of each client that writes, and a new event of each that watches. */
async function expectAllWork(withinMs: number): Promise<void> {
  const since = `orders/${new Date().toISOString()}`;
  const marks = [...clients].map(([name, client]) => ({ name, client, from: client.output.length }));
  await eventually(async () => {
    await sleep(400);
    const examples = await ctl(1, "get", "--consistency=s", "--print-value-only", since, "orders0");
    const stalled = marks.filter(({ name, client, from }) => {
      const [language, role] = name.split(" ");
      if (role === "example") return !examples.includes(language!);
      const news = client.output.slice(from);
      return !/^\/orders\/busy /m.test(news) || (role === "writer" && !/^wrote$/m.test(news));
    });
    expect(stalled.map(({ name }) => name)).toEqual([]);
  }, withinMs);
}
