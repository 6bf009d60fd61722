import "./world/hosts/commands";
import "./world/quick";
import { certificatesOf, chainsTo } from "../../engine/x509";
import { type HostGoal, HostsScenario } from "./world/hosts/scenario";
import { killEverywhere, QUICK_STRIDE } from "./world/killed";
import { authority } from "./world/leaves";
import { BEGINNING } from "./world/timeline";

const PAUSED: HostGoal = { ca: "b", pause: true };
const OWN: HostGoal = { ...PAUSED, formerCa: "a" };

async function after(goals: HostGoal[], replicas = 3): Promise<HostsScenario> {
  const scenario = new HostsScenario(replicas, [20]);
  for (const goal of goals) await scenario.until(goal);
  scenario.verify();
  return scenario;
}

function fileOf({ world }: HostsScenario, folder: string, host = "db-0"): string {
  return world.certManager.secrets.get(`${folder}@${host}`)?.certificate ?? "";
}

/** Every host has certificates of these CAs, and trusts so many. */
function expectFiles(scenario: HostsScenario, server: string, client: string | undefined, cas: number): void {
  scenario.verify();
  for (const { name, bundle } of scenario.world.machines) {
    const caOf = (folder: string): string | undefined =>
      ["a", "b"].find((ca) => chainsTo(fileOf(scenario, folder, name), authority(ca, 0, BEGINNING).certificate));
    expect([caOf("server"), caOf("client"), certificatesOf(bundle).length]).toEqual([server, client, cas]);
  }
}

const warnings = async (scenario: HostsScenario, goal: HostGoal, isEarly = false): Promise<string> =>
  (await scenario.preview(goal, isEarly)).warnings.join("\n");

test.each(["b", "a"])("a pause outlasts further updates, and ends at the CA %s after two restarts", async (ca) => {
  const scenario = await after([{ ca: "a" }, PAUSED, PAUSED, { ...PAUSED, serial: 2 }]);
  expectFiles(scenario, "a", "b", 2);
  expect((await scenario.preview({ ...PAUSED, serial: 2 })).plan).toEqual([]);
  expect((await warnings(scenario, PAUSED)).match(/pauseCAChange \w+/g)).toEqual(["pauseCAChange pauses"]);
  expect(await warnings(scenario, PAUSED, true)).toContain("pauseCAChange is set");
  await scenario.until({ ca });
  expectFiles(scenario, ca, ca, 1);
  expect(scenario.invariants.evictions).toHaveLength(6);
});

test.each<[string, HostGoal[], HostGoal, HostGoal | undefined]>([
  ["a pause", [], PAUSED, undefined],
  ["a pause that is reverted", [], OWN, { ca: "a" }],
  ["the end of a pause", [PAUSED], { ca: "b" }, undefined],
])(
  "%s, killed at every step",
  (_, before, goal, back) =>
    killEverywhere(
      async (kill) => {
        const scenario = await after([{ ca: "a" }, ...before]);
        scenario.disturb([kill]);
        const reached = await scenario.until(goal, back);
        await scenario.checkQuiet(reached);
        expectFiles(scenario, reached.pause ? "a" : reached.ca!, reached.ca, reached.pause ? 2 : 1);
        return scenario;
      },
      QUICK_STRIDE === 1 ? 1 : 9,
    ),
  600_000,
);

test("a host that has lost its files or its disk gets the old server certificate", async () => {
  const scenario = await after([{ ca: "a" }, PAUSED]);
  const { world } = scenario;
  world.machines[0]!.deleteFolder(0);
  await scenario.until(PAUSED);
  expectFiles(scenario, "a", "b", 2);
  world.loseDisk(world.machines[0]!, true);
  scenario.nameLostMember();
  await scenario.until(PAUSED);
  expectFiles(scenario, "a", "b", 2);
});

test("a server certificate that no host has comes only from a previous tls.ca", async () => {
  const scenario = await after([{ ca: "a" }, PAUSED], 1);
  scenario.world.machines[0]!.deleteFolder(0);
  await expect(scenario.preview(PAUSED)).rejects.toThrow(/pauseCAChange.*no host has it/);
  await scenario.until(OWN);
  expectFiles(scenario, "a", "b", 2);
});

test("hosts join only if the old CA signs their names", async () => {
  const scenario = await after([{ ca: "a" }, { ca: "a", hosts: [1] }, { ...PAUSED, hosts: [1] }]);
  await expect(scenario.preview(PAUSED)).rejects.toThrow(/pauseCAChange.*lacks .*10\.0\.0\.10/);
  expect(await warnings(scenario, OWN)).toContain("pauseCAChange is set");
  await scenario.until(OWN);
  expectFiles(scenario, "a", "b", 2);
});

test("the server certificate is renewed by a previous tls.ca, or else its expiry is announced", async () => {
  const scenario = await after([{ ca: "a" }, PAUSED], 1);
  const old = fileOf(scenario, "server");
  scenario.world.passTime(61);
  expect(await warnings(scenario, PAUSED)).toContain("nothing renews the server certificate");
  await scenario.until({ ...OWN, serial: 2 });
  expectFiles(scenario, "a", "b", 2);
  expect(fileOf(scenario, "server")).not.toBe(old);
});

test("peers and clients that share the server's certificate stay with the old CA", async () => {
  const paused = { ...PAUSED, shared: true };
  const scenario = await after([{ ca: "a", shared: true }, paused]);
  expectFiles(scenario, "a", undefined, 2);
  expect(await warnings(scenario, paused)).toContain("no client certificate apart from the server's");
  await scenario.until({ ca: "b", shared: true });
  expectFiles(scenario, "b", undefined, 1);
});

test("only a CA rotation without a pause says how to keep clients", async () => {
  const scenario = await after([{ ca: "a" }]);
  expect((await scenario.preview({ ca: "b" })).lockouts[0].advice).toMatch(/the CA changes.*pauseCAChange/);
  for (const goal of [PAUSED, { ca: "a", serial: 2 }]) expect((await scenario.preview(goal)).lockouts).toBeUndefined();
});
