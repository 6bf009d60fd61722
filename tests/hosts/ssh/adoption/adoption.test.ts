import { parseHosts } from "../../../../config";
import { adoptionOf, readRunning } from "../../../../engine/adapters/hosts/adoption";
import { withConfigFile } from "../../../../engine/adapters/hosts/adoption/config-file";
import { readAccess } from "../../../../engine/adapters/hosts/adoption/user";
import { handMadeUnit } from "../hand-made";

const machine = (name: string, address: string) => ({ name, address, inside: () => "" });
const hosts = [machine("controller-0", "10.240.0.10"), machine("controller-1", "10.240.0.11")];
const [host] = hosts as [(typeof hosts)[0]];
const tls = { authority: {} as never, leaf: {} as never };

interface Setup {
  arguments?: string[];
  environment?: string[];
  unit?: string;
  dropIns?: string;
  dropInPath?: string;
  version?: string;
  program?: string;
  user?: string;
}

/** What the script prints on a host with the usual service file. */
function printed(
  text: string,
  { environment = [], unit = text, dropIns = "", program = "/usr/local/bin/etcd", ...more }: Setup = {},
) {
  const command = /^ExecStart=((.*\\\n)*.*)/m.exec(text)![1]!.replaceAll("\\\n", " ").split(/\s+/);
  const sections = {
    pid: "321",
    command: [...command, ...(more.arguments ?? [])].join("\n"),
    environment: ["PATH=/usr/bin", "LANG=C.UTF-8", ...environment].join("\n"),
    program,
    path: "/etc/systemd/system/etcd.service",
    unit,
    version: `etcd Version: ${more.version ?? "3.7.5"}\nGit SHA: 0`,
    user: more.user ?? "etcd",
    folder: "/",
    cpus: "4",
    ...(dropIns && { [`drop-in ${more.dropInPath ?? "/etc/systemd/system/etcd.service.d/override.conf"}`]: dropIns }),
  };
  return Object.entries(sections)
    .map(([name, body]) => `pulumi-etcd-section ${name}\n${body}\n`)
    .join("");
}

function adoption(raw: Record<string, unknown>, setup?: Setup, text = handMadeUnit([host], host, tls)) {
  const { spec } = parseHosts({ hosts: [{ name: host.name, address: host.address }], tls: {}, ...raw }, ["server"]);
  return adoptionOf(spec, [{ etcd: readRunning(printed(text, setup)), isOwn: false }]);
}

const problemsIn = (...given: Parameters<typeof adoption>) =>
  adoption(...given).problems.map(({ path, rule, fix }) => `${path}: ${rule}. ${fix}`);

test("the flags of the command line and of the environment are read, and the command line wins", () => {
  const text = handMadeUnit([host], host, tls);
  const environment = ["ETCD_NAME=other", "ETCD_SNAPSHOT_COUNT=5000", "GOGC=50", "EMPTY="];
  const found = readRunning(printed(text, { environment, arguments: ["--quota-backend-bytes", "-1", "-debug"] }));
  expect(found).toMatchObject({ pid: "321", unitPath: "/etc/systemd/system/etcd.service" });
  expect(found!.flags).toMatchObject({
    name: "controller-0",
    "cert-file": "/etc/etcd/kubernetes.pem",
    "client-cert-auth": "true",
    "peer-client-cert-auth": "true",
    "initial-advertise-peer-urls": "https://10.240.0.10:2380",
    "snapshot-count": "5000",
    "quota-backend-bytes": "-1",
    debug: "true",
  });
  expect(found!.variables).toEqual({ PATH: "/usr/bin", LANG: "C.UTF-8", GOGC: "50", EMPTY: "" });
});

test("a member of this program, and a service that is no etcd, are not found", () => {
  const text = handMadeUnit([host], host);
  expect(readRunning(printed(text, { environment: ["PULUMI_ETCD_TEMPLATE_HASH=abc"] }))).toBeUndefined();
  expect(readRunning(printed(text, { program: "/usr/bin/podman" }))).toBeUndefined();
});

