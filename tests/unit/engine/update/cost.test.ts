import "../../../simulation/world/quick";
import type { EtcdSpec } from "../../../../config";
import type { Cost } from "../../../../engine/plan/cost";
import { everywhere } from "../../../../engine/update/checks/row";
import { CHECKS } from "../../../../engine/update/checks/table";
import { killEverywhere, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { authority } from "../../../simulation/world/leaves";
import { type PreviewResult, preview } from "../../../simulation/world/program";
import { ANY_NAME } from "../../../simulation/world/specs";

const FREE: Cost = {
  restarts: 0,
  passes: 0,
  pausesWrites: false,
  mayBeMore: false,
  deletedVolumes: 0,
  replacesData: false,
  cutsOff: { workloads: [], unseenClients: false },
};
const cutsOff = { workloads: [], unseenClients: true };
const RESTORE: Cost = { ...FREE, restarts: 3, passes: 1, pausesWrites: true, deletedVolumes: 3, replacesData: true };
const LOSS = [
  "Data:",
  expect.stringMatching(/^ {2}this update replaces the data of the cluster/),
  "  this update deletes the volumes of db-0, db-1, db-2",
];

const restart = { rollout: { restart: "1" } };
const replace = { rollout: { replace: "db-1" } };
const defragment = { maintenance: { defragment: "1" } };
const restore = { backup: { schedule: "0 3 * * *", restore: { snapshot: "db-20260101T030000Z.db" } } };
const issuer = (name: string, more = {}) => ({ tls: { issuerRef: { name, kind: "Issuer" }, ...more } });

function shown({ faults, state }: Scenario, spec: EtcdSpec): Promise<PreviewResult> {
  return faults.run((ports) => preview(ports, spec, state));
}

afterEach(() => jest.restoreAllMocks());

test.each<[string, EtcdSpec, EtcdSpec, Partial<Cost>]>([
  ["a restart", plainSpec(), plainSpec(3, restart), { restarts: 3, passes: 1 }],
  ["adding TLS", plainSpec(), tlsSpec(), { restarts: 6, passes: 2, cutsOff }],
  ["removing TLS", tlsSpec(), plainSpec(), { restarts: 6, passes: 2, cutsOff }],
  ["another CA", tlsSpec(), tlsSpec(3, issuer("ca-b")), { restarts: 6, passes: 2, cutsOff }],
  ["a rotation", tlsSpec(), tlsSpec(3, issuer("ca-a", { rotate: "1" })), {}],
  ["an upgrade", plainSpec(3, { version: "3.5.21" }), plainSpec(3, { version: "3.5.26" }), { restarts: 3, passes: 1 }],
  ["more members", plainSpec(), plainSpec(5), {}],
  ["fewer members", plainSpec(5), plainSpec(), {}],
  ["larger volumes", plainSpec(), plainSpec(3, { storage: { size: "16Gi" } }), {}],
  ["a defragmentation", plainSpec(), plainSpec(3, defragment), {}],
  [
    "a restart before one member becomes three",
    plainSpec(1),
    plainSpec(3, restart),
    { restarts: 1, passes: 1, pausesWrites: true },
  ],
  ["a restart before three members become one", plainSpec(), plainSpec(1, restart), { restarts: 3, passes: 1 }],
])("%s", async (_, from, to, expected) => {
  const { cost, planned, notes } = await shown(await Scenario.settled(from), to);
  expect(planned).not.toEqual([]);
  expect(cost).toEqual({ ...FREE, ...expected });
  expect(notes).not.toContain("Data:");
});

describe.each([1, 2, 3])("cost and notes agree on whether writes pause with %i members", (replicas) => {
  test.each([
    ["a restart", restart],
    ["a defragmentation", defragment],
  ])("%s", async (_, change) => {
    const { cost, notes } = await shown(await Scenario.settled(plainSpec(replicas)), plainSpec(replicas, change));
    expect(cost?.pausesWrites).toBe(replicas < 3);
    expect(/writes pause/.test(notes.join())).toBe(replicas < 3);
    expect(/writes continue|keep serving/.test(notes.join())).toBe(replicas === 3);
  });
});

describe.each([
  ["without TLS", plainSpec],
  ["with TLS", tlsSpec],
])("%s", (_, specOf) => {
  test("the plan of a restore begins with the data that is lost", async () => {
    const { preview, warnings } = await (await Scenario.settled(specOf())).once(specOf(3, restore));
    expect(preview.cost).toEqual(RESTORE);
    expect(preview.notes.slice(1, 4)).toEqual(LOSS);
    expect(preview.notes).toContain(
      "  costs: 3 member restarts; 3 volumes are deleted; reads and writes pause until a member serves again",
    );
    expect([...preview.warnings, ...warnings]).toEqual([]);
  });

  test("a recovery", async () => {
    const scenario = await Scenario.settled(specOf());
    const { world } = scenario;
    for (const pod of world.pods) if (pod.ordinal !== 2) world.loseNode(pod);
    world.timeline.advance(60_000);
    expect((await shown(scenario, specOf(3, { rollout: { recover: "db-2" } }))).cost).toEqual(RESTORE);
  });

  test("a replacement", async () => {
    const { cost, notes } = await shown(await Scenario.settled(specOf()), specOf(3, replace));
    expect(cost).toEqual({ ...FREE, restarts: 1, passes: 1, deletedVolumes: 1 });
    expect(notes.slice(1, 3)).toEqual(["Data:", "  this update deletes the volume of db-1"]);
  });

  test("a new cluster from a snapshot costs nothing", async () => {
    const spec = specOf(3, restore);
    const { cost, planned, warnings } = await shown(new Scenario(spec), spec);
    expect(planned).toContain("restore: start db-0");
    expect([cost, warnings]).toEqual([FREE, []]);
  });

  test("a planner's warning is printed once although there is nothing to do", async () => {
    const scenario = await Scenario.settled(specOf());
    CHECKS.push(everywhere(async () => ({ warnings: ["not done"] }), "second half planned"));
    const { preview, warnings } = await scenario.once(specOf()).finally(() => CHECKS.pop());
    expect(preview.changed).toEqual([]);
    for (const each of [preview.warnings, warnings]) expect(each.filter((line) => line === "not done")).toHaveLength(1);
  });
});

test("the rest of an interrupted restore counts as restarts", async () => {
  const spec = plainSpec(3, restore);
  const left: number[] = [];
  await killEverywhere(async (kill) => {
    const scenario = await Scenario.settled(plainSpec());
    scenario.disturb([kill]);
    const failures = await scenario.once(spec).then(
      () => [],
      () => ["killed"],
    );
    scenario.faults.end();
    scenario.world.timeline.advance(60_000);
    const { cost, planned } = await shown(scenario, spec);
    // The volumes of the other members go last, before that of the trial.
    const hasFormer = scenario.world.volumes.dataOn(2) !== undefined;
    if (hasFormer && planned.some((step) => step.startsWith("restore:"))) left.push(cost!.restarts);
    return { failures };
  });
  expect(left.length).toBeGreaterThan(3);
  expect(left).not.toContain(0);
}, 120_000);

test("another StorageClass", async () => {
  const scenario = await Scenario.settled(plainSpec());
  const fast = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name: "fast" } };
  scenario.world.surroundings.set("StorageClass/fast", fast);
  const { cost } = await shown(scenario, plainSpec(3, { storage: { class: "fast" } }));
  expect(cost).toEqual({ ...FREE, restarts: 3, passes: 1, deletedVolumes: 3 });
});

