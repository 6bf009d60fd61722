import { renameSync } from "node:fs";
import { HostsCluster } from "../hosts/ssh/cluster";
import { describeWithHosts, type TestHost, testHosts } from "../hosts/ssh/test-host";
import { describeOnCluster, steps } from "./harness";
import { Project } from "./harness/program/project";

const INSTALL_MS = 600_000;
const UPDATE_MS = 300_000;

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

  step("it is destroyed with the key files of the last update", async () => {
    for (const { access } of hosts.hosts) {
      renameSync(access.privateKeyFile, `${access.privateKeyFile}.new`);
      example.edit({ [access.privateKeyFile]: `${access.privateKeyFile}.new` });
    }
    expect(await example.pulumi("up", "--yes", "--skip-preview")).not.toContain("restart");
    await example.pulumi("destroy", "--yes");
  });
}
