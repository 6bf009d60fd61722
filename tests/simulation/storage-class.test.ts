import "./world/quick";
import type { EtcdSpec } from "../../config";
import { previewRollout } from "../../engine/update";
import { type Fault, killEverywhere, OWNER, ownCaSpec, plainSpec, Scenario, tlsSpec } from "./world";
import { QUICK_STRIDE } from "./world/killed";
import { searchVolumes } from "./world/search";

const inClass = (spec: EtcdSpec, className: string, more: Partial<EtcdSpec["storage"]> = {}): EtcdSpec => ({
  ...spec,
  storage: { ...spec.storage, className, ...more },
});

async function settled(spec: EtcdSpec): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  for (const name of ["standard", "fast", "faster"])
    scenario.world.surroundings.set(`StorageClass/${name}`, {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name },
    });
  return scenario;
}

const check = (member: string) => `replace: check that ${member} can get a new volume`;

const steps = (member: string, className = "fast") => [
  `replace: remove ${member} from the cluster`,
  `replace: delete the volume of ${member}`,
  `replace: add ${member} as a learner`,
  `replace: create a volume of StorageClass ${className} for ${member}`,
  `replace: start ${member} on a new volume`,
  `replace: promote ${member} to a voter`,
];

/** If the workload's controller is faster, the update deletes that volume as well. */
const withoutRepeats = (recorded: string[]) =>
  recorded.filter((step, index) => !step.includes("delete the volume") || recorded.indexOf(step) === index);

describe("another StorageClass, and nothing interferes", () => {
  test.each([
    ["without TLS", plainSpec],
    ["with TLS", tlsSpec],
    ["with a CA of its own", ownCaSpec],
  ])("%s: one member after the other moves, the leader last, as the preview said", async (_, specOf) => {
    const scenario = await settled(specOf());
    const leader = scenario.world.raft.leader!.name;
    const spec = inClass(specOf(), "fast", { size: "16Gi" });
    const { planned, recorded } = await scenario.once(spec);
    const others = ["db-0", "db-1", "db-2"].filter((name) => name !== leader);
    const successor = others[0]!;
    expect(planned).toEqual([
      ...others.flatMap((name) => [check(name), ...steps(name)]),
      check(leader),
      `replace: move leadership from ${leader} to ${successor}`,
      ...steps(leader),
    ]);
    expect(withoutRepeats(recorded)).toEqual(planned);
    scenario.checkReached(spec);
    await scenario.checkQuiet(spec);
    scenario.verify();
  });

  test("a volume that the workload's controller makes before the update does is deleted again", async () => {
    const scenario = await settled(plainSpec());
    // The first claim is that of the probe.
    scenario.world.volumes.contested = [false, true];
    const spec = inClass(plainSpec(), "fast");
    const { recorded } = await scenario.once(spec);
    expect(recorded.filter((step) => step === "replace: delete the volume of db-1")).toHaveLength(2);
    scenario.checkReached(spec);
    scenario.verify();
  });

  test("members that join or are replaced later get volumes of the new class at once", async () => {
    const scenario = await settled(plainSpec());
    await scenario.once(inClass(plainSpec(), "fast"));
    const grown = inClass(plainSpec(5), "fast");
    const { planned, recorded } = await scenario.once(grown);
    expect(planned).not.toContainEqual(expect.stringContaining("replace"));
    expect(recorded).toEqual(planned);
    const replacing = { ...grown, rollout: { ...grown.rollout, replace: "db-1" } };
    expect((await scenario.once(replacing)).recorded).toEqual(
      expect.arrayContaining(["replace: create a volume of StorageClass fast for db-1"]),
    );
    scenario.checkReached(replacing);
    // The value of rollout.replace was carried out before, and is no longer new.
    const moved = inClass(replacing, "faster");
    expect((await scenario.once(moved)).recorded.filter((step) => step.endsWith("db-1 from the cluster"))).toHaveLength(
      1,
    );
    scenario.checkReached(moved);
    await scenario.checkQuiet(moved);
    scenario.verify();
  });
});

describe("a preview refuses", () => {
  const refusal = async (scenario: Scenario, spec: EtcdSpec, previous: EtcdSpec) =>
    scenario.faults
      .run((ports) => previewRollout(ports, { spec, owner: OWNER }, previous))
      .then(
        () => "nothing",
        ({ message }: Error) => message,
      );

  test("a StorageClass that does not exist", async () => {
    const scenario = await settled(plainSpec());
    const message = await refusal(scenario, inClass(plainSpec(), "fats"), plainSpec());
    expect(message).toMatch(/etcd:storage.class = "fats": there is no such StorageClass/);
  });

  test("to move the only member", async () => {
    const scenario = await settled(plainSpec(1));
    const message = await refusal(scenario, inClass(plainSpec(1), "fast"), plainSpec(1));
    expect(message).toMatch(/etcd:storage.class = "fast": .*no other member .*set etcd:replicas to 3/);
  });

  test("if the user may not delete volumes", async () => {
    const scenario = await settled(plainSpec());
    scenario.world.forbidden.add("delete persistentvolumeclaims");
    const message = await refusal(scenario, inClass(plainSpec(), "fast"), plainSpec());
    expect(message).toMatch(/may not delete persistentvolumeclaims/);
  });
});

/** A settled cluster, another StorageClass and perhaps more members, and faults until both are there or reverted. */
async function move(to: number, faults: Fault[], revert = false, contested: boolean[] = []): Promise<Scenario> {
  const scenario = await settled(inClass(tlsSpec(), "standard"));
  scenario.world.volumes.contested = contested;
  scenario.disturb(faults);
  const back = { to: inClass(tlsSpec(), "standard"), wavering: true };
  const asked = await scenario.until(inClass(tlsSpec(to), "fast"), revert ? back : undefined);
  if (scenario.invariants.broken.length === 0) await scenario.checkQuiet(asked);
  return scenario;
}

test("members that do not answer for a moment are moved all the same", async () => {
  (await move(3, [{ kind: "container-crash", at: "apply ConfigMap db-trust-bundle", choice: 0 }])).verify();
});

test("a member that leads after it was stopped for its removal hands over first", async () => {
  const scenario = await move(3, [
    { kind: "dns-cache", after: "update 1", choice: 0 },
    { kind: "leader-at-eviction", at: "evict db-1", choice: 0 },
    { kind: "unreachable", change: 1, call: 0, choice: 25 },
  ]);
  scenario.verify();
  expect(scenario.invariants.moves[0].from).toBe("db-1");
});

test.each([
  ["", false, []],
  [", and the config is reverted", true, []],
  [", the controller makes a volume first, and the config is reverted", true, [false, true]],
])(
  "killed at every step%s",
  async (_, revert, contested) => {
    const killed = await killEverywhere(async (kill) => {
      const scenario = await move(3, [kill], revert, [...contested]);
      scenario.verify();
      return scenario;
    }, QUICK_STRIDE);
    expect(killed).toBeGreaterThan(10);
  },
  600_000,
);

test("whatever goes wrong, every member moves, and no write is lost", async () => {
  await searchVolumes(move);
}, 3_600_000);
