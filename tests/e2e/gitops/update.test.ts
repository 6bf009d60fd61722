import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { toYaml } from "../../../commands/synth/yaml";
import { earlierRenderings } from "../../../commands/update/earlier-configs";
import { isBootstrap } from "../../../construct/lock";
import { firstObjects } from "../../../construct/objects";
import { finalStage, openBootstrap } from "../../../manifests";
import { describeOnCluster, eventually, onScenario } from "../harness";
import { expectNoFailures } from "../harness/cases/clients";
import { LeakedCopy } from "../harness/certificates/leaked-copy";
import { environment } from "../harness/cluster/environment";
import { putUserSecret } from "../harness/cluster/user-secret";
import { restarts } from "../harness/evidence/timeline";
import { kubectl } from "../harness/faults/nodes";
import { etcdctl } from "../harness/load/etcdctl";
import { underLoad } from "../harness/operations/under-load";
import { V3_6, V3_7, withoutImages } from "../harness/operations/versions";
import { Cdk8sProject, COMMIT, KUBECTL } from "../harness/program/cdk8s-project";
import { ArgoCd } from "./argocd";

const STEP_MS = 20 * 60_000;
const ROOT = { name: "root", password: "7d1b9e3c5a8f2c4e6b0d7a9f" };

let project: Cdk8sProject;

describeOnCluster(
  "a cdk8s app and pulumi-etcd-update",
  () => {
    beforeAll(async () => {
      project = new Cdk8sProject(environment().variables);
      await project.install();
    }, STEP_MS);
    afterAll(() => project.remove());

    describe("under Argo CD", () => describeLife("argocd"));
    describe("with kubectl apply", () => describeLife("kubectl"));
    describe("that has applied TLS without a lock file", describeRepair);
  },
  withoutImages,
);

function release(version: string) {
  const { image } = environment();
  return image ? { image: image.replace(/:[^:/]*$/, `:v${version}`) } : { version };
}

function describeLife(pipeline: "argocd" | "kubectl") {
  let argo: ArgoCd | undefined;
  afterAll(() => argo?.stop());
  const { step, current } = onScenario({ name: pipeline, replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    project.begin(scenario),
  );
  const apply = () => (argo ? `${COMMIT} && ${argo.refresh}` : KUBECTL);
  const flags = () => ["--yes", "--timeout", "3m", "--apply", apply()];
  // No snapshot is due, so none binds their PVC.
  const base = () => ({ ...release(V3_6), backup: { schedule: "0 3 1 6 *", image: environment().shellImage } });
  const tls = (generation: number, orders = 1) => ({
    tls: { issuer: { generation }, clients: [{ name: "orders", reloads: true, generation: orders }] },
  });
  const initial = () => ({ ...base(), ...(pipeline === "kubectl" && tls(1)) });

  step(
    `compiles, and creates a cluster ${pipeline === "kubectl" ? "with" : "without"} TLS in the namespace of its chart`,
    async () => {
      project.setProps({ ...initial(), new: true });
      await project.shell("npx tsc --noEmit");
      await project.shell(pipeline === "argocd" ? COMMIT : KUBECTL);
      argo = pipeline === "argocd" ? new ArgoCd(current()) : undefined;
      await argo?.start(project.folder, { syncOptions: ["ServerSideApply=true"], tracking: "label" });
      await current().membersUp();
      await kubectl(current(), "-n", current().namespace, "wait", "--for=create", "configmap/later", "--timeout=2m");
      project.setProps(initial());
      await project.update(flags());
      await argo?.awaitSyncedAndHealthy();
    },
    STEP_MS,
  );

  function change(title: string, from, to, props: () => object, count: number, before?: () => Promise<unknown>) {
    step(
      `${title}, while clients keep their locks and lose no write`,
      async () => {
        const scenario = current();
        project.setProps({ ...base(), ...props() });
        const seen = await underLoad(scenario, title.replaceAll(" ", "-"), { from, to }, async () => {
          await before?.();
          return project.update(flags());
        });
        expectNoFailures(seen);
        expect(seen.lost).toEqual([]);
        expect(restarts(seen.pods)).toHaveLength(count);
        expect(seen.output).not.toMatch(/pulumi (up|refresh|config)/);
        await expectPatched();
        await expectNoSecretIn(["etcd.lock.json", "dist/shop.k8s.yaml"]);
        await argo?.awaitSyncedAndHealthy();
        expect((await project.update(["--yes", "--apply", "false"])).output).toContain("No changes.");
      },
      STEP_MS,
    );
  }

  async function expectPatched() {
    const { kube, namespace, members } = current();
    for (const { name } of members) {
      const { spec } = await kube.get("v1", "Pod", name, namespace);
      expect([
        spec.terminationGracePeriodSeconds,
        spec.containers[0].env.filter((each) => each.name === "TEAM").length,
      ]).toEqual([47, 1]);
    }
  }

  async function expectNoSecretIn(files: string[]) {
    const text = files.map((file) => readFileSync(join(project.folder, file), "utf8")).join();
    expect(text).not.toContain("PRIVATE KEY");
    for (const { bytes } of await current().secrets()) expect(text.includes(bytes.toString("base64"))).toBe(false);
  }

  /** Changed props alone change nothing, and a run that is killed is continued. */
  async function applyAndKill() {
    const generation = () =>
      kubectl(current(), "-n", current().namespace, "get", "statefulset/etcd", "-o", "jsonpath={.metadata.generation}");
    const before = await generation();
    expect((await project.shell(apply())).output).toContain("Run `npx pulumi-etcd-update`");
    await argo?.awaitSyncedAndHealthy();
    expect(await generation()).toBe(before);
    const killed = project.startUpdate(flags());
    await eventually(
      "the second restart",
      300_000,
      async () => killed.output.includes("(2 of 3)") || killed.code !== undefined,
    );
    killed.kill();
    await current().membersUp();
  }

  /** Argo CD claims the members' PVCs once their StatefulSet is gone, so it takes a second sync to prune them. */
  async function removeFromRepository() {
    const { kube, namespace, members } = current();
    const commitOnly = (value: string) => {
      const left = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "later", namespace }, data: { value } };
      writeFileSync(join(project.folder, "dist/shop.k8s.yaml"), JSON.stringify(left));
      return project.shell(`git commit -qam ${value} && ${argo.refresh}`);
    };
    await commitOnly("first");
    await kubectl(current(), "-n", namespace, "wait", "--for=delete", "statefulset/etcd", "--timeout=2m");
    await commitOnly("second");
    const claims = members.map(({ name }) => `data-${name}`);
    await argo.awaitSkippedPruning(claims);
    for (const name of claims) {
      const { metadata } = await kube.get("v1", "PersistentVolumeClaim", name, namespace);
      expect(metadata.deletionTimestamp).toBeUndefined();
    }
  }

  function revoke(props: () => object) {
    let copy: LeakedCopy;
    afterAll(() => copy?.stop());
    change("revokes a certificate", "https", "https", props, 3, async () => {
      copy = await LeakedCopy.of(current(), "etcd-client-orders-cert");
      await copy.watch("e2e/");
    });
    step("has ended the watch of its copy", async () => {
      const before = copy.lastEventAt;
      await etcdctl(current(), "https", "put", "e2e/late", "1");
      expect(await copy.readableThrough("e2e/late")).toEqual([]);
      expect(copy.lastEventAt).toBe(before);
      copy.stop();
    });
  }

  if (pipeline === "argocd") {
    change("adds TLS", "http", "https", () => tls(1), 6, applyAndKill);
    revoke(() => tls(1, 2));
    change("rotates the CA", "https", "https", () => tls(2, 2), 6);
    step("keeps the volumes when the cluster is removed from the repository", removeFromRepository, STEP_MS);
    return;
  }

  change("upgrades etcd", "https", "https", () => ({ ...tls(1), ...release(V3_7) }), 3);
  // kubectl does not prune, so the command must delete the objects for TLS.
  change("removes TLS", "https", "http", () => release(V3_7), 6);

  step("leaves nothing of TLS", async () => {
    const names = await kubectl(
      current(),
      "-n",
      current().namespace,
      "get",
      "certificates,issuers,secrets,configmaps",
      "-o",
      "name",
    );
    expect(names.split("\n").filter((name) => /etcd-(issuer|server|peer|client|trust)/.test(name))).toEqual([]);
  });
}

