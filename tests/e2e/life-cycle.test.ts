import { describeCreation, describeOnCluster, eventually, isRelease, onScenario, type Scenario } from "./harness";
import type { Kind } from "./harness/cluster/kube";
import { etcdctl } from "./harness/load/etcdctl";
import { backUpOnRequest, claimsOf, newSnapshot, restore } from "./harness/operations/snapshots";
import { addUsers, BY_CERTIFICATE, expectUsers } from "./harness/operations/users";
import { previewTraffic } from "./harness/program/traffic";

const DAY_MS = 86_400_000;
const APPLICATION = `etcd-client-${BY_CERTIFICATE}-cert`;

/** Kinds that `pulumi destroy` must delete. Volumes and their claims stay on purpose. */
const KINDS: Kind[] = [
  ["v1", "Pod"],
  ["v1", "Service"],
  ["v1", "Secret"],
  ["apps/v1", "StatefulSet"],
  ["policy/v1", "PodDisruptionBudget"],
  ["cert-manager.io/v1", "Certificate"],
];

describeOnCluster("a cluster with mTLS of a ClusterIssuer, users and backups, from its creation to its end", () => {
  const options = { name: "tls", replicas: 1, issuerKind: "ClusterIssuer", restricted: true } as const;
  const { step, current } = onScenario(options, async (scenario) => {
    await scenario.addTls();
    await scenario.stack.set({ "etcd:tls.clients[0].name": BY_CERTIFICATE });
    await addUsers(scenario);
    await backUpOnRequest(scenario);
  });

  describeCreation("created with TLS", step, current, "https", {
    furtherObjects: [`Certificate ${APPLICATION}`, `Secret ${APPLICATION}`],
  });

  step(
    "says in preview and outputs until when trust holds without an update, and a refresh does not change this",
    async () => {
      const { stack } = current();
      const outputs = await stack.outputs<{ trustHoldsUntil: string; trust: string[] }>();
      // No update restarts the application, whose certificate is valid for 90 days.
      expect(Date.parse(outputs.trustHoldsUntil) - Date.now()).toBeGreaterThan(89 * DAY_MS);
      expect(Date.parse(outputs.trustHoldsUntil) - Date.now()).toBeLessThan(91 * DAY_MS);
      // The CA, the three leaves, and that of the application.
      expect(outputs.trust).toHaveLength(5);
      const { stdout } = await stack.preview();
      expect(stdout).toContain(`has loaded expires on ${outputs.trustHoldsUntil.slice(0, 16)}Z`);
      expect((await stack.refresh()).stdout).not.toMatch(/dynamic\/etcd:\w+.* updated?\b/);
      expect(await stack.outputs()).toMatchObject(outputs);
      const { connections, requests } = await previewTraffic(stack);
      // One to the API server, and two for each member.
      expect(connections).toBe(3);
      expect(requests.length).toBeGreaterThan(10);
      expect(requests.length).toBeLessThanOrEqual(35);
    },
    240_000,
  );

  const ctl = (...args: string[]) => etcdctl(current(), "https", ...args);

  step(
    isRelease
      ? "grows to three members, returns to a snapshot, and has a member replaced at once"
      : "returns to a snapshot",
    async () => {
      const scenario = current();
      await ctl("put", "order", "paid");
      if (isRelease) await grow(scenario);
      const snapshot = await newSnapshot(scenario);
      await ctl("put", "order", "lost");
      expect(await restore(scenario, snapshot)).toMatch(/set etcd:backup.restore.snapshot: \S+-before-restore.db/);
      if (isRelease) await replaceFirst(scenario);
      expect(await ctl("get", "order", "--print-value-only")).toBe("paid\n");
      expect(await claimsOf(scenario)).toEqual([...scenario.members.map(({ name }) => `data-${name}`), "etcd-backups"]);
      await expectUsers(scenario, APPLICATION);
    },
    900_000,
  );

  step(
    "leaves only the Secrets with the passwords when it is destroyed",
    async () => {
      expect(await current().stack.resourceCount()).toBeGreaterThan(10);
      await current().stack.destroy();
      // Pods take a while to end after their workload is deleted.
      const { kube, namespace } = current();
      await eventually("everything to be deleted", 60_000, async () => {
        const left = await kube.listKinds(KINDS, namespace);
        expect(left.map(({ metadata }) => metadata.name).sort()).toEqual(["user-app", "user-root"]);
        return true;
      });
      const bundle = await kube.get("v1", "ConfigMap", "etcd-trust-bundle", namespace);
      expect(bundle).toBeUndefined();
      expect(await current().stack.resourceCount()).toBe(0);
    },
    600_000,
  );
});

async function grow(scenario: Scenario): Promise<void> {
  await scenario.stack.set({ "etcd:replicas": "3" });
  await scenario.stack.up({ skipPreview: true });
  scenario.resize(3);
}

async function replaceFirst(scenario: Scenario): Promise<void> {
  const memberList = async () => (await etcdctl(scenario, "https", "member", "list")).split("\n");
  const before = await memberList();
  await scenario.stack.set({ "etcd:rollout.replace": "etcd-0" });
  await scenario.stack.up({ skipPreview: true });
  const others = (await memberList()).filter((line) => !before.includes(line));
  expect(others).toEqual([expect.stringContaining("started, etcd-0")]);
}
