import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { HostsCluster } from "../hosts/ssh/cluster";
import { describeWithHosts, type TestHost, testHosts } from "../hosts/ssh/test-host";
import { findEtcd } from "../integration/adapters/etcd/etcd-process";
import { describeOnCluster, eventually, steps } from "./harness";
import { BackgroundCommand } from "./harness/program/command";
import { Project } from "./harness/program/project";

const INSTALL_MS = 600_000;
const UPDATE_MS = 300_000;

const ETCDCTL = (): string => join(dirname(findEtcd()), "etcdctl");

const ADDRESSES = ["127.0.7.1", "127.0.7.2", "127.0.7.3"];

// Needs no Kubernetes, but the Pulumi CLI of this suite.
describeOnCluster("examples/hosts", () => describeWithHosts("on three hosts with SSH", describeHosts));

function describeHosts() {
  const step = steps();
  let hosts: HostsCluster<TestHost>;
  let project: Project;
  let example: Project;

  beforeAll(async () => {
    hosts = new HostsCluster(testHosts(...ADDRESSES));
    await hosts.start();
    project = await Project.create({ main: "index.ts", program: "", packageManager: "npm", linked: true });
    example = project.example("hosts");
    example.edit({ 'user: "debian"': 'user: "root"', "hosts: [": "protect: false, hosts: [" });
    for (const [index, { address, access }] of hosts.hosts.entries()) {
      const { port, privateKeyFile, hostKey } = access;
      const ssh = JSON.stringify({ port, privateKeyFile, hostKey });
      example.edit({ [`address: "10.240.0.1${index}"`]: `address: "${address}", ssh: ${ssh}` });
    }
    await example.pulumi("stack", "init", "dev");
  }, INSTALL_MS);
  afterAll(async () => {
    await hosts?.remove();
    project?.remove();
  }, UPDATE_MS);

  step(
    "the cluster is created, and nothing is left to do",
    async () => {
      await example.pulumi("up", "--yes");
      await example.pulumi("preview", "--expect-no-changes");
      const { endpoints } = JSON.parse(await example.pulumi("stack", "output", "--json"));
      expect(endpoints).toEqual(ADDRESSES.map((address) => `https://${address}:2379`));
    },
    UPDATE_MS,
  );

  step("a new name is refused, also with adopt, and the printed aliases keep the CA", async () => {
    example.edit({ 'EtcdHosts("etcd", {': 'EtcdHosts("db", {' });
    const [aliases] = /aliases: \[.*?\]/.exec((await example.try("preview")).stdout);
    example.edit({ '("db", {': '("db", { adopt: true,' });
    await expect(example.pulumi("preview")).rejects.toThrow(aliases);
    example.edit({ " adopt: true,": "", "\n});": `\n}, { ${aliases} });` });
    await example.pulumi("up", "--yes", "--skip-preview", "--expect-no-changes");
  });

  step(
    "a new generation, and then the removal of a client, shut out its copies and end their watches",
    async () => {
      const files = `\nexport const orders = etcd.client("orders").files();\n`;
      example.edit({ "ca: {} }": 'ca: {}, clients: [{ name: "orders" }] }', "\nexport const": `${files}export const` });
      await example.pulumi("up", "--yes", "--skip-preview");
      const first = await copyFiles("first");
      await expectShutOut(first, { '"orders" }]': '"orders", generation: 2 }]' });
      await expectShutOut(await copyFiles("second"), { '{ name: "orders", generation: 2 }': "", [files]: "\n" });
      expect(spawnSync(ETCDCTL(), [...first, "get", "key"]).status).not.toBe(0);
    },
    2 * UPDATE_MS,
  );

  /** Returns the flags of etcdctl. */
  async function copyFiles(name: string): Promise<string[]> {
    const files = JSON.parse(await example.pulumi("stack", "output", "orders", "--json", "--show-secrets"));
    const flags = Object.entries({ cacert: "ca.crt", cert: "tls.crt", key: "tls.key" }).map(([flag, file]) => {
      const path = join(example.folder, `${name}-${file}`);
      writeFileSync(path, files[file]);
      return `--${flag}=${path}`;
    });
    return [...flags, `--endpoints=${ADDRESSES.map((address) => `https://${address}:2379`)}`, "--command-timeout=3s"];
  }

  async function expectShutOut(copy: string[], edit: Record<string, string>): Promise<void> {
    const root =
      "--cacert=/etc/etcd/tls/ca/ca.crt --cert=/etc/etcd/tls/client/tls.crt --key=/etc/etcd/tls/client/tls.key";
    const put = (value: string) =>
      hosts.hosts[0].inside(`etcdctl --endpoints=https://${ADDRESSES[0]}:2379 ${root} put key ${value}`);
    const watch = new BackgroundCommand(
      [ETCDCTL(), ...copy, "watch", "key"],
      process.env,
      join(example.folder, `${randomUUID()}.log`),
    );
    try {
      await eventually("the copy's watch", 30_000, async () => put("before") && watch.output.includes("before"));
      example.edit(edit);
      expect(await example.pulumi("up", "--yes")).toContain("with 3 member restarts");
      put("after");
      expect(spawnSync(ETCDCTL(), [...copy, "get", "key"]).status).not.toBe(0);
      expect(watch.output).not.toContain("after");
      await example.pulumi("preview", "--expect-no-changes");
    } finally {
      watch.kill();
    }
  }

  step("it is destroyed with the key files of the last update", async () => {
    for (const { access } of hosts.hosts) {
      renameSync(access.privateKeyFile, `${access.privateKeyFile}.new`);
      example.edit({ [access.privateKeyFile]: `${access.privateKeyFile}.new` });
    }
    expect(await example.pulumi("up", "--yes", "--skip-preview")).not.toContain("restart");
    await example.pulumi("destroy", "--yes");
  });
}