test("the usual unit file can be adopted; the notes say what stays and which flags change", () => {
  const { notes, problems, warnings } = adoption({});
  expect(warnings).toEqual([]);
  expect({ notes, problems }).toMatchInlineSnapshot(`
{
  "notes": [
    "adopts controller-0: the data, the cluster's ID, and the members' IDs and names stay. The previous unit file is kept as /etc/systemd/system/etcd.service.replaced; the files that it names stay, too",
    "--cert-file: /etc/etcd/kubernetes.pem => /etc/etcd/tls/server/tls.crt",
    "--initial-cluster: controller-0=https://10.240.0.10:2380 => (none)",
    "--initial-cluster-state: new => (none)",
    "--initial-cluster-token: etcd-cluster-0 => hosts/etcd",
    "--key-file: /etc/etcd/kubernetes-key.pem => /etc/etcd/tls/server/tls.key",
    "--listen-client-urls: https://10.240.0.10:2379 => https://10.240.0.10:2379,https://127.0.0.1:2379",
    "--listen-metrics-urls: (none) => http://127.0.0.1:2381",
    "--peer-cert-file: /etc/etcd/kubernetes.pem => /etc/etcd/tls/server/tls.crt",
    "--peer-key-file: /etc/etcd/kubernetes-key.pem => /etc/etcd/tls/server/tls.key",
    "--peer-trusted-ca-file: /etc/etcd/ca.pem => /etc/etcd/tls/ca/ca.crt",
    "--trusted-ca-file: /etc/etcd/ca.pem => /etc/etcd/tls/ca/ca.crt",
  ],
  "problems": [],
}
`);
});

test("members with the same change share a line", () => {
  const { spec } = parseHosts({ hosts: hosts.map(({ name, address }) => ({ name, address })) });
  const found = hosts.map((each) => ({ etcd: readRunning(printed(handMadeUnit(hosts, each))), isOwn: false }));
  const { problems, notes } = adoptionOf(spec, found);
  expect(problems).toEqual([]);
  expect(notes).toContain("controller-0, controller-1: --initial-cluster-state: new => (none)");
});

test.each<[string, Record<string, unknown>, Setup, string]>([
  [
    "another name",
    { hosts: [{ name: "etcd-0", address: host.address }] },
    {},
    "etcd:hosts[etcd-0].name: the member that runs on this host is called controller-0, and a member keeps its name. Set the name to controller-0",
  ],
  [
    "another data directory",
    {},
    { arguments: ["--data-dir=/var/lib/etcd/default"] },
    "etcd:dataDir: the data of controller-0 is in /var/lib/etcd/default. Set dataDir to /var/lib/etcd/default",
  ],
  [
    "a setting that would be lost",
    {},
    { arguments: ["--quota-backend-bytes=8589934592"] },
    'etcd:extraArgs.quota-backend-bytes: controller-0 runs with --quota-backend-bytes=8589934592, and would lose this setting. Set it to "8589934592", or set the key of `settings` for it',
  ],
  [
    "a TLS setting that would be lost",
    {},
    { arguments: ["--tls-min-version=TLS1.3"] },
    "etcd:tls.minVersion: controller-0 runs with --tls-min-version=TLS1.3, and would lose this setting. Set it to TLS1.3",
  ],
  [
    "a variable that would be lost",
    {},
    { environment: ["GOMAXPROCS=2"] },
    'etcd:extraEnv: controller-0 runs with GOMAXPROCS=2, and would lose this variable. Add { name: "GOMAXPROCS", value: "2" }',
  ],
  ["another release", {}, { version: "3.5.37" }, "Set version to 3.5.37"],
  [
    "a flag that only looks like one for a new cluster",
    {},
    { arguments: ["--initial-election-tick-advance=false"] },
    "etcd:extraArgs.initial-election-tick-advance",
  ],
  [
    "the retention of `defaults: 2` in the place of another",
    { defaults: 2 },
    { arguments: ["--auto-compaction-retention=8"] },
    'would keep one hour of history instead. Set it to "8"',
  ],
  [
    "another user for a member that reads files of its own",
    { extraArgs: { "client-crl-file": "/etc/etcd/crl" } },
    { arguments: ["--client-crl-file=/etc/etcd/crl"], user: "root" },
    "etcd:user: controller-0 runs as root",
  ],
  ["a common name that would become the user", {}, { arguments: ["--client-cert-auth=false"] }, "Set it to verify"],
  ["clients that would need no certificate", { tls: { client: { auth: "none" } } }, {}, "Set it to required"],
  [
    "clients that would need a certificate",
    {},
    { arguments: ["--client-cert-auth=false", "--trusted-ca-file="] },
    "Set it to none",
  ],
  [
    "plaintext for all in the place of plaintext for local clients",
    { tls: { client: { alsoPlaintext: true } } },
    { arguments: ["--listen-client-urls=https://10.240.0.10:2379,http://127.0.0.1:2379"] },
    "etcd:tls.client.plaintextOnLoopback: must be true",
  ],
  [
    "a folder for the log",
    {},
    { arguments: ["--wal-dir=/fast/wal"] },
    "etcd:adopt: controller-0 runs with --wal-dir=/fast/wal, which adoption does not support.",
  ],
  [
    "another port",
    {},
    { arguments: ["--listen-client-urls=https://10.240.0.10:2379,https://10.240.0.10:4001"] },
    "etcd:adopt: controller-0 listens on https://10.240.0.10:4001, but members of pulumi-etcd use port 2379.",
  ],
  [
    "an address that clients would lose",
    {},
    { arguments: ["--listen-client-urls=https://0.0.0.0:2379"] },
    "etcd:hosts[controller-0].listenAddress: clients can reach controller-0 at 0.0.0.0 now, and would lose that access. Set listenAddress to 0.0.0.0",
  ],
  [
    "clients without TLS",
    {},
    { arguments: ["--listen-client-urls=https://10.240.0.10:2379,http://10.240.0.10:2379"] },
    "etcd:tls.client.alsoPlaintext: must be true, because controller-0 serves some clients without TLS.",
  ],
  ["a cluster that would lose TLS", { tls: null }, {}, "etcd:tls: is required, because controller-0 uses TLS."],
  [
    "a drop-in of a package that would break the new service file",
    {},
    { dropIns: "[Service]\nUser=nobody\n", dropInPath: "/usr/lib/systemd/system/etcd.service.d/user.conf" },
    "Move it to /etc/systemd/system/etcd.service.d",
  ],
])("refuses %s, and says what to do", (_what, raw, setup, problem) => {
  expect(problemsIn(raw, setup)).toEqual([expect.stringContaining(problem)]);
});

