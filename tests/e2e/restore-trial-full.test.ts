import { CLUSTER, describeOnCluster, eventually, onScenario, type Scenario } from "./harness";
import { putUserSecret } from "./harness/cluster/user-secret";
import { WORKLOAD } from "./harness/cluster/workload";
import { etcdctl } from "./harness/load/etcdctl";
import { backUpOnRequest, claimsOf, newSnapshot, onVolume, restore } from "./harness/operations/snapshots";
import { toVersion, V3_5, V3_6, V3_7, withoutImages } from "./harness/operations/versions";

const STEP_MS = 10 * 60_000;
const SNAPSHOT = "etcd:backup.restore.snapshot";

const uidsOf = async (scenario: Scenario) => (await scenario.pods()).map(({ uid }) => uid);

/** The value of the key `order`, and who answers at which revision. */
async function read(scenario: Scenario, ...flags: string[]) {
  const fields = await etcdctl(scenario, "http", "get", "order", "--write-out=fields", ...flags);
  const field = (name: string) => new RegExp(`"${name}" : "?(\\w+)`).exec(fields)?.[1];
  return { value: field("Value"), revision: Number(field("Revision")), cluster: field("ClusterID") };
}

/** The update must fail without touching the member, and leave nothing behind. */
async function failed(scenario: Scenario, settings: Record<string, string>): Promise<string> {
  const before = [await uidsOf(scenario), await claimsOf(scenario)];
  await scenario.stack.set(settings);
  const printed = await scenario.stack.upRefused();
  expect([await uidsOf(scenario), await claimsOf(scenario)]).toEqual(before);
  return printed;
}

describeOnCluster("data passes a trial before it replaces that of a member", describeTrials, withoutImages);

function describeTrials() {
  const { step, current } = onScenario({ name: "trial", replicas: 1, issuerKind: "Issuer" }, async (scenario) => {
    await toVersion(scenario, V3_5);
    await backUpOnRequest(scenario);
    await scenario.stack.set({ "etcd:settings.quota": "20Mi" });
    await scenario.stack.up({ skipPreview: true });
    await etcdctl(scenario, "http", "put", "order", "paid");
  });
  let first = "";
  let newest = "";

  for (const version of [V3_5, V3_6, V3_7]) {
    step(
      `etcd ${version} starts on a snapshot as another cluster, above every revision that clients have seen`,
      async () => {
        const scenario = current();
        // For 3.6, this is a snapshot of restored data without a write. For 3.7, an older one than the last restore's.
        newest = await newSnapshot(scenario);
        first ||= newest;
        await etcdctl(scenario, "http", "put", "order", "lost");
        const before = await read(scenario);
        await toVersion(scenario, version);
        await restore(scenario, version === V3_7 ? `${first}/again` : newest);
        const after = await read(scenario);
        expect(after).toMatchObject({ value: "paid", revision: before.revision + 1e9 });
        expect(after.cluster).not.toBe(before.cluster);
      },
      STEP_MS,
    );
  }

  step(
    "a snapshot of a newer release, or with one changed byte, stops nobody, and blocks no later update",
    async () => {
      const scenario = current();
      newest = await newSnapshot(scenario);
      await toVersion(scenario, V3_6);
      expect(await failed(scenario, { [SNAPSHOT]: newest })).toContain(`etcd ${V3_6} does not start on this data`);
      await toVersion(scenario, V3_7);
      await onVolume(scenario, `${CLUSTER}-backups`, `printf X | dd of=${newest} bs=1 seek=2000 conv=notrunc`);
      expect(await failed(scenario, { [SNAPSHOT]: `${newest}/2` })).toContain("its checksum is wrong");
      expect((await scenario.stack.up({ skipPreview: true })).stdout).toContain(`write ${newest}/3 to retry`);
    },
    STEP_MS,
  );

  step(
    "another number of members can be previewed after a failed restore, also after one of an earlier release",
    async () => {
      const { stack, kube, namespace } = current();
      const [apiVersion, kind] = WORKLOAD;
      const { metadata } = await kube.get(apiVersion, kind, CLUSTER, namespace);
      expect(metadata.annotations["pulumi.com/patchForce"]).toBeUndefined();
      await stack.set({ "etcd:replicas": "3" });
      expect((await stack.preview()).stdout).toContain("promote etcd-2");
      // Earlier releases left the field with a second manager.
      await kube.apply({ apiVersion, kind, metadata: { name: CLUSTER, namespace }, spec: { replicas: 1 } });
      expect((await stack.preview()).stdout).toContain("promote etcd-2");
      await stack.set({ "etcd:replicas": "1" });
    },
    STEP_MS,
  );

  step(
    "a snapshot of a full database needs a larger quota, and comes back without its alarm",
    async () => {
      const scenario = current();
      const fill = async () => {
        for (let key = 0; key < 250; key++) await etcdctl(scenario, "http", "put", `big/${key}`, "x".repeat(120_000));
      };
      await expect(fill()).rejects.toThrow("database space exceeded");
      const full = await newSnapshot(scenario);
      const settings = { [SNAPSHOT]: full, "etcd:settings.quota": "16Mi" };
      expect(await failed(scenario, settings)).toContain('etcd:settings.quota = "16Mi": allows 16 MiB');
      await scenario.stack.set({ "etcd:settings.quota": "64Mi" });
      expect(await restore(scenario, `${full}/2`)).toContain("disarmed its NOSPACE alarm");
      expect(await etcdctl(scenario, "http", "put", "order", "paid")).toBe("OK\n");
    },
    STEP_MS,
  );

  step(
    "users are those of the config, without TLS and without the passwords of then; the printed line leads back",
    async () => {
      const scenario = current();
      const { stack, kube, namespace } = scenario;
      const put = (name: string, password: string, former?: string) =>
        putUserSecret(kube, namespace, name, { name, password }, former);
      const withUsers = async (...names: string[]) => {
        const users = names.map((name) => ({ name, secretName: name, permissions: [{ prefix: "order" }] }));
        await stack.set({ "etcd:auth": JSON.stringify({ secretName: "root", enabled: true, users }) });
        await stack.up({ skipPreview: true });
      };
      for (const name of ["root", "app", "gone"]) await put(name, "leaked");
      await withUsers("app", "gone");
      const snapshot = await newSnapshot(scenario);
      await Promise.all([put("root", "new", "leaked"), put("app", "new")]);
      await withUsers("app");
      await put("root", "new");
      await etcdctl(scenario, "http", "--user=app:new", "put", "order", "shipped");
      const printed = await restore(scenario, snapshot);
      expect((await read(scenario, "--user=app:new")).value).toBe("paid");
      for (const name of ["root", "app", "gone"])
        await expect(read(scenario, `--user=${name}:leaked`)).rejects.toThrow("authentication failed");
      await restore(scenario, /set etcd:backup.restore.snapshot: (\S+\.db)/.exec(printed)![1]!);
      expect((await read(scenario, "--user=app:new")).value).toBe("shipped");
      await stack.preview({ expectNoChanges: true });
    },
    STEP_MS,
  );
}