function describeRepair() {
  const { step, current } = onScenario({ name: "too-early", replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    project.begin(scenario),
  );
  const compacting = { settings: { autoCompaction: { retention: "1h" } } };
  const tls = { tls: { issuer: {} } };
  const apply = "npx cdk8s synth && kubectl apply --server-side -f dist";

  /** Applies what an earlier release rendered without a lock file, and without `defaults: 2`. */
  async function applyUnlocked(props: object, isNew = false) {
    const { lock, ...config } = project.setProps(props);
    const source = { lock, config, chartNamespace: current().namespace, validate: false };
    const first = earlierRenderings(source).find(({ hasPodDefaults }) => !hasPodDefaults);
    const open = openBootstrap(first.spec, finalStage(first.spec).peer);
    const objects = firstObjects(first).map((each) =>
      isNew && isBootstrap(each, first.spec) ? { ...each, data: open } : each,
    );
    writeFileSync(join(project.root, "unlocked.yaml"), toYaml(objects, []));
    await project.shell("kubectl apply --server-side -f ../unlocked.yaml");
  }

  step(
    "is repaired after all pods were recreated, and then gets users",
    async () => {
      const scenario = current();
      await applyUnlocked({}, true);
      await scenario.membersUp();
      await etcdctl(scenario, "http", "put", "order", "paid");
      await applyUnlocked(tls);
      await kubectl(
        scenario,
        "-n",
        scenario.namespace,
        "wait",
        "--for=condition=Ready",
        "certificate",
        "--all",
        "--timeout=90s",
      );
      await kubectl(scenario, "-n", scenario.namespace, "delete", "pods", "--all");
      await sleep(15_000);
      expect((await scenario.pods()).filter(({ ready }) => ready)).toEqual([]);

      project.setProps({ ...compacting, ...tls });
      expect((await project.update(["--yes"], 1)).output).toContain("--write-lock");
      await project.update(["--write-lock", "--yes", "--apply", apply]);
      expect(await etcdctl(scenario, "https", "get", "order", "--print-value-only")).toBe("paid\n");

      await putUserSecret(scenario.kube, scenario.namespace, "root", ROOT);
      const auth = {
        secretName: "root",
        enabled: true,
        users: [{ name: "orders", permissions: [{ prefix: "/orders/" }] }],
      };
      project.setProps({
        ...compacting,
        tls: { issuer: {}, clients: [{ name: "orders" }] },
        auth,
      });
      await project.update(["--yes", "--apply", apply]);
      expect(await etcdctl(scenario, "https", "auth", "status")).toContain("Authentication Status: true");
      await project.update(["--preview", "--expect-no-changes"]);
    },
    STEP_MS,
  );
}