test.each<[string, Record<string, unknown>, Setup]>([
  ["a setting in extraArgs", { extraArgs: { "quota-backend-bytes": "1" } }, { arguments: ["--quota-backend-bytes=2"] }],
  ["a setting in settings", { settings: { quota: "8Gi" } }, { arguments: ["--quota-backend-bytes=8589934592"] }],
  ["a variable in extraEnv", { extraEnv: [{ name: "GOGC", value: "50" }] }, { environment: ["GOGC=50"] }],
  ["drop-ins that stay in force", {}, { unit: "[Service]\nNice=-5\n", dropIns: "[Service]\nNice=-5\n" }],
  ["every address", { hosts: [{ name: host.name, address: host.address, listenAddress: "0.0.0.0" }] }, {}],
  ["a variable that the release ignores", {}, { environment: ["ETCD_PROXY=off", "ETCD_ENABLE_V2=true"] }],
  ["etcd's defaults", {}, { arguments: ["--max-wals=5", "--pre-vote=True", "--grpc-keepalive-interval=2h0m0s"] }],
  ["Go's default", {}, { environment: ["GOMAXPROCS=4"] }],
  ["unknown variables of containers", {}, { environment: ["ETCD_VERSION=v3.7.3"] }],
])("accepts %s", (_what, raw, setup) => {
  expect(problemsIn(raw, setup)).toEqual([]);
});

test("a host without etcd is refused, but not one that an interrupted adoption has finished", () => {
  const { spec } = parseHosts({ hosts: hosts.map(({ name, address }) => ({ name, address })) });
  const { problems } = adoptionOf(spec, [{ isOwn: true }, { isOwn: false }]);
  expect(problems.map(({ rule }) => rule)).toEqual(["controller-1 runs no etcd as the service etcd"]);
});

test("with several members, each must keep the address that the others know", () => {
  const moved = hosts.map(({ name }, i) => ({ name, address: `192.168.0.1${i}`, listenAddress: "0.0.0.0" }));
  const { spec } = parseHosts({ hosts: moved });
  const found = hosts.map((each) => ({ etcd: readRunning(printed(handMadeUnit(hosts, each))), isOwn: false }));
  expect(adoptionOf(spec, found).problems.map(({ path, fix }) => `${path}: ${fix}`)).toEqual([
    "etcd:hosts[controller-0].address: Set the address to 10.240.0.10",
    "etcd:hosts[controller-1].address: Set the address to 10.240.0.11",
  ]);
});

