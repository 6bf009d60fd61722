import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describeOnCluster, eventually, onScenario } from "../harness";
import { deployerKubeconfig, deployerObjects, revokeDeployer } from "../harness/cluster/deployer";
import { environment, repository } from "../harness/cluster/environment";
import { startStorage, withoutRclone } from "../harness/cluster/storage";
import { putUserSecret } from "../harness/cluster/user-secret";
import { kubectl } from "../harness/faults/nodes";
import { etcdctl } from "../harness/load/etcdctl";
import { Cdk8sProject, COMMIT } from "../harness/program/cdk8s-project";
import { ArgoCd } from "./argocd";

const ARGO = { syncOptions: [], tracking: "annotation" } as const;
const STEP_MS = 20 * 60_000;
const ROOT = { name: "root", password: "7d1b9e3c5a8f2c4e6b0d7a9f" };
const ORDERS = { name: "orders", password: "2f6c8a1e4b7d9c3e5a0f8b1d" };

/** The resources for which the guide says that the command needs no write access. */
function appliedResources() {
  const guide = readFileSync(join(repository, "docs/gitops.md"), "utf8");
  return /only needs to read (.*?)\./s.exec(guide)[1].match(/(?<=`)[a-z]+(?=`)/g);
}

describeOnCluster("the worst days of a cluster under Argo CD", describeDisasters, withoutRclone);

