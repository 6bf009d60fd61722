import { setTimeout as sleep } from "node:timers/promises";
import { describeOnCluster, steps } from "./harness";
import { clusterIn, expectNoPause, withoutApplicationImage } from "./harness/applications/example";
import { makeIssuer } from "./harness/certificates/issuers";
import { environment } from "./harness/cluster/environment";
import { Kube } from "./harness/cluster/kube";
import { startStorage, withoutRclone } from "./harness/cluster/storage";
import { etcdctl } from "./harness/load/etcdctl";
import { inTurn } from "./harness/load/turn";
import { RETRIES } from "./harness/load/writers";
import { Project } from "./harness/program/project";
import { readmeBlock } from "./harness/program/readme";

const STEP_MS = 10 * 60_000;
/** Includes the wait for other files whose clients write. */
const TURN_MS = 60 * 60_000;
const NAMESPACE = "orders";

const block = (after: string, language: "ts" | "sh" = "sh") => readmeBlock(after, language, "docs/production.md");

/**
 * Also finds the Kubernetes provider's warnings, which are only in a resource's row. That provider shows the progress of
 * any Deployment as warnings, and our plugins come from the PATH.
 */
async function quietly(command: Promise<string>): Promise<void> {
  const output = await command;
  expect(output.match(/^(?!.*v1:Deployment orders creating).*\bwarning: (?!using pulumi-).*/gm) ?? []).toEqual([]);
  expect(output).not.toMatch(/Note that .*lose access/);
}

describeOnCluster(
  "the commands and the program of docs/production.md, through the CA rotation of docs/tls.md",
  describeGuide,
  () => withoutRclone() ?? withoutApplicationImage(),
);

function describeGuide(): void {
  const step = steps();
  const kube = () => new Kube(environment().kubeconfig);
  let project: Project;
  let ownsNamespace = false;

  const application = async () => (await kube().get("apps/v1", "Deployment", "orders", NAMESPACE))!;
  const caBundle = () => project.pulumi("stack", "output", "caBundle");

  /** Install scripts would download Pulumi's plugins. */
  const runJob = () => quietly(project.with({ npm_config_ignore_scripts: "true" }).shell(block("from CI or cron")));

  beforeAll(async () => {
    if (await kube().get("v1", "Namespace", NAMESPACE)) throw new Error(`the namespace ${NAMESPACE} exists`);
    ownsNamespace = true;
    project = await Project.create({ main: "index.ts", program: block("## The program", "ts"), packageManager: "npm" });
  }, STEP_MS);

  afterAll(async () => {
    if (!ownsNamespace) return;
    await kube().delete("v1", "Namespace", NAMESPACE);
    await kube().delete("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", `pulumi-etcd:${NAMESPACE}`);
    project?.remove();
  }, STEP_MS);

  step(
    "the program compiles, and creates the cluster and the application in one update",
    async () => {
      expect(await project.typeErrors()).toBe("");
      const secrets = block("## Before you begin")
        .replace("ID=...", "ID=backup-writer")
        .replace("...", "correct-horse");
      await project.shell(secrets);
      await makeIssuer(kube(), NAMESPACE, "storage");
      await startStorage({ kube: kube(), namespace: NAMESPACE, issuerName: "storage", environment: environment() });
      await project.pulumi("stack", "init", "production");
      await fitToCluster();
      await quietly(project.pulumi("preview"));
      await quietly(project.pulumi("up", "--yes"));
    },
    STEP_MS,
  );

  /** Changes only the images, the requests and the storage service, and drops the alerts without the Prometheus Operator. */
  async function fitToCluster(): Promise<void> {
    const { image, applicationImage, rcloneImage, clusterDomain } = environment();
    const storage = 'endpoint: "https://s3:9000", provider: "Rclone", ca: { secret: { name: "s3-tls" } }';
    const hasOperator = await kube().serves("monitoring.coreos.com/v1", "PodMonitor");
    project.edit({
      "createNamespace: false,": `createNamespace: false, ...${JSON.stringify({ image, clusterDomain })},`,
      'cpu: "2", memory: "4Gi"': 'cpu: "50m", memory: "64Mi"',
      's3: { bucket: "etcd-backups"': `image: "${rcloneImage}", s3: { bucket: "backups", ${storage}`,
      "registry.example.org/orders": applicationImage!,
      ...(!hasOperator && { "monitoring: { podMonitor: prometheus, rules: prometheus },": "" }),
    });
  }

  step("the application's certificate reaches only its own keys", async () => {
    const asOrders = { ...clusterIn(NAMESPACE), clientSecrets: ["etcd-client-orders-cert"] };
    await etcdctl(asOrders, "https", "get", "orders/");
    await expect(etcdctl(asOrders, "https", "get", "billing/")).rejects.toThrow("permission denied");
  });

  step("etcdctl signs in as root", async () => {
    expect(await project.shell(block("## Run etcdctl"))).toMatch(/^orders\nroot$/m);
  });

  step(
    "the first snapshot prints its name",
    async () => expect(await project.shell(block("## Backups"))).toMatch(/etcd-\S+\.db/),
    STEP_MS,
  );

  step(
    "the scheduled job runs as the service account, and restarts nothing",
    async () => {
      await project.shell(block("## A scheduled job"));
      const user = await project.shell("kubectl --kubeconfig job.kubeconfig auth whoami");
      expect(user).toContain(`system:serviceaccount:${NAMESPACE}:pulumi-etcd`);
      const before = await kube().identities(NAMESPACE);
      await runJob();
      expect(await kube().identities(NAMESPACE)).toEqual(before);
    },
    STEP_MS,
  );

  step(
    "the CA is rotated, while the application restarts once and keeps writing",
    () =>
      inTurn(async () => {
        const before = await caBundle();
        project.edit({ "generation: 1": "generation: 2" });
        await quietly(project.pulumi("up", "--yes"));
        const after = await caBundle();
        expect(after.match(/BEGIN CERTIFICATE/g)).toHaveLength(1);
        expect(after).not.toBe(before);
        await project.pulumi("preview", "--expect-no-changes");
        expect((await application()).metadata.generation).toBe(2);
        // Longer than a pause may be, so that one which begins with the last restart shows.
        await sleep(RETRIES.overallMs);
        await expectNoPause(NAMESPACE, "https");
      }),
    TURN_MS,
  );

  step(
    "the scheduled job restarts the application after its certificate was renewed",
    async () => {
      await project.shell(`
        kubectl -n ${NAMESPACE} delete secret etcd-client-orders-cert
        kubectl -n ${NAMESPACE} wait secret/etcd-client-orders-cert --for=create --timeout=2m`);
      await runJob();
      expect((await application()).metadata.generation).toBe(3);
    },
    STEP_MS,
  );
}