test("each setting of a unit and of a drop-in that starts etcd is kept or named", () => {
  const { problems, notes, warnings } = adoption(
    {},
    {
      unit: "[Unit]\nAfter=network.target data.mount\n[Service]\nNice=-5\nLimitNOFILE=40000\nExecStartPre=/unlock\n",
      dropIns: "[Service]\r\nExecStart=\r\nExecStart=/usr/local/bin/etcd\r\nMemoryMax=2G\r\nRestart=always\r\n",
      environment: ["HTTPS_PROXY=http://user:secret@proxy"],
    },
  );
  expect(problems).toEqual([]);
  expect(notes).toContainEqual(
    expect.stringMatching(/drop-in: After=network.target data.mount; Nice=-5; MemoryMax=2G$/),
  );
  expect(warnings).toEqual([
    expect.stringContaining("loses the variables HTTPS_PROXY. "),
    expect.stringContaining("loses these settings of its unit: ExecStartPre=/unlock; Restart=always. "),
  ]);
});

test("a member that only its host could reach gets a warning", () => {
  const { warnings } = adoption({}, { arguments: ["--listen-client-urls=https://127.0.0.1:2379"] });
  expect(warnings).toEqual([expect.stringContaining("begins to serve clients at 10.240.0.10")]);
});

test("a container is named, with the way out", () => {
  const { spec } = parseHosts({ hosts: [{ name: host.name, address: host.address }] });
  const [{ rule, fix }] = adoptionOf(spec, [{ isOwn: false, other: "/usr/bin/docker" }]).problems;
  expect(`${rule}. ${fix}`).toMatch(/runs \/usr\/bin\/docker instead of etcd. .* restore a snapshot/);
});

describe("a config file", () => {
  const running = readRunning(printed("ExecStart=/usr/bin/etcd --config-file etcd.yml --name=ignored"))!;

  test("takes the place of all flags, and is read as etcd reads it", () => {
    const text = [
      "\uFEFFname: 'one'",
      "data-dir:",
      "wal-dir:",
      "quota-backend-bytes: 9007199254740993",
      "grpc-keepalive-timeout: 30000000000",
      "strict-reconfig-check: no",
      "cert-file: /ignored/at/the/top",
      "unknown: 1",
      "log-outputs: [stderr, /var/log/etcd.log]",
      "client-transport-security: {cert-file: pki/a.crt, client-cert-auth: true}",
      "peer-transport-security: {allowed-cn: [a, b], auto-tls: false}",
    ];
    expect(withConfigFile(running, text.join("\r\n")).flags).toEqual({
      "config-file": "/etcd.yml",
      name: "one",
      "data-dir": "/one.etcd",
      "quota-backend-bytes": "9007199254740993",
      "grpc-keepalive-timeout": "30s",
      "strict-reconfig-check": "false",
      "log-outputs": "stderr,/var/log/etcd.log",
      "cert-file": "/pki/a.crt",
      "client-cert-auth": "true",
      "peer-cert-allowed-cn": "a,b",
      "peer-auto-tls": "false",
    });
  });

  test.each(["", "name: [one"])("that is gone or damaged is refused: %j", (text) => {
    const { spec } = parseHosts({ hosts: [{ name: host.name, address: host.address }] });
    const { problems } = adoptionOf(spec, [{ etcd: withConfigFile(running, text), isOwn: false }]);
    expect(problems.map(({ fix }) => fix)).toEqual(["Restore the file with which etcd was started"]);
  });
});

describe("a member that runs as another user", () => {
  const { spec } = parseHosts({ hosts: [{ name: host.name, address: host.address }] }, []);
  const adopt = (closed: string, group = "") => {
    const etcd = readRunning(printed(handMadeUnit([host], host), { user: "kv" }));
    const output = `pulumi-etcd-section closed\n${closed}\npulumi-etcd-section group\n${group}\n`;
    return adoptionOf(spec, [{ etcd, isOwn: false, access: readAccess(spec.hosts!, output) }]);
  };

  test.each(["", "etcd /var/lib"])("gets the user of the config, with a warning: %j", (closed) => {
    const warnings = [expect.stringContaining("will run as etcd instead of kv. To prevent that, set user to kv")];
    expect(adopt(closed)).toMatchObject({ problems: [], warnings });
  });

  test("keeps its user if no other can reach its data", () => {
    const rule = expect.stringContaining("no access to /srv/key value");
    expect(adopt("kv /srv/key value").problems).toMatchObject([{ rule, edits: [[["user"], "kv"]] }]);
  });

  test("is refused if the new user has no group", () => {
    expect(adopt("", "missing").problems).toMatchObject([{ fix: "Run `groupadd --system etcd` on every host" }]);
  });
});
