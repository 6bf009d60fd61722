import { HostsCluster } from "../hosts/ssh/cluster";
import { describeWithHosts, type TestHost, testHosts } from "../hosts/ssh/test-host";
import { describeOnCluster, steps } from "./harness";
import { Project } from "./harness/program/project";
import { FATES, keyIds, ORIGIN, toDelete } from "./outputs/origin";

const UPDATE_MS = 300_000;

const program = ({ address, access }: TestHost): string => `${ORIGIN}
import { EtcdHosts } from "pulumi-etcd";

const ofMachine = (value: string) => (process.env.PLAIN === "true" ? value : from(value));
const address = ofMachine("${address}");
const ssh = { port: ${access.port}, privateKeyFile: from("${access.privateKeyFile}"), hostKey: ofMachine("${access.hostKey}") };
const protect = process.env.PROTECT === "true";
export const { completedAt } = new EtcdHosts("etcd", { hosts: [{ name: "a", address, ssh }], tls: { ca: {} }, protect }, { protect }).lastOperation;
`;

// Needs no Kubernetes, but the Pulumi CLI of this suite.
describeOnCluster("EtcdHosts", () =>
  describeWithHosts("with the address and the SSH keys of another resource", describeHosts),
);

function describeHosts(): void {
  const step = steps();
  let hosts: HostsCluster<TestHost>;
  let project: Project;
  let created: string[];
  const state = async (): Promise<string[]> => [
    await project.pulumi("stack", "output", "--json"),
    ...(await keyIds(project)),
  ];

  beforeAll(async () => {
    hosts = new HostsCluster(testHosts("127.0.85.1"));
    await hosts.start();
    project = await Project.create({
      main: "index.ts",
      program: program(hosts.hosts[0]!),
      packageManager: "npm",
      linked: true,
    });
    await project.pulumi("stack", "init", "dev");
    await project.pulumi("up", "--yes");
    created = await state();
  }, UPDATE_MS);
  afterAll(async () => {
    await hosts?.remove();
    project?.remove();
  }, UPDATE_MS);

  for (const fate of FATES) {
    const isVetoed = fate === "deleted first";
    // The last update removes the protection, for the destroy.
    const PROTECT = `${!isVetoed}`;
    step(`keeps its member, CA and certificates if that is ${fate} (protect: ${PROTECT})`, async () => {
      const changed = { PROTECT, FATE: `${fate} ${PROTECT}` };
      if (isVetoed) {
        // The resource might be the machine. This is the runbook's way out if it is not.
        const { stdout } = await project.with(changed).try("up", "--yes", "--skip-preview");
        expect(stdout).toContain("ETCD_MACHINE_AT_RISK");
        await project.with({ PLAIN: "true" }).pulumi("up", "--yes", "--skip-preview");
      }
      project = project.with({ ...changed, PLAIN: `${isVetoed}` });
      expect(await toDelete(project)).toEqual([]);
      await project.pulumi("up", "--yes", "--skip-preview");
      expect(await state()).toEqual(created);
    });
  }

  step("is deleted before that resource", async () => {
    const printed = await project.pulumi("destroy", "--yes", "--skip-preview");
    expect(printed.slice(0, printed.indexOf(" origin deleting") + 1)).toContain("HostRollout etcd deleted");
  });
}
