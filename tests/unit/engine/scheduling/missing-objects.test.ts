import "../../../simulation/world/quick";
import { describeProblem } from "../../../../config";
import { checkPodObjects } from "../../../../engine/checks";
import { Cluster } from "../../../../engine/cluster";
import { awaitPodObjects, memberReferences, missingObjects } from "../../../../engine/scheduling";
import { renderBackup } from "../../../../manifests";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";
import { addSecret, fromSecret, sidecar, withoutObjects } from "./pod-objects-setup";

const variable = (valueFrom) => sidecar({ env: [{ name: "A", valueFrom }] });
const mounted = (volume) => sidecar({ volumeMounts: [{ name: "v", mountPath: "/v" }] }, [{ name: "v", ...volume }]);
const items = (key) => [{ key, path: "file" }];

/** In a namespace with a Secret and a ConfigMap named `there`, and with nothing named `absent`. */
function inNamespace(spec, ask, prepare = (_) => {}) {
  const { world, faults } = new Scenario(spec);
  withoutObjects(world, "absent");
  addSecret(world, "there", { a: "" });
  world.configMaps.set("there", { metadata: { name: "there" }, data: { a: "" }, binaryData: { b: "" } });
  prepare(world);
  return faults.run((ports) => ask(new Cluster(ports, spec)));
}

const missing = (spec, prepare?) =>
  inNamespace(
    spec,
    async (cluster) => (await missingObjects(cluster, memberReferences(spec))).map(describeProblem),
    prepare,
  );

test.each([
  ["serviceAccountName", { pod: { serviceAccountName: "absent" } }],
  ["priorityClassName", { pod: { serviceAccountName: "there", priorityClassName: "absent" } }],
  ["sidecars[0].envFrom[0].secretRef.name", fromSecret("absent")],
  [
    "initContainers[0].envFrom[0].configMapRef.name",
    { pod: { initContainers: [{ name: "a", image: "a", envFrom: [{ configMapRef: { name: "absent" } }] }] } },
  ],
  ["sidecars[0].env[0].valueFrom.secretKeyRef.name", variable({ secretKeyRef: { name: "absent", key: "a" } })],
  ["sidecars[0].env[0].valueFrom.secretKeyRef.key", variable({ secretKeyRef: { name: "there", key: "b" } })],
  ["sidecars[0].env[0].valueFrom.configMapKeyRef.key", variable({ configMapKeyRef: { name: "there", key: "b" } })],
  ["volumes[0].secret.secretName", mounted({ secret: { secretName: "absent" } })],
  ["volumes[0].configMap.items[0].key", mounted({ configMap: { name: "there", items: items("c") } })],
  [
    "volumes[0].projected.sources[0].secret.name",
    mounted({ projected: { sources: [{ secret: { name: "absent" } }] } }),
  ],
  [
    "volumes[0].persistentVolumeClaim.claimName",
    sidecar({}, [{ name: "v", persistentVolumeClaim: { claimName: "absent" } }]),
  ],
])("pod.%s is found missing", async (path, config) => {
  expect(await missing(plainSpec(3, config))).toEqual([expect.stringContaining(`etcd:pod.${path} = `)]);
});

test.each([
  ["an optional Secret", plainSpec(3, variable({ secretKeyRef: { name: "absent", key: "a", optional: true } }))],
  ["a binary key in a volume", plainSpec(3, mounted({ configMap: { name: "there", items: items("b") } }))],
  ["a volume that nothing mounts", plainSpec(3, sidecar({}, [{ name: "v", secret: { secretName: "absent" } }]))],
  ["a pull secret", plainSpec(3, { pod: { imagePullSecrets: [{ name: "absent" }] } })],
  ["the cluster's own certificate", tlsSpec(3, mounted({ secret: { secretName: "db-client-cert" } }))],
  ["the cluster's own trust bundle", tlsSpec(3, mounted({ configMap: { name: "db-trust-bundle" } }))],
  ["a field of the wrong shape", plainSpec(3, sidecar({ env: "x", envFrom: [null], volumeMounts: [1] }))],
])("%s keeps no pod from starting", async (_, spec) => {
  expect(await missing(spec)).toEqual([]);
});

test("what the deployer may not see counts as present", async () => {
  const spec = plainSpec(3, { pod: { ...fromSecret("absent").pod, serviceAccountName: "absent" } });
  const forbid = ({ forbidden }) =>
    ["get secrets", "create pods", "get serviceaccounts"].map((each) => forbidden.add(each));
  expect(await missing(spec)).toHaveLength(2);
  expect(await missing(spec, forbid)).toEqual([]);
});

