import "./world/quick";
import * as fc from "fast-check";
import { Cluster } from "../../engine/cluster";
import { Failure } from "../../engine/ports";
import { killEverywhere, plainSpec, Scenario } from "./world";
import { FIRST_MISTAKES, MISTAKES } from "./world/mistakes";
import { preview as previewOnly } from "./world/program";
import { searchParameters, THINNING } from "./world/search";

const ALL = { ...MISTAKES, ...FIRST_MISTAKES };
const CLAIMS = "data-db-0, data-db-1, data-db-2";
const issuer = (name) => ({ tls: { issuerRef: { name, kind: "Issuer" } } });
const config = (more = {}, replicas = 3) => plainSpec(replicas, { rollout: { stepTimeout: "1m" }, ...more });
const serving = ({ world }) => world.raft.members.filter((member) => world.available(member)).length;
const claimUids = ({ world }) => [0, 1, 2].map((each) => world.volumes.object(`data-db-${each}`)?.metadata.uid);

async function failed(wrong, right = config()) {
  const scenario = new Scenario(right);
  scenario.world.founding.matters = true;
  scenario.world.surroundings.set("Service/db", { kind: "Service", metadata: { name: "db" } });
  const error = await scenario.once(wrong).catch((thrown) => thrown);
  expect(error).toMatchObject({ message: expect.stringMatching(/./) });
  return Object.assign(scenario, { error });
}

async function forms(scenario, spec) {
  const result = await scenario.once(spec);
  scenario.checkReached(spec);
  await scenario.checkQuiet(spec, 1);
  expect([scenario.invariants.broken, serving(scenario)]).toEqual([[], spec.replicas]);
  expect(result.recorded).toEqual(result.planned);
  if (result.planned.some((step) => step.includes("never formed")))
    expect([...result.preview.notes, ...result.preview.warnings, ...result.warnings].join("\n")).not.toContain(
      "quorum",
    );
  return result;
}

/** As `pulumi destroy`, which keeps the claims. */
function destroy({ world, state }) {
  for (const pod of world.pods) world.deletePod(pod);
  world.workload = undefined;
  world.timeline.advance(10_000);
  world.configMaps.clear();
  state.storage = undefined;
  state.dynamic = new state.constructor().dynamic;
}

test.each([
  ["image", /^db-0, db-1, db-2 cannot start: the image .* cannot be pulled .*\nCorrect etcd:image/],
  ["node", /^db-0, db-1, db-2 cannot start: no node can run the pod .*\n.*etcd:resources.requests or etcd:pod/],
  [
    "class",
    /^PersistentVolumeClaim data-db-0, .* get no volume: etcd:storage.class = "absent".*existing one: standard/,
  ],
  ["domain", /^db-0, db-1, db-2 are running, but cannot reach each other .*corp.invalid\nSet etcd:clusterDomain/],
])("a creation with a wrong %s names the key, and the corrected config creates the cluster", async (name, message) => {
  const scenario = await failed(config(ALL[name]));
  expect(scenario.error.message).toMatch(message);
  const { planned } = await forms(scenario, config());
  expect(planned).toEqual([
    "stop the members, and create the cluster again, because it has never formed",
    `delete PersistentVolumeClaim ${CLAIMS}, which never held a write`,
  ]);
});

test("the first preview names a StorageClass that does not exist, and those that do", async () => {
  const scenario = new Scenario(config());
  const { preview } = await scenario.once(config({ storage: { class: "gp2" } }));
  expect(preview.warnings.join(" ").replace(/\s+/g, " ")).toMatch(
    /etcd:storage.class = "gp2": there is no such StorageClass.* existing one: standard \(the default\)/,
  );
});

test("the first preview says that Kubernetes has no default StorageClass", async () => {
  const scenario = new Scenario(config());
  scenario.world.founding.classes = () => [{ metadata: { name: "gp2" } }];
  const { preview } = await scenario.once(config());
  expect(preview.warnings.join(" ").replace(/\s+/g, " ")).toMatch(/storage.class: is not set.* existing one: gp2$/);
});

test("the first preview names the StorageClass for snapshots also if the members have volumes without one", async () => {
  const spec = config({ storage: { class: "static" }, backup: { schedule: "@daily", volume: { class: "gp2" } } });
  const scenario = new Scenario(spec);
  const claim = {
    kind: "PersistentVolumeClaim",
    metadata: { name: "data-db-0" },
    spec: { storageClassName: "static" },
  };
  scenario.world.surroundings.set("PersistentVolumeClaim/data-db-0", claim);
  const { warnings } = await scenario.faults.run((ports) => previewOnly(ports, spec, scenario.state));
  expect(warnings.join(" ").match(/etcd:\S+class/g)).toEqual(["etcd:backup.volume.class"]);
});

test("members that do not answer at all are no reason to blame DNS", async () => {
  const peers = jest.spyOn(Cluster.prototype, "peers").mockRejectedValue(new Failure("no-answer", "no answer"));
  const { error } = await failed(config(ALL.domain)).finally(() => peers.mockRestore());
  expect(error.message).toMatch(/^waited /);
});

test("an unchanged config leaves the members alone, also with a longer timeout", async () => {
  const scenario = await failed(config(ALL.image));
  const before = [claimUids(scenario), scenario.world.pods.map(({ uid }) => uid)];
  await expect(scenario.once(config({ ...ALL.image, rollout: { stepTimeout: "2m" } }))).rejects.toThrow("be pulled");
  expect([claimUids(scenario), scenario.world.pods.map(({ uid }) => uid)]).toEqual(before);
});

