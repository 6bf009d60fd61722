import { Dice } from "./dice";
import { type Host, type Installation, SHARED_DIRECTORY, type Tls } from "./installation";

const ETCD = { name: "etcd", group: "etcd" };
const USERS = [
  ETCD,
  ETCD,
  { name: "root", group: "root" },
  { name: "dbadmin", group: "dbadmin" },
  { name: "keeper", group: "services" },
];

const STYLES = ["flags", "config file", "environment file", "wrapper script", "drop-in", "packaged unit"] as const;

const TUNING = {
  "quota-backend-bytes": 2 ** 32,
  "max-request-bytes": 2 ** 22,
  "max-txn-ops": 512,
  "heartbeat-interval": 150,
  "auto-compaction-retention": "8h",
};

const DIRECTIVES = [
  { name: "WatchdogSec", value: "1h" },
  { name: "RuntimeMaxSec", value: "1d" },
  { name: "RestartPreventExitStatus", value: "1" },
  { name: "OfNewerSystemd", value: "yes" },
];

interface Obstacle {
  needs?: ("TLS" | "three members")[];
  add(installation: Installation, odd: Host, dice: Dice): unknown;
}

/** What pasted blocks may not be able to keep. Even seeds get one of them in turn, so seeds 1 to 40 have them all. */
const OBSTACLES: Obstacle[] = [
  {
    needs: ["TLS"],
    add: ({ tls }) =>
      Object.assign(tls!, {
        cas: "an intermediate CA",
        clientCertificates: "required",
        operatorHas: "the key, and passes the root too",
      }),
  },
  { add: ({ hosts }) => hosts.map((host) => Object.assign(host, { dataDir: SHARED_DIRECTORY })) },
  { needs: ["three members"], add: (_, odd) => Object.assign(odd, { programs: "/opt/other/bin" }) },
  { needs: ["TLS"], add: (made) => Object.assign(made, { loopback: "plaintext" }) },
  {
    add: (made, _, dice) =>
      Object.assign(made, { secret: { name: "BACKUP_KEY", value: `${dice.word("first")}\n${dice.word("second")}` } }),
  },
  {
    needs: ["TLS", "three members"],
    add: ({ tls }) => Object.assign(tls!, { cas: "separate CAs for peers and clients", coversPeers: true }),
  },
  { needs: ["three members"], add: (_, odd) => Object.assign(odd, { tuning: { ...odd.tuning, "max-txn-ops": 1024 } }) },
  { add: (made) => Object.assign(made, { names: "etcd N" }) },
  { add: (made) => Object.assign(made, { logFile: "etcd.log" }) },
  { needs: ["three members"], add: (_, odd) => Object.assign(odd, { user: { name: "ops", group: "ops" } }) },
  { add: (made) => Object.assign(made, { metrics: "0.0.0.0" }) },
  {
    needs: ["TLS", "three members"],
    add({ hosts, tls }, odd) {
      tls!.clientCertificates = "required";
      for (const host of hosts) host.trustsPartner = host === odd;
    },
  },
  {
    add: (made, _, dice) => Object.assign(made, { secret: { name: "ETCD_ROOT_PASSWORD", value: dice.word("root") } }),
  },
  { needs: ["three members"], add: (_, odd) => Object.assign(odd, { dataDir: "/var/lib/etcd-new" }) },
  { add: ({ extras }) => extras.push("ExecStartPre") },
  {
    add: (made, _, dice) => Object.assign(made, { strange: { in: "the unit", ...dice.pick("directive", DIRECTIVES) } }),
  },
  {
    add: (made, _, dice) =>
      Object.assign(made, { strange: { in: "a drop-in", ...dice.pick("directive", DIRECTIVES) } }),
  },
  {
    add: (made) =>
      Object.assign(made, {
        style: "environment file",
        strange: { in: "a drop-in", name: "ExecStartPost", value: "/bin/sh -c 'printenv ETCD_NAME'" },
      }),
  },
  {
    add: (made, _, dice) =>
      Object.assign(made, {
        style: "config file",
        strange: { in: "the config file", name: `discovery-${dice.word("key")}`, value: "1" },
      }),
  },
  {
    add(made) {
      Object.assign(made, { release: "3.5", style: "config file", ignoresRetention: true });
      for (const { tuning } of made.hosts) delete tuning["auto-compaction-retention"];
    },
  },
];

