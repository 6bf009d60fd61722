import { appendFileSync, copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describeWithHosts, testHosts } from "../../hosts/ssh/test-host";
import { Project } from "../harness/program/project";
import { assertNew, recordState } from "../harness/program/recorded-state";

const RECORDING_TIMEOUT_MS = 20 * 60_000;

const PROGRAM = `const { EtcdHosts, readStackConfig } = require("pulumi-etcd");
const { endpoints, installScripts } = new EtcdHosts("etcd", readStackConfig());
module.exports = { endpoints, installScripts };
`;

describeWithHosts("the state of this release on hosts", () => {
  const machines = testHosts("127.0.35.1", "127.0.35.2", "127.0.35.3");
  let project: Project;
  afterAll(async () => {
    await Promise.all(machines.map((machine) => machine.remove()));
    project?.remove();
  });

  test(
    "is recorded",
    async () => {
      const fixture = join(process.env.PULUMI_ETCD_E2E_STATES ?? "", "hosts.json");
      assertNew(fixture);
      for (const machine of machines) await machine.start();
      project = await Project.create({ main: "index.js", program: PROGRAM, packageManager: "npm" });
      const hosts = machines.map(({ name, address, clientKeyFile, access: { port, hostKey } }) => {
        // A relative path, since the state must have none of this machine.
        copyFileSync(clientKeyFile, join(project.folder, `${name}.key`));
        return { name, address, ssh: { port, hostKey, privateKeyFile: `${name}.key` } };
      });
      await project.pulumi("stack", "init", "hosts");
      const file = join(project.folder, "Pulumi.hosts.yaml");
      appendFileSync(
        file,
        `config: ${JSON.stringify({ "shop:hosts": hosts, "shop:tls": { ca: { generation: 1 } } })}\n`,
      );
      await project.pulumi("up", "--yes", "--skip-preview");
      await project.pulumi("preview", "--expect-no-changes");
      const stack = {
        saveConfig: () => readFileSync(file, "utf8"),
        exportState: () => project.pulumi("stack", "export"),
      };
      await recordState(fixture, stack, undefined, []);
    },
    RECORDING_TIMEOUT_MS,
  );
});
