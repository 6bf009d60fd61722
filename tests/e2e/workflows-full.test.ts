import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describeOnCluster, onScenario } from "./harness";
import { deployerKubeconfig } from "./harness/cluster/deployer";
import { type Relay, startRelay } from "./harness/cluster/relay";
import { takeSnapshot } from "./harness/operations/snapshots";
import { runCommand } from "./harness/program/command";
import { Project } from "./harness/program/project";
import { small } from "./harness/program/small";

const UPDATE_MS = 600_000;
const RESTORED = [
  ["apps/v1", "StatefulSet"],
  ["cert-manager.io/v1", "Certificate"],
  ["batch/v1", "CronJob"],
];
const KINDS = [...RESTORED, ["v1", "Pod"], ["v1", "Service"], ["cert-manager.io/v1", "Issuer"]];

const programIn = ({ namespace, environment }) => `import { readFileSync } from "node:fs";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdIssuer } from "pulumi-etcd";
const provider = new k8s.Provider("k", { kubeconfig: readFileSync("kubeconfig", "utf8") /* provider */ });
const team = new pulumi.ComponentResource("shop:index:Team", "team");
const namespace = "${namespace}";
const { issuerRef } = new EtcdIssuer("ca", { name: "shared", namespace }, { provider /* issuer */ });
const tls = { issuerRef, clients: [{ name: "orders" }] };
const backup = { schedule: "0 3 1 * *", image: ${JSON.stringify(environment.shellImage)} };
const etcd = new EtcdCluster("store", { namespace, createNamespace: false, ${small()} tls, backup }, { provider /* cluster */ });
export const { endpoints, caBundle, lastOperation } = etcd;
`;