test("without a dry run, a ServiceAccount is read", async () => {
  const spec = plainSpec(3, { pod: { serviceAccountName: "other" } });
  const ask = ({ ports }) => {
    const kube = override(ports.kube, { get: async () => undefined });
    return missingObjects(new Cluster({ ...ports, kube }, spec), memberReferences(spec));
  };
  expect(await inNamespace(spec, ask, (world) => world.forbidden.add("create pods"))).toHaveLength(1);
});

describe("a preview", () => {
  const check = (spec, use, prepare?) =>
    inNamespace(spec, (cluster) => checkPodObjects(cluster, { makesPods: true, restores: false, ...use }), prepare);
  const member = plainSpec(3, fromSecret("absent"));
  const backup = { schedule: "@daily", s3: { bucket: "backups", serviceAccountName: "absent" } };

  test("refuses a missing object only if the program cannot create it, and pods are to come", async () => {
    await expect(check(member, { createsNoObjects: true })).rejects.toThrow(/no such Secret.*`dependsOn`/);
    expect(await check(member, {})).toEqual({ notes: [expect.stringContaining("no such Secret")], warnings: [] });
    expect((await check(member, { createsNoObjects: true, makesPods: false })).warnings).toHaveLength(1);
  });

  test.each([
    ["backup.s3.serviceAccountName", { backup }],
    ["jobs.priorityClassName", { backup: { schedule: "@daily" }, jobs: { priorityClassName: "absent" } }],
  ])("refuses a new %s, and only warns of one that the schedule has", async (path, config) => {
    const spec = plainSpec(3, config);
    const [cronJob] = renderBackup(spec);
    const schedule = (world) => world.surroundings.set(`CronJob/${cronJob.metadata.name}`, cronJob);
    await expect(check(spec, { createsNoObjects: true })).rejects.toThrow(path);
    expect((await check(spec, { createsNoObjects: true }, schedule)).warnings).toEqual([expect.stringContaining(path)]);
    expect(await check(spec, {})).toEqual({ notes: [expect.stringContaining(path)], warnings: [] });
  });
});

describe("an update", () => {
  test.each([
    ["ServiceAccount", { pod: { serviceAccountName: "absent" } }],
    ["Secret", fromSecret("absent")],
  ])("with a missing %s writes no template, and the corrected config is accepted", async (kind, config) => {
    const scenario = await Scenario.settled(plainSpec());
    withoutObjects(scenario.world, "absent");
    const before = structuredClone(scenario.world.workload.object);
    await expect(scenario.once(plainSpec(3, config))).rejects.toThrow(`there is no such ${kind}`);
    expect([scenario.world.workload.object, scenario.invariants.evictions]).toEqual([before, []]);
    const corrected = plainSpec(3, { pod: { serviceAccountName: "there" } });
    await scenario.once(corrected);
    scenario.checkReached(corrected);
  });

  test("waits for a Secret that the program creates meanwhile", async () => {
    const scenario = await Scenario.settled(plainSpec());
    const spec = plainSpec(3, fromSecret("late"));
    scenario.world.timeline.after(20_000, () => addSecret(scenario.world, "late"));
    const { preview } = await scenario.once(spec);
    expect(preview.notes.join(" ")).toContain("secretRef.name");
    scenario.checkReached(spec);
  });

  test("stops no further member once the Secret is deleted", async () => {
    const scenario = await Scenario.settled(plainSpec());
    const { secrets } = scenario.world;
    addSecret(scenario.world, "there");
    const get = secrets.get.bind(secrets);
    secrets.get = (name) => (scenario.invariants.evictions.length > 0 ? undefined : get(name));
    await expect(scenario.once(plainSpec(3, fromSecret("there")))).rejects.toThrow("there is no such Secret");
    expect(scenario.invariants.evictions).toHaveLength(1);
  });
});

test.each(["objects", "admission"])("with `%s` skipped, a missing object is a warning, and is not waited for", (name) =>
  inNamespace(plainSpec(3, { ...fromSecret("absent"), rollout: { skipChecks: [name] } }), async (cluster) => {
    const found = await checkPodObjects(cluster, { makesPods: true, restores: false, createsNoObjects: true });
    expect(found).toEqual({ notes: [], warnings: [expect.stringContaining("there is no such Secret")] });
    await awaitPodObjects(cluster);
  }),
);