test("a migration costs nothing, and the old members count as voters", async () => {
  const migrate = { statefulSet: "old" };
  const spec = plainSpec(2, { migrate });
  const scenario = new Scenario(spec, { old: 3 });
  scenario.world.timeline.advance(30_000);
  expect((await scenario.once(spec)).preview.cost).toEqual(FREE);
  expect((await shown(scenario, plainSpec(2, { migrate: { ...migrate, removeOld: true } }))).cost).toEqual(FREE);
  const { cost, notes } = await shown(scenario, plainSpec(2, { migrate, ...restart }));
  expect(cost).toEqual({ ...FREE, restarts: 2, passes: 1 });
  expect(notes.join()).not.toMatch(/pause/);
});

test("a repair of members that refuse each other pauses writes", async () => {
  const scenario = await Scenario.settled(tlsSpec());
  const { certManager, timeline } = scenario.world;
  certManager.rekey(certManager.issuers.get("Issuer/ca-a")!);
  for (const name of certManager.certificates.keys()) certManager.renew(name);
  timeline.advance(100_000);
  expect((await shown(scenario, tlsSpec())).cost).toEqual({
    ...FREE,
    restarts: 6,
    passes: 2,
    pausesWrites: true,
    cutsOff,
  });
});

test("an issuer whose CA is not known may need restarts that are not in the plan", async () => {
  const scenario = await Scenario.settled(tlsSpec());
  scenario.world.certManager.addIssuer("Issuer", "vault", { type: "vault", authority: authority("ca-b") });
  expect((await shown(scenario, tlsSpec(3, issuer("vault", ANY_NAME)))).cost).toEqual({
    ...FREE,
    mayBeMore: true,
    cutsOff,
  });
});
