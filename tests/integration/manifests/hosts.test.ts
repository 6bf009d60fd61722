import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseHosts } from "../../../config";
import {
  annotationsIn,
  BRIDGE,
  backupFiles,
  cloudInit,
  environmentOf,
  filesOf,
  type HostSet,
  installScript,
  PLAIN,
  renderWorkload,
  TEMPLATE_HASH,
  TLS,
  trustRevision,
} from "../../../manifests";
import { CA_A, CA_B } from "../../unit/manifests/pem";

const hardWay = { name: "kubernetes", hosts: [{ name: "controller", address: "10.240.0.10" }], tls: {} };
const three = {
  hosts: [0, 1, 2].map((i) => ({ name: `etcd-${i}`, address: `10.0.0.1${i}` })),
  tls: {},
};
const ca = CA_A;
const key = "-----BEGIN PRIVATE KEY-----\nMC4CAQ==\n-----END PRIVATE KEY-----\n";
const material = { ca, leaves: { server: { certificate: CA_B, key } } };

function unitsOf(raw: Record<string, unknown>, stage = TLS): Record<string, string> {
  const template = { stage, ...(stage !== PLAIN && { trustRevision: trustRevision(ca) }) };
  return (renderWorkload(parseHosts(raw).spec, template) as HostSet).spec.template.units;
}

test("the member of Kubernetes the Hard Way: one certificate for server, peers and clients", () => {
  expect(unitsOf(hardWay).controller).toMatchSnapshot();
});

test("one of three members on the stage bridge", () => {
  expect(unitsOf(three, BRIDGE)["etcd-1"]).toMatchSnapshot();
});

test("one of three members without TLS has no TLS flag", () => {
  const unit = unitsOf(three, PLAIN)["etcd-2"]!;
  expect(unit).toMatchSnapshot();
  expect(unit).not.toMatch(/cert-file|trusted-ca|https:..10/);
});

test("the environment of every service has the template's annotations", () => {
  const workload = renderWorkload(parseHosts(three).spec, { stage: BRIDGE, trustRevision: "abc" }) as HostSet;
  const { annotations } = workload.spec.template.metadata;
  expect(annotations[TEMPLATE_HASH]).toMatch(/^[0-9a-f]{16}$/);
  for (const unit of Object.values(workload.spec.template.units))
    expect(annotationsIn(environmentOf(unit))).toEqual(annotations);
});

test("a change for one member changes the template hash of all members", () => {
  const hash = (raw: Record<string, unknown>) =>
    (renderWorkload(parseHosts(raw).spec, { stage: PLAIN }) as HostSet).spec.template.metadata.annotations[
      TEMPLATE_HASH
    ];
  const [first, ...others] = three.hosts;
  expect(hash({ hosts: [{ ...first, listenAddress: "0.0.0.0" }, ...others] })).not.toBe(hash({ hosts: three.hosts }));
});

test("characters that systemd would expand are escaped", () => {
  const extraEnv = [{ name: "NOTE", value: 'say "50%" \\ $HOME' }];
  const unit = unitsOf({ ...hardWay, extraArgs: { "log-outputs": "/var/log/a b,$X" }, extraEnv }).controller!;
  expect(unit).toContain('"--log-outputs=/var/log/a b,$$X"');
  expect(unit).toContain('Environment="NOTE=say \\"50%%\\" \\\\ $HOME"');
  expect(environmentOf(unit)).toContain('NOTE=say "50%" \\ $HOME');
});

test("hosts with a DNS name or an IPv6 address listen on an address and advertise a valid URL", () => {
  const hosts = [
    { name: "a", address: "a.example.org" },
    { name: "b", address: "fd00::2" },
  ];
  const { a, b } = unitsOf({ hosts }, PLAIN);
  expect(a).toContain("--listen-client-urls=http://0.0.0.0:2379 ");
  expect(a).toContain("--advertise-client-urls=http://a.example.org:2379 ");
  expect(b).toContain('"--listen-client-urls=http://[fd00::2]:2379,http://127.0.0.1:2379" ');
  expect(b).toContain('"--initial-advertise-peer-urls=http://[fd00::2]:2380" ');
});

