import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describeOnCluster, eventually, onScenario } from "../harness";
import { makeIssuer } from "../harness/certificates/issuers";
import { etcdctl } from "../harness/load/etcdctl";
import { backUpOnRequest, snapshotsOf, takeSnapshot } from "../harness/operations/snapshots";
import { runCommand } from "../harness/program/command";
import { slowDown } from "./slow-disk";

interface Row {
  operation: string;
  seconds: number;
  /** A line that the update has printed while it waited. */
  shown: string | undefined;
}

const BYTES = 4e9;
const KEYS = Math.ceil(BYTES / 65_536);
const LONG_MS = 30 * 60_000;

/** Slow enough for a defragmentation to outlast `rollout.stepTimeout`. */
const SLOW = 12e6;

describeOnCluster("4 GB of data, and the default timeouts", () => {
  const { step, current } = onScenario({ name: "large", replicas: 1, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "other-ca");
    await backUpOnRequest(scenario);
    await scenario.stack.unset("etcd:rollout");
    await scenario.stack.set({ "etcd:settings.quota": "6Gi", "etcd:storage.size": "16Gi" });
  });
  const rows: Row[] = [];
  let size = "";
  afterAll(() => {
    process.stderr.write(`${JSON.stringify({ size, rows }, undefined, 1)}\n`);
  });

  async function timed(operation: string, run: () => Promise<string>) {
    const start = Date.now();
    const log = await run();
    const shown = [...log.matchAll(/(?:etcd-\d|the test restore|the (?:snapshot|data|current))[^\n]* \(\d+ s\)/g)].at(
      -1,
    )?.[0];
    rows.push({ operation, seconds: Math.round((Date.now() - start) / 1000), shown });
    return { ...rows.at(-1)!, log };
  }

  async function update(operation: string, settings: Record<string, string>) {
    const { stack, folder } = current();
    await stack.set(settings);
    const log = join(folder, `up-${rows.length}.txt`);
    const row = await timed(operation, async () => {
      const running = stack.startUp(log);
      await eventually("the update to end", LONG_MS, async () => running.code !== undefined);
      await running.succeed();
      return readFileSync(log, "utf8");
    });
    await expectWhole();
    return row;
  }

  /** Every member has every key, and Kubernetes has killed none. */
  async function expectWhole() {
    const scenario = current();
    for (const member of scenario.members) {
      const one = Object.assign(Object.create(scenario), { members: [member] });
      const answer = await etcdctl(one, "https", "get", "large/", "--prefix", "--count-only", "--write-out=fields");
      expect(answer).toContain(`"Count" : ${KEYS}`);
    }
    const pods = await scenario.kube.list("v1", "Pod", scenario.namespace);
    const statuses = pods.flatMap(({ status }) => (status as { containerStatuses?: object[] }).containerStatuses ?? []);
    for (const status of statuses) expect(status).toMatchObject({ restartCount: 0 });
  }

  step(
    "one member is filled and gets TLS, and the volume for snapshots follows the quota",
    async () => {
      const scenario = current();
      const { stack, kube, namespace, members, environment } = scenario;
      await stack.up({ skipPreview: true });
      const claim = await kube.get("v1", "PersistentVolumeClaim", "etcd-backups", namespace);
      expect(claim?.spec).toMatchObject({ resources: { requests: { storage: "60Gi" } } });
      const fill = [process.execPath, join(__dirname, "fill.js"), `http://${members[0]!.address}`, String(BYTES)];
      const filled = await runCommand([...environment.inNetwork, ...fill], {
        env: environment.variables,
        timeoutMs: LONG_MS,
      });
      expect(filled).toMatchObject({ code: 0 });
      const status = JSON.parse(await etcdctl(scenario, "http", "endpoint", "status", "--write-out=json"));
      size = `${(status[0].Status.dbSize / 1e9).toFixed(1)} GB`;
      await scenario.addTls();
      await update("add TLS to one member", {});
    },
    LONG_MS,
  );

  // A restore into three members would add the other two as the next step does.
  step(
    "a snapshot is taken, and restored",
    async () => {
      const scenario = current();
      await timed("take a snapshot", async () => {
        await takeSnapshot(scenario, "first", LONG_MS);
        return "";
      });
      const [snapshot = ""] = await snapshotsOf(scenario);
      await etcdctl(scenario, "https", "del", "large/1");
      await update("restore it into one member", { "etcd:backup.restore.snapshot": snapshot });
    },
    LONG_MS,
  );

  step(
    "two members join",
    async () => {
      await current().stack.unset("etcd:backup.restore");
      current().resize(3);
      await update("from one member to three", { "etcd:replicas": "3" });
    },
    LONG_MS,
  );

  step(
    "the CA is rotated",
    async () => {
      await update("rotate the CA", { "etcd:tls.issuerRef.name": "other-ca" });
    },
    LONG_MS,
  );

  step(
    "a defragmentation outlasts the step's timeout on a slow disk, and no member is killed",
    async () => {
      const speedUp = await slowDown(current(), "etcd-1", SLOW);
      const operation = `defragment three members, one with a disk of ${SLOW / 1e6} MB/s`;
      const { seconds, log } = await update(operation, { "etcd:maintenance.defragment": "1" }).finally(speedUp);
      expect(seconds).toBeGreaterThan(300);
      expect(log).toMatch(/etcd-1 is defragmenting its database \(\d+ s\)/);
    },
    LONG_MS,
  );
});