describeOnCluster("a recovery reads the members' volumes before it deletes one", () => {
  const { step, current } = onScenario({ name: "survivor", replicas: 3, issuerKind: "Issuer" }, ({ stack }) =>
    stack.up({ skipPreview: true }),
  );

  /** The member does not start any more. */
  async function damage(scenario: Scenario, member: string, file: string): Promise<void> {
    await onVolume(scenario, `data-${member}`, `head -c 32768 /dev/urandom > x; mv x data/member/${file}`);
    await scenario.kube.delete("v1", "Pod", member, scenario.namespace);
    await eventually(`${member} to fail`, 120_000, async () => {
      const pod = await scenario.kube.get("v1", "Pod", member, scenario.namespace);
      return /"restartCount":[1-9]/.test(JSON.stringify(pod?.status));
    });
  }

  step(
    "of a stale, a damaged and a good database, only the good one is accepted",
    async () => {
      const scenario = current();
      await etcdctl(scenario, "http", "put", "order", "stale");
      await damage(scenario, "etcd-0", "wal/*.wal");
      await etcdctl(scenario, "http", "put", "order", "paid");
      await damage(scenario, "etcd-1", "snap/db");
      await scenario.stack.set({ "etcd:rollout.recover": "etcd-1" });
      expect(await scenario.stack.previewRefused()).toContain("Write etcd-2 instead");
      await damage(scenario, "etcd-2", "wal/*.wal");
      expect(await failed(scenario, { "etcd:rollout.recover": "etcd-1" })).toContain("missing or damaged");
      expect(await failed(scenario, { "etcd:rollout.recover": "etcd-0" })).toContain("etcd-2 has newer data");
      await scenario.stack.set({ "etcd:rollout.recover": "etcd-2" });
      await scenario.stack.up({ skipPreview: true });
      expect((await read(scenario)).value).toBe("paid");
      expect(await claimsOf(scenario)).toEqual(["data-etcd-0", "data-etcd-1", "data-etcd-2"]);
    },
    STEP_MS,
  );
});