export function generate(seed: number): Installation {
  const dice = new Dice(seed);
  const obstacle = seed % 2 === 0 ? OBSTACLES.at((seed / 2 - 1) % OBSTACLES.length) : undefined;
  const isSingle = !obstacle?.needs?.includes("three members") && dice.chance("single", 0.5);
  const tls = obstacle?.needs?.includes("TLS") || dice.chance("TLS", 0.65) ? tlsOf(dice) : undefined;
  const some = <const T extends string>(probability: number, values: T[]) =>
    values.filter((value) => dice.chance(value, probability));
  const names = ["nodeN", "etcd_N", "Etcd-N", "etcd-IP"] as const;
  const peers = ["the host's address", "the host's address", "a private network"] as const;
  const installation: Installation = {
    seed,
    release: dice.pick("release", ["3.5", "3.6", "3.7"]),
    hosts: Array.from({ length: isSingle ? 1 : 3 }, () => hostOf(dice, tls)),
    names: dice.pick("names", isSingle ? [...names, "default"] : names),
    peers: dice.pick("peers", isSingle ? [...peers, "loopback"] : peers),
    clients: dice.pick("clients", ["the host's address", "the host's address", "all addresses", "two addresses"]),
    usesDns: dice.chance("DNS", 0.25),
    loopback: dice.pick("loopback", ["none", "the same scheme"]),
    metrics: dice.chance("metrics", 0.15) ? "127.0.0.1" : undefined,
    logFile: dice.chance("log", 0.2)
      ? dice.pick("log file", ["/var/log/etcd/etcd.log", "/usr/local/log/etcd.log"])
      : undefined,
    links: some(0.2, tls ? ["data", "binary", "certificates"] : ["data", "binary"]),
    // In turn, so that each style comes with and without an obstacle.
    style: STYLES[(seed >> 1) % STYLES.length]!,
    extras: some(0.3, ["sandbox", "Restart=always"]),
    openFiles: dice.pick("open files", [undefined, "40000", "1024:100000"]),
    secret: dice.chance("has a secret", 0.1) ? { name: "BACKUP_TOKEN", value: dice.word("token") } : undefined,
    tls,
  };
  obstacle?.add(installation, dice.pick("odd host", installation.hosts), dice);
  // A listener on all addresses would take the port of the one on loopback.
  if (installation.loopback === "plaintext" && installation.clients === "all addresses")
    installation.clients = "the host's address";
  if (installation.clients === "all addresses") installation.loopback = "none";
  return installation;
}

function tlsOf(dice: Dice): Tls {
  return {
    cas: dice.pick("CAs", ["one CA", "one CA", "an intermediate CA"]),
    clientCertificates: dice.pick("client certificates", ["required", "required", "verified", "not asked for"]),
    coversPeers: dice.chance("TLS for peers", 0.75),
    operatorHas: dice.pick("key", ["no key", "the key"]),
  };
}

function hostOf(dice: Dice, tls: Tls | undefined): Host {
  const usual = ["/var/lib/etcd", "/var/lib/etcd", "/var/lib/etcd/default.etcd"];
  return {
    user: dice.pick("user", USERS),
    programs: dice.pick("programs", ["/usr/local/bin", "/usr/bin", "/opt/etcd/bin"]),
    dataDir: dice.pick("data directory", [...usual, "/usr/local/etcd/data", "/home/store/etcd"]),
    tuning: Object.fromEntries(Object.entries(TUNING).filter(([flag]) => dice.chance(flag, 0.2))),
    trustsPartner: tls !== undefined && tls.clientCertificates !== "not asked for" && dice.chance("second CA", 0.3),
  };
}
