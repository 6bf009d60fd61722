import { X509Certificate } from "node:crypto";
import { describeOnCluster, eventually, steps } from "../harness";
import { clusterIn, withoutEtcd3Image, writeTimes } from "../harness/applications/example";
import { copySecret, expectUnrefused, refusedHandshakes } from "../harness/applications/handshakes";
import { logsDuring } from "../harness/applications/pod-logs";
import { portsOpenTo } from "../harness/certificates/admission";
import { readTrust } from "../harness/certificates/certificates";
import { renew } from "../harness/certificates/issuers";
import { putUserSecret } from "../harness/cluster/user-secret";
import type { Reachable } from "../harness/load/etcdctl";
import { Project } from "../harness/program/project";
import { plannedRecord } from "../harness/program/step-log";
import { program, RESTART, WORKLOADS } from "./program";

const STEP_MS = 600_000;
const SECRET = "etcd-client-orders-cert";
const NAMES = Object.keys(WORKLOADS);

const namespace = `etcd-e2e-restart-${Date.now().toString(36)}`;
let cluster: Reachable;
let shop: Project;

describeOnCluster("etcd3 in workloads of the cluster's own program, with users", describeRestarts, withoutEtcd3Image);

function describeRestarts(): void {
  const inOrder = steps();
  const step = (name: string, body: () => Promise<void>): void => inOrder(name, body, STEP_MS);

  beforeAll(async () => {
    cluster = clusterIn(namespace, 1);
    await cluster.kube.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    await putUserSecret(cluster.kube, namespace, "root", { name: "root", password: "correct-horse-battery-staple" });
    shop = await Project.create({ main: "index.js", program: program(namespace), packageManager: "npm", linked: true });
    await shop.pulumi("stack", "init", "dev");
  }, STEP_MS);
  afterAll(async () => {
    await cluster.kube.delete("v1", "Namespace", namespace);
    shop?.remove();
  });

  step("workloads that do not exist yet do not block the creation", async () => {
    await shop.pulumi("up", "--yes");
    await allWrite();
  });

  step("a CA rotation restarts each once, and then their old certificate is refused", async () => {
    await copySecret(cluster, SECRET, "previous-orders");
    await shop.pulumi("config", "set", "generation", "2");
    await expectOneRestart();
    expect(await portsOpenTo(cluster, "previous-orders")).toEqual([]);
  });

  step(
    "after a renewal, trust holds until the loaded certificate ends, and the next update restarts each once",
    async () => {
      const loaded = await certificateEnd();
      await renew(cluster.kube, namespace, SECRET);
      expect(await certificateEnd()).toBeGreaterThan(loaded);
      await shop.pulumi("refresh", "--yes");
      expect(await trustHoldsUntil()).toBe(loaded);
      await expectOneRestart();
      expect(await trustHoldsUntil()).toBe(await certificateEnd());
    },
  );

  step("the restarts leave no difference after a refresh", async () => {
    await shop.pulumi("preview", "--diff", "--expect-no-changes", "--refresh");
  });

  step("an application that does not become ready stops the update, and a revert leaves no difference", async () => {
    const logs = await logsDuring(cluster, stopAndRevert);
    for (const name of NAMES) expect(refusedHandshakes(logs, name)).toEqual({ own: [], members: [] });
    await shop.pulumi("preview", "--diff", "--expect-no-changes");
  });
}

async function stopAndRevert(): Promise<void> {
  const { kube } = cluster;
  const before = await readTrust(cluster);
  await kube.apply({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "storefront", namespace },
    data: { NEVER_READY: "1" },
  });
  await shop.pulumi("config", "set-all", "--plaintext=generation=3", "--plaintext=stepTimeout=45s");
  await expect(shop.pulumi("up", "--yes", "--skip-preview")).rejects.toThrow(
    /deployment\/storefront .*pod storefront-\S+ is not ready/,
  );
  expect((await readTrust(cluster))[0]).toHaveLength(2);
  await allWrite();

  // The application stays broken: the way back must not depend on its repair.
  await shop.pulumi("config", "set-all", "--plaintext=generation=2", "--plaintext=stepTimeout=2m");
  await shop.pulumi("up", "--yes");
  expect((await readTrust(cluster))[0]).toEqual(before[0]);
  await allWrite();
}

async function expectOneRestart(): Promise<void> {
  const planned = plannedRecord(await shop.preview()).filter((line) => line.includes("the application"));
  expect(planned).toEqual(RESTART.map((ref) => `restart the application ${ref}`));
  const logs = await logsDuring(cluster, () => shop.pulumi("up", "--yes", "--skip-preview").then(allWrite));
  for (const name of NAMES) expectUnrefused(logs, name, 1);
}

async function allWrite(): Promise<void> {
  const since = Date.now();
  for (const name of NAMES) {
    await eventually(
      `a write of ${name}`,
      60_000,
      async () => (await writeTimes(cluster, "https", `orders/${name}/`)).at(-1)! > since,
    );
  }
}

async function certificateEnd(): Promise<number> {
  const data = (await cluster.kube.get("v1", "Secret", SECRET, namespace))!.data as { "tls.crt": string };
  return Date.parse(new X509Certificate(Buffer.from(data["tls.crt"], "base64")).validTo);
}

/** From the resource, because a refresh leaves the outputs of the stack as they are. */
async function trustHoldsUntil(): Promise<number> {
  const resources: { type: string; outputs: { trustHoldsUntil: string } }[] = JSON.parse(
    await shop.pulumi("stack", "export"),
  ).deployment.resources;
  return Date.parse(resources.find(({ type }) => type.endsWith(":Membership"))!.outputs.trustHoldsUntil);
}