describeOnCluster("everyday work with Pulumi, without protect", () => {
  const { step, current } = onScenario({ name: "workflows", replicas: 1, issuerKind: "Issuer" });
  let project: Project;
  let relay: Relay | undefined;
  let direct: string;
  let objects: string[];
  afterAll(async () => {
    await relay?.close();
    project?.remove();
  });

  const UP = ["up", "--yes", "--skip-preview"];
  const identities = () => current().kube.identities(current().namespace, KINDS);
  const expectKept = async () => expect(await identities()).toEqual(objects);
  const connect = (text) => writeFileSync(join(project.folder, "kubeconfig"), text);
  const relayed = () => direct.replace(/https:[^"]+/, `https://127.0.0.1:${relay.port}`);
  const refused = async (...args) => {
    const { code, stdout, stderr } = await project.try(...args);
    expect({ code, stdout }).not.toMatchObject({ code: 0 });
    return stdout + stderr;
  };
  const aliasesIn = (text) => /aliases: \[.*?\](?=, and)/.exec(text)?.[0] ?? expect(text).toBe("the aliases");
  const long = (name, body) => step(name, body, UPDATE_MS);

  /** The tokens of a deleted service account are refused. */
  async function renewToken() {
    const { kube, namespace, folder } = current();
    await kube.delete("v1", "ServiceAccount", "pulumi-etcd", namespace);
    direct = readFileSync(await deployerKubeconfig(kube, namespace, folder), "utf8");
    connect(direct);
  }

  long("a new cluster has no drift", async () => {
    project = await Project.create({
      main: "index.ts",
      program: programIn(current()),
      packageManager: "npm",
      linked: true,
    });
    await renewToken();
    const { hostname: host, port } = new URL(JSON.parse(direct).clusters[0].cluster.server);
    relay = await startRelay({ host, port: Number(port) }, 0);
    await project.pulumi("stack", "init", "dev");
    await project.pulumi(...UP);
    await project.pulumi("refresh", "--preview-only", "--expect-no-changes");
  });

  long("a new token reaches a resource that the same update removes", async () => {
    await renewToken();
    project.edit({ ', clients: [{ name: "orders" }]': "" });
    await project.pulumi(...UP);
    objects = await identities();
  });

  long("a new token alone changes no object, goes through a saved plan, and serves a refresh", async () => {
    await renewToken();
    expect(await project.pulumi("preview", "--save-plan", "plan.json")).not.toMatch(
      /~ +kubernetes:|~ (endpoints|caBundle)/,
    );
    await project.pulumi(...UP, "--plan", "plan.json");
    await project.pulumi("refresh", "--yes", "--skip-preview");
    await project.pulumi("preview", "--save-plan", "plan.json", "--expect-no-changes");
    await project.pulumi(...UP, "--plan", "plan.json");
    await expectKept();
  });

  long("new names and parents are refused, also with adopt, and the printed aliases keep everything", async () => {
    const { kube, namespace } = current();
    project.edit({ 'Issuer("ca"': 'Issuer("pki"' });
    project.edit({ "/* issuer */": `, ${aliasesIn(await refused(...UP))}` });
    project.edit({ 'Cluster("store"': 'Cluster("db"', "/* cluster */": ", parent: team /* cluster */" });
    const aliases = aliasesIn(await refused("preview"));
    expect(aliases).toContain("EtcdCluster::store");
    const { annotations } = (await kube.get("apps/v1", "StatefulSet", "etcd", namespace)).metadata;
    const adopt = `backup, adopt: "${annotations["pulumi-etcd/owner"].split(" ")[1]}" }`;
    project.edit({ "backup }": adopt });
    expect(aliasesIn(await refused(...UP))).toBe(aliases);
    project.edit({ [adopt]: "backup }", "/* cluster */": `, ${aliases}` });
    await project.pulumi(...UP);
    await expectKept();
  });

  long("another address and its revert replace nothing", async () => {
    connect(relayed());
    expect(await refused(...UP)).toContain("The update has stopped before that");
    connect(direct);
    expect(await refused(...UP)).toContain("The update has stopped before that");
    await project.pulumi(...UP);
    await expectKept();
  });

  long("the setting that the preview names lets the address change", async () => {
    connect(relayed());
    const [setting] = /clusterIdentifier: "\w+"/.exec(await refused("preview"));
    connect(direct);
    project.edit({ "/* provider */": `, ${setting}, deleteUnreachable: true` });
    await project.pulumi(...UP);
    connect(relayed());
    await project.pulumi("up", "--yes");
    await expectKept();
  });

  long("deleted objects are a change, and come back as the preview says", async () => {
    const { kube, namespace } = current();
    await kube.delete("v1", "Service", "etcd-pods", namespace);
    await kube.delete("policy/v1", "PodDisruptionBudget", "etcd", namespace);
    const printed = await refused("preview", "--expect-no-changes");
    for (const object of [`Service ${namespace}/etcd-pods`, `PodDisruptionBudget ${namespace}/etcd`])
      expect(printed).toContain(`${object} does not exist. Run \`pulumi up --refresh\``);
    await project.pulumi("up", "--yes", "--refresh");
    await project.pulumi("preview", "--expect-no-changes");
  });

  long("after a restore without field managers, one update removes TLS, and backups go on", async () => {
    const { kube, namespace, environment } = current();
    const script = `set -e; kinds=statefulset,certificate,cronjob
      saved=$(kubectl -n $0 get $kinds -o yaml | grep -Ev '^    (uid|resourceVersion):')
      kubectl -n $0 delete $kinds --all --cascade=orphan
      printf %s "$saved" | kubectl create --field-manager=restorer -f -`;
    expect(
      await runCommand(["sh", "-c", script, namespace], { env: environment.variables, timeoutMs: UPDATE_MS }),
    ).toMatchObject({ code: 0 });
    project.edit({ "tls, backup": "backup" });
    expect(await project.pulumi("up", "--yes")).toMatch(/reclaim the fields of .* from restorer/);
    const left = await kube.listKinds([["v1", "Pod"], ...RESTORED], namespace);
    expect(JSON.stringify(left.map(({ spec }) => spec))).not.toMatch(/etcd-(server|client)-cert/);
    await takeSnapshot(current(), "plain");
    await project.pulumi("preview", "--expect-no-changes");
  });

  long("with deleteUnreachable, the stack is destroyed after Kubernetes has gone", async () => {
    await relay.close();
    relay = undefined;
    await project.pulumi("destroy", "--yes", "--skip-preview");
    expect(JSON.parse(await project.pulumi("stack", "export")).deployment.resources ?? []).toEqual([]);
  });
});
