import "../../../../simulation/world/quick";
import type { EtcdSpec } from "../../../../../config";
import { Failure } from "../../../../../engine/ports";
import { type KubeObject, probeJob } from "../../../../../manifests";
import { EngineKilled, killEverywhere, plainSpec, Scenario } from "../../../../simulation/world";
import { memberIds, replacing, upWith, type Wrap } from "../wrapped";

const inClass = (className?: string): EtcdSpec => plainSpec(3, { storage: { class: className } });
const REPLACE = replacing(plainSpec(), "db-1");
const BOTH: [string, EtcdSpec][] = [
  ["a replacement", REPLACE],
  ["a move", inClass("fast")],
];

async function settled(spec: EtcdSpec = plainSpec(), provisioner: string = "example.com/disks"): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  for (const name of ["standard", "fast"])
    scenario.world.surroundings.set(`StorageClass/${name}`, {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name },
      provisioner,
    });
  return scenario;
}

function leftovers({ world }: Scenario): unknown[] {
  return [world.jobs.get("db-probe"), world.volumes.object("db-probe")].filter(Boolean);
}

const withPodStatus =
  (status: object): Wrap =>
  ({ kube }) => ({
    kube: {
      list: async (...args) =>
        (await kube.list(...args)).map((each) => (args[3] === "job-name=db-probe" ? { ...each, status } : each)),
    },
  });

const neverRuns = withPodStatus({});
const neverReady = withPodStatus({ containerStatuses: [{ name: "probe", ready: false, state: { running: {} } }] });

const noQuota: Wrap = ({ kube }) => ({
  kube: {
    create: (object) =>
      object.kind === "Lease" ? kube.create(object) : Promise.reject(new Failure("forbidden", "exceeded quota")),
  },
});

describe.each(BOTH)("%s", (_, spec) => {
  test.each([
    ["the pod does not run", neverRuns],
    ["etcd does not become healthy on the volume", neverReady],
    ["the claim is refused", noQuota],
  ])("touches no member if %s", async (_, wrap) => {
    const scenario = await settled();
    const before = memberIds(scenario);
    await expect(upWith(scenario, spec, wrap)).rejects.toThrow("db-1 keeps its volume");
    expect(memberIds(scenario)).toEqual(before);
    expect(leftovers(scenario)).toEqual([]);
  });

  test("that is killed in a failing proof and reverted leaves nothing behind", async () => {
    const changes = await killEverywhere(async (kill) => {
      const scenario = await settled();
      const before = memberIds(scenario);
      scenario.disturb([kill]);
      const error = await upWith(scenario, spec, neverRuns).catch(String);
      if (String(error).includes("keeps its volume")) return { failures: [] };
      expect(error).toBe(String(new EngineKilled()));
      const { planned, recorded } = await scenario.once(plainSpec());
      expect(recorded).toEqual(planned);
      expect(leftovers(scenario)).toEqual([]);
      expect(memberIds(scenario)).toEqual(before);
      return { failures: ["killed"] };
    });
    expect(changes).toBeGreaterThan(5);
  }, 120_000);

  test("works without rights on Jobs, and warns", async () => {
    const scenario = await settled();
    scenario.world.forbidden.add("create jobs");
    const { preview } = await upWith(scenario, spec, neverRuns);
    expect(preview.warnings.join()).toContain("without a check");
    scenario.checkReached(spec);
  });

  test.each([
    ["Available", "8Gi", true],
    ["Available", "1Gi", false],
    ["Released", "8Gi", false],
  ])("onto static volumes makes no claim to try one (%s, %s)", async (phase, storage, works) => {
    const scenario = await settled(plainSpec(), "kubernetes.io/no-provisioner");
    const offer = {
      storageClassName: spec.storage.className ?? "standard",
      capacity: { storage },
      accessModes: ["ReadWriteOnce"],
    };
    const volume: KubeObject = {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: "spare" },
      spec: offer,
      status: { phase },
    };
    const update = upWith(scenario, spec, ({ kube }) => ({
      kube: {
        list: async (...args) => (args[1] === volume.kind ? [volume] : kube.list(...args)),
        create: (object) =>
          object.metadata.name === "db-probe"
            ? Promise.reject(new Failure("forbidden", "used up"))
            : kube.create(object),
      },
    }));
    expect(await update.then(() => "done", String)).toContain(works ? "done" : "no such PersistentVolume");
  });
});

test("a replacement whose proof has failed needs a new value", async () => {
  const scenario = await settled();
  await expect(upWith(scenario, REPLACE, neverRuns)).rejects.toThrow("write db-1/2");
  const { recorded, preview } = await scenario.once(REPLACE);
  expect(recorded).toEqual([]);
  expect(preview.warnings.join()).toContain("declined this value");
  expect((await scenario.once(replacing(REPLACE, "db-1/2"))).recorded).toContain("replace: promote db-1 to a voter");
  expect(leftovers(scenario)).toEqual([]);
});