function describeDisasters() {
  let project: Cdk8sProject;
  let argo: ArgoCd | undefined;
  let account = "";
  beforeAll(async () => {
    project = new Cdk8sProject(environment().variables);
    await project.install();
  }, STEP_MS);
  afterAll(async () => {
    argo?.stop();
    project.remove();
    await revokeDeployer(current().kube, namespace());
    await current().kube.delete("v1", "Namespace", namespace());
  });
  // Argo CD and the bucket are in the scenario's namespace, and etcd is in another.
  const { step, current } = onScenario({ name: "disaster", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await startStorage(scenario);
    await project.begin(scenario);
  });
  const namespace = () => `${current().namespace}-db`;
  const k = (...args) => kubectl(current(), "-n", namespace(), ...args);

  function setProps({ restore, generation = 1, ...more } = {}) {
    const s3 = {
      bucket: "backups",
      endpoint: "https://s3:9000",
      secretName: "s3",
      provider: "Rclone",
      ca: { secret: { name: "s3-tls" } },
    };
    project.setProps({
      namespace: namespace(),
      tls: { issuer: { generation }, clients: [{ name: "orders", reloads: true }] },
      auth: {
        enabled: true,
        secretName: "root",
        users: [{ name: "orders", secretName: "orders", permissions: [{ prefix: "/orders/" }] }],
      },
      backup: { schedule: "0 3 1 6 *", image: environment().rcloneImage, s3, restore },
      ...more,
    });
  }

  /** What a secret store and an administrator bring into the namespace. */
  async function provide() {
    const { kube, folder } = current();
    await eventually("the namespace", 120_000, async () => {
      const found = await kube.get("v1", "Namespace", namespace());
      return found !== undefined && !found.metadata.deletionTimestamp;
    });
    for (const user of [ROOT, ORDERS]) await putUserSecret(kube, namespace(), user.name, user);
    for (const name of ["s3", "s3-tls"]) {
      const { data } = await kube.get("v1", "Secret", name, current().namespace);
      await kube.apply({ apiVersion: "v1", kind: "Secret", metadata: { name, namespace: namespace() }, data });
    }
    const externalName = `s3.${current().namespace}.svc.${environment().clusterDomain}`;
    const metadata = { name: "s3", namespace: namespace() };
    await kube.apply({ apiVersion: "v1", kind: "Service", metadata, spec: { type: "ExternalName", externalName } });
    account = await deployerKubeconfig(kube, namespace(), join(folder, "account"));
    const role = deployerObjects(namespace()).find(({ kind }) => kind === "Role");
    const readOnly = (rule) => rule.resources.some((each) => appliedResources().includes(each));
    await kube.apply({
      ...role,
      rules: role.rules.map((rule) => (readOnly(rule) ? { ...rule, verbs: ["get"] } : rule)),
    });
  }

  function update(expected = 0) {
    const apply = `${COMMIT} && KUBECONFIG=${environment().kubeconfig} ${argo.refresh}`;
    const command = ["npx", "pulumi-etcd-update", "--yes", "--timeout", "3m", "--apply", apply];
    return project.run(["env", `KUBECONFIG=${account}`, ...command], expected);
  }

  function ctl(...args) {
    const { kube, folder, members } = current();
    const place = {
      kube,
      folder,
      environment: environment(),
      namespace: namespace(),
      clientSecrets: ["etcd-client-orders-cert"],
      members: members.map((each) => ({ ...each, address: each.address.replace(current().namespace, namespace()) })),
    };
    return etcdctl(place, "https", ...args);
  }

  const trustedCa = () => k("get", "configmap/etcd-trust-bundle", "-o", "jsonpath={.data.ca\\.crt}");

  async function expectServing(value) {
    expect(await ctl("get", "/orders/1", "--print-value-only")).toBe(`${value}\n`);
    expect(await ctl(`--user=orders:${ORDERS.password}`, "put", "/orders/2", "new")).toBe("OK\n");
    await expect(ctl("get", "/other")).rejects.toThrow("permission denied");
    expect(await k("get", "statefulset/etcd", "-o", "jsonpath={.status.readyReplicas}")).toBe("3");
    await argo.awaitSyncedAndHealthy();
    expect((await update()).output).toContain("No changes.");
  }

  let snapshot = "";

  step(
    "three members get mTLS, users and a snapshot in a bucket",
    async () => {
      setProps({ new: true });
      await project.shell(COMMIT);
      argo = new ArgoCd(current());
      await argo.start(project.folder, ARGO);
      await provide();
      await k("wait", "--for=create", "statefulset/etcd", "--timeout=2m");
      await k("wait", "statefulset/etcd", "--for=jsonpath={.status.readyReplicas}=3", "--timeout=3m");
      setProps();
      await update();
      await ctl("put", "/orders/1", "paid");
      await k("create", "job", "--from=cronjob/etcd", "last");
      await k("wait", "job/last", "--for=condition=Complete", "--timeout=3m");
      [snapshot] = /etcd-\S+\.db/.exec(await k("logs", "job/last"));
    },
    STEP_MS,
  );

  step(
    "after the namespace is lost, one update brings back the data under a new CA",
    async () => {
      const before = await trustedCa();
      await argo.remove();
      await kubectl(current(), "delete", "namespace", namespace(), "--timeout=5m");
      await argo.start(project.folder, ARGO);
      await provide();
      await argo.awaitWaitingSync();
      await argo.terminateSync();
      expect((await update(1)).output).toMatch(/ETCD_DATA_LOST.*backup\.restore\.snapshot.*--start-empty/s);
      setProps({ restore: { snapshot } });
      await update();
      expect(await trustedCa()).not.toBe(before);
      await expectServing("paid");
    },
    STEP_MS,
  );

  step(
    "the CA is rotated while the request stays in the props",
    async () => {
      const before = await trustedCa();
      await ctl("put", "/orders/1", "shipped");
      setProps({ restore: { snapshot }, generation: 2 });
      await update();
      expect(await trustedCa()).not.toContain(before);
      await expectServing("shipped");
    },
    STEP_MS,
  );

  step(
    "a lost quorum is recovered from the member that is left",
    async () => {
      await ctl("put", "/orders/1", "delivered");
      await k("delete", "pvc", "data-etcd-0", "data-etcd-2", "--wait=false");
      await k("delete", "pod", "etcd-0", "etcd-2");
      await k("wait", "pod/etcd-1", "--for=condition=Ready=false", "--timeout=2m");
      setProps({ generation: 2, rollout: { stepTimeout: "2m", recover: "etcd-1" } });
      await update();
      await expectServing("delivered");
    },
    STEP_MS,
  );
}