test("members that somebody has stopped start again, although Pulumi sees no difference", async () => {
  const scenario = await failed(config(ALL.flag));
  const { world } = scenario;
  world.changeWorkload({ ...world.workload.object, spec: { ...world.workload.object.spec, replicas: 0 } });
  world.kubelet.fatalFlags.clear();
  scenario.state.skipsWorkload = true;
  await scenario.once(config(ALL.flag));
  expect(serving(scenario)).toBe(3);
});

describe("volumes without proof", () => {
  test("stay if the correction does not concern them", async () => {
    const scenario = await failed(config(ALL.flag));
    const before = claimUids(scenario);
    await forms(scenario, config());
    expect(claimUids(scenario)).toEqual(before);
  });

  test.each([[{ storage: { size: "9Gi" } }], [issuer("ca-a")], [{ version: "3.6.17" }], [{ replicas: 5 }]])(
    "are not deleted for %j, and the printed commands lead on",
    async (change) => {
      const scenario = await failed(config(ALL.flag), config(change));
      const { world } = scenario;
      const before = claimUids(scenario);
      const { name, message } = await scenario.once(config(change)).catch((error) => error);
      expect([name, claimUids(scenario), world.replicas]).toEqual(["Refusal", before, 3]);
      expect(message).toMatch(new RegExp(`^etcd:${Object.keys(change)[0]}`));
      expect(message).toMatch(
        /kubectl -n \S+ scale statefulset db --replicas=0`, `kubectl -n \S+ delete pvc data-db-0 data-db-1 data-db-2\b/,
      );
      world.changeWorkload({ ...world.workload.object, spec: { ...world.workload.object.spec, replicas: 0 } });
      for (const claim of CLAIMS.split(", ")) world.volumes.deleteClaim(claim);
      world.timeline.advance(10_000);
      await forms(scenario, config(change));
    },
  );

  test.each(["running", "waiting for their image"])(
    "of a cluster that has formed after the timeout keep their data, with members %s",
    async (how) => {
      const scenario = await failed(config(ALL.flag));
      const { world } = scenario;
      world.kubelet.fatalFlags.clear();
      world.timeline.advance(60_000);
      expect(world.raft.committed).toBeGreaterThan(3);
      if (how !== "running") {
        world.kubelet.missingVolumes = () => "image";
        for (const pod of world.pods) world.deletePod(pod);
        world.timeline.advance(10_000);
      }
      for (const pod of world.pods) Object.assign(pod, { ready: false, readyFrom: Number.POSITIVE_INFINITY });
      const before = claimUids(scenario);
      await expect(scenario.once(config({ clusterDomain: "other.example" }))).rejects.toMatchObject({
        name: "Refusal",
      });
      expect([claimUids(scenario), world.replicas]).toEqual([before, 3]);
    },
  );
});

test("without the permission to delete claims, only a correction that needs it is refused", async () => {
  for (const name of ["image", "class"]) {
    const scenario = await failed(config(ALL[name]));
    scenario.world.forbidden.add("delete persistentvolumeclaims");
    if (name === "class") {
      await expect(scenario.once(config())).rejects.toThrow("may not delete persistentvolumeclaims");
      scenario.world.forbidden.clear();
    }
    await forms(scenario, config());
  }
});

test.each(["class", "domain"])(
  "after a wrong %s and a destroy, the claims stay until a person runs the printed command",
  async (name) => {
    const scenario = await failed(config(ALL[name]));
    const { world, faults, state } = scenario;
    destroy(scenario);
    const before = claimUids(scenario);
    const command = "kubectl -n data delete pvc data-db-0 data-db-1 data-db-2";
    const { notes } = await faults.run((ports) => previewOnly(ports, config(), state));
    expect(notes.join(" ").replace(/\s+/g, " ")).toContain(command);
    await expect(scenario.once(config())).rejects.toThrow(
      `${command} --wait=false && kubectl -n data delete pod db-0 db-1 db-2`,
    );
    expect(claimUids(scenario)).toEqual(before);
    for (const claim of CLAIMS.split(", ")) world.volumes.deleteClaim(claim);
    for (const pod of world.pods) world.deletePod(pod);
    world.timeline.advance(30_000);
    await forms(scenario, config());
  },
);

test.each([
  ["class", {}],
  ["domain", issuer("ca-a")],
])("the correction of a wrong %s is finished by the next update, wherever it is killed", async (name, more) => {
  const changes = await killEverywhere(async (kill) => {
    const scenario = await failed(config({ ...more, ...ALL[name] }));
    scenario.disturb([kill]);
    await scenario.until(config(more));
    expect([scenario.invariants.broken, serving(scenario)]).toEqual([[], 3]);
    return scenario;
  }, THINNING);
  expect(changes).toBeGreaterThan(6);
});

const choice = fc.record({
  replicas: fc.constantFrom(3, 5, 2),
  tls: fc.constantFrom({}, issuer("ca-a"), issuer("ca-b"), { tls: { ca: {} } }),
  version: fc.constantFrom("3.7.3", "3.6.17"),
});

test("a cluster that has never formed takes any correction in one update", async () => {
  const mistakes = fc.array(fc.constantFrom("image", "node", "class", "size", "domain"), {
    minLength: 1,
    maxLength: 2,
  });
  const property = fc.property(mistakes, choice, choice, async (names, first, last) => {
    const specOf = ({ replicas, tls, version }, name?) => {
      const image = name === "image" && { image: `example.org/typo:v${version}` };
      return config({ version, ...tls, ...ALL[name], ...image }, replicas);
    };
    const scenario = await failed(specOf(first, names[0]), specOf(last));
    for (const name of names.slice(1))
      await expect(scenario.once(specOf(first, name))).rejects.toThrow(/pulumi up again/);
    await forms(scenario, specOf(last));
  });
  await fc.assert(property, searchParameters(40));
}, 3_600_000);