test("somebody else's claim with the name of the probe stays", async () => {
  const scenario = await settled();
  scenario.world.surroundings.set("PersistentVolumeClaim/db-probe", {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "db-probe" },
  });
  expect((await scenario.once(REPLACE)).preview.warnings.join()).toContain("needs the name of PersistentVolumeClaim");
});

test("the pod of the probe is placed like a member, is small, and is no member to a Service", async () => {
  const pod = { nodeSelector: { disk: "ssd" }, priorityClassName: "high" };
  const { world } = await settled(plainSpec(3, { pod, resources: { limits: { cpu: "4", memory: "8Gi" } } }));
  const { spec } = probeJob(world.workload!.live().object, { id: "", mounts: true, isFullSize: false });
  expect(spec).toMatchObject({
    template: {
      metadata: { labels: { "app.kubernetes.io/component": "volume-probe" } },
      spec: { ...pod, containers: [{ resources: { limits: { cpu: "100m", memory: "256Mi" } } }] },
    },
  });
});

test("the probe writes as a member's user, after the init containers that prepare the volume", async () => {
  const mounting = (name, ...volumes) => ({
    name,
    image: "tools",
    volumeMounts: volumes.map((each) => ({ name: each, mountPath: `/${each}` })),
  });
  const pod = {
    securityContext: { runAsUser: 7, runAsGroup: 8, fsGroup: 9 },
    initContainers: [mounting("chown", "data", "script"), mounting("other", "cache")],
    volumes: ["script", "cache"].map((name) => ({ name, emptyDir: {} })),
  };
  const { object } = (await settled(plainSpec(3, { pod }))).world.workload!.live();
  const [member] = object.spec.template.spec.containers;
  expect(probeJob(object, { id: "", mounts: true, isFullSize: false }).spec.template.spec).toMatchObject({
    securityContext: pod.securityContext,
    initContainers: [{ name: "chown" }],
    containers: [{ securityContext: member.securityContext, volumeMounts: [member.volumeMounts[0]] }],
    volumes: [{ persistentVolumeClaim: { claimName: "db-probe" } }, { name: "script" }],
  });
});

test.each([...BOTH, ["a new member", plainSpec(5)]])("%s needs a volume that the data fits on", async (_, spec) => {
  const update = upWith(await settled(), spec, ({ etcd }) => ({
    etcd: { storage: async (...args) => ({ ...(await etcd.storage(...args)), size: 2 ** 34 }) },
  }));
  expect(await update.then(({ preview }) => preview.warnings.join(), String)).toContain("too small for the database");
});

test.each([
  ["the class of the template", "standard", inClass("standard")],
  ["no class", undefined, inClass()],
  ["the former class and a request for the member", "standard", replacing(inClass("standard"), "db-1")],
])("a move whose member has not started is reverted with %s", async (_, first, back) => {
  const scenario = await settled(inClass(first));
  scenario.disturb([{ kind: "kill-after", at: "addLearner" }]);
  await expect(scenario.once(inClass("fast"))).rejects.toThrow(EngineKilled);
  const { planned, recorded } = await scenario.once(back);
  expect(planned).toEqual([
    "replace: delete the volume of db-1",
    "replace: start db-1 on a new volume",
    "replace: promote db-1 to a voter",
  ]);
  expect(recorded).toEqual(planned);
  expect(scenario.world.volumes.classOf(1)).toBe("standard");
});

const backup = { schedule: "0 0 * * *", volume: { size: "1Gi" }, restore: { snapshot: "old.db" } };

test.each([
  ["a replacement", "fast", REPLACE, true],
  ["a restore", "fast", plainSpec(3, { backup }), true],
  ["a replacement", "standard", REPLACE, false],
])("%s notes the default class %s only if it has changed", async (_, storageClassName, spec, isNoted) => {
  const { preview } = await upWith(await settled(), spec, ({ kube }) => ({
    kube: {
      apply: async (object, options) =>
        options?.dryRun && object.kind === "PersistentVolumeClaim"
          ? { ...object, spec: { storageClassName } }
          : kube.apply(object, options),
    },
  }));
  expect(preview.notes.join().includes("get the default StorageClass")).toBe(isNoted);
});

test("without a proof, a claim that is always refused ends the update, and the next one continues", async () => {
  const scenario = await settled();
  scenario.world.forbidden.add("create jobs");
  await expect(upWith(scenario, inClass("fast"), noQuota)).rejects.toThrow("cannot be created: exceeded quota");
  await scenario.once(inClass("fast"));
  scenario.checkReached(inClass("fast"));
});