test("only etcd's group can read the keys, and only root the client's key", () => {
  const { spec } = parseHosts(hardWay, ["server", "client"]);
  const own = { ...material, leaves: { ...material.leaves, client: material.leaves.server } };
  const modes = filesOf(spec, 0, own).map(({ path, mode, owner }) => `${mode} ${owner} ${path}`);
  expect(modes).toEqual([
    "0644 root:root /etc/etcd/tls/ca/ca.crt",
    `0644 root:root /etc/etcd/tls/ca/members-${trustRevision(ca)}.crt`,
    "0644 root:etcd /etc/etcd/tls/server/tls.crt",
    "0640 root:etcd /etc/etcd/tls/server/tls.key",
    "0644 root:root /etc/etcd/tls/client/tls.crt",
    "0600 root:root /etc/etcd/tls/client/tls.key",
    "0644 root:root /etc/etcd/pulumi-etcd/cluster.json",
    "0644 root:root /etc/etcd/pulumi-etcd/next.service",
    "0644 root:root /etc/systemd/system/etcd.service",
  ]);
});

describe("the script for hosts without SSH", () => {
  const script = installScript(parseHosts(hardWay).spec, 0, material, "org/project/stack");

  test("matches its snapshot", () => {
    expect(script).toMatchSnapshot();
  });

  test("is valid for the shell", () => {
    expect(spawnSync("sh", ["-n"], { input: script, encoding: "utf8" })).toMatchObject({ status: 0, stderr: "" });
  });

  test("refuses to change the settings of one of several members", () => {
    const { spec } = parseHosts(three);
    expect(installScript(spec, 0, material)).toContain("stop 'etcd-0 is installed with other settings");
    expect(script).not.toContain("is installed with other settings");
  });

  test("arrives unchanged through cloud-init", () => {
    const data = cloudInit(script);
    expect(data.startsWith("#cloud-config\n")).toBe(true);
    const content = /content: (\S+)$/m.exec(data)?.[1] ?? "";
    expect(Buffer.from(content, "base64").toString()).toBe(script);
  });
});

// `.ci/run` fetches the program if the machine has none.
const analyze = process.env.PULUMI_ETCD_SYSTEMD_ANALYZE ?? "systemd-analyze";

describe("systemd-analyze verify", () => {
  const folder = mkdtempSync(join(tmpdir(), "etcd-units-"));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  // This machine may have neither etcd nor its user.
  const here = { user: "root", binary: { path: "/bin/true" } };

  function verify(name: string, unit: string): string {
    const file = join(folder, name);
    writeFileSync(file, unit);
    const { error, status, stdout, stderr } = spawnSync(analyze, ["verify", "--man=no", file], { encoding: "utf8" });
    if (error) throw error;
    const about = `${stdout}${stderr}`.split("\n").filter((line) => line.includes(name));
    return status === 0 ? about.join("\n") : `${status}: ${stdout}${stderr}`;
  }

  test.each([
    ["plain", PLAIN],
    ["bridge", BRIDGE],
    ["tls", TLS],
  ])("accepts a member on the stage %s", (name, stage) => {
    expect(verify(`etcd-${name}.service`, unitsOf({ ...hardWay, ...here }, stage).controller!)).toBe("");
  });

  test.each([
    ["0 3 * * *", ["*-*-* 03:00:00"]],
    ["*/20 1-2 * JAN,jul *", ["*-01,07-* 01,02:00,20,40:00"]],
    ["@weekly", ["Sun *-*-* 00:00:00"]],
    ["5 4 1,15 * mon-wed", ["*-*-01,15 04:05:00", "Mon..Wed *-*-* 04:05:00"]],
  ])("reads the timer for %s as cron does", (schedule, moments) => {
    const { spec } = parseHosts({ ...hardWay, backup: { schedule } }, ["server"]);
    const [, service, timer] = backupFiles(spec, spec.backup!, 0).map(({ content }) => content);
    expect([verify("etcd-backup.service", service), verify("etcd-backup.timer", timer)]).toEqual(["", ""]);
    const { stdout } = spawnSync(analyze, ["calendar", ...timer.match(/(?<=^OnCalendar=).*/gm)], { encoding: "utf8" });
    expect(stdout.match(/(?<=Normalized form: ).*(?= UTC)/g)).toEqual(moments);
  });

  test("rejects a broken unit", () => {
    const unit = unitsOf({ ...hardWay, ...here }).controller!.replace("Restart=on-failure", "Restart=sometimes");
    expect(verify("etcd-broken.service", unit)).toMatch(/restart specifier/);
  });
});
