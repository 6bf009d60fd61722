import "./world/quick";
import { killEverywhere, ownCaSpec, Scenario, tlsSpec } from "./world";
import { CA_A, CA_B } from "./world/client-story";
import { QUICK_STRIDE } from "./world/killed";
import { issue } from "./world/leaves";
import { preview } from "./world/program";
import { ANY_NAME } from "./world/specs";

jest.setTimeout(120_000);

const SERVER_ONLY = { usages: ["serverAuth"] };
const NO_MEMBERS = { omits: "db-pods" };
const ALL = ["server", "peer", "client"];
const specOf = (tls, replicas = 3) => tlsSpec(replicas, { tls });
const GIVEN = { secrets: Object.fromEntries(ALL.map((alias) => [alias, `given-given-${alias}`])), ...ANY_NAME };

/** The issuer changes its habits, and cert-manager renews these certificates. */
async function afterRenewal(habits, aliases, spec = specOf(CA_A)) {
  const scenario = await Scenario.settled(spec);
  const { certManager, timeline, raft } = scenario.world;
  const issuer = certManager.issuers.get("Issuer/ca-a");
  issuer.habits = habits;
  raft.keepConnections();
  for (const alias of aliases) certManager.renew(`db-${alias}-cert`);
  // The checks assume that members can dial each other. The tests measure the quorum instead.
  scenario.invariants.ranOut = true;
  timeline.advance(180_000);
  expect(raft.hasQuorum()).toBe(true);
  return Object.assign(scenario, { issuer });
}

/**
 * The longest time in which no member reached a majority, in milliseconds. Elections do not count: a leader that refuses
 * the update's client hands over by itself when it stops, which the simulation does not model.
 */
async function longestPause(scenario, spec) {
  const { world } = scenario;
  const { raft } = world;
  const [check, pause] = [world.onStep, { since: world.now(), longest: 0 }];
  world.onStep = () => {
    if (raft.voters.some((member) => raft.leads(member))) pause.since = world.now();
    pause.longest = Math.max(pause.longest, world.now() - pause.since);
    check();
  };
  const result = await scenario.once(spec);
  return { ...result, pause: pause.longest };
}

async function expectRepaired(scenario, spec) {
  const { raft } = scenario.world;
  scenario.checkReached(spec);
  await scenario.checkQuiet(spec, 1);
  expect(raft.members.flatMap((a) => raft.members.filter((b) => a !== b && !raft.canDial(a, b)))).toEqual([]);
  expect(scenario.state.dynamic.outputs("membership").outages).toBeUndefined();
  scenario.verify();
}

const restarts = (scenario) => scenario.invariants.evictions.length;

describe.each([
  ["the peer certificate lacks client auth", SERVER_ONLY, ["peer"], /client auth/],
  ["all certificates lack client auth", SERVER_ONLY, ALL, /client auth/],
  ["the server certificate lacks client auth", SERVER_ONLY, ["server"], /client auth/],
  ["the client certificate lacks client auth", SERVER_ONLY, ["client"], /client auth/],
  ["the peer certificate lacks the members' names", NO_MEMBERS, ["peer"], /(lacks|does not name) .*db-0\.db-pods/],
  ["the server certificate lacks the members' names", NO_MEMBERS, ["server"], /(lacks|does not name) .*db-0\.db-pods/],
])("%s", (_, habits, aliases, cause) => {
  // Nobody can dial a member whose certificate lacks its name, and the server certificate serves as the relay's.
  const [isIsolated, hasNoRelay] = ["peer", "server"].map((alias) => habits === NO_MEMBERS && aliases.includes(alias));

  test("the preview warns, and the scheduled job fails with the cause and restarts nobody", async () => {
    const scenario = await afterRenewal(habits, aliases);
    const { warnings, notes } = await scenario.faults.run((ports) => preview(ports, specOf(CA_A), scenario.state));
    expect(warnings.join()).toMatch(cause);
    expect(notes.join()).not.toMatch(/stay trusted|writes pause/);
    await expect(scenario.once(specOf(CA_A))).rejects.toThrow(cause);
    await expect(scenario.once(tlsSpec(3, { rollout: { restart: "1" } }))).rejects.toThrow(cause);
    expect([restarts(scenario), scenario.world.raft.hasQuorum()]).toEqual([0, true]);
  });

  test("the corrected issuer repairs it without a restart", async () => {
    const scenario = await afterRenewal(habits, aliases);
    await expect(scenario.once(specOf(CA_A))).rejects.toThrow(cause);
    scenario.issuer.habits = {};
    const { pause, planned, recorded } = await longestPause(scenario, specOf(CA_A));
    expect([pause, restarts(scenario), recorded]).toEqual([0, 0, planned]);
    await expectRepaired(scenario, specOf(CA_A));
  });

  test("Secrets of the same CA repair it, and the plan says whether writes pause", async () => {
    const scenario = await afterRenewal(habits, aliases);
    const { certManager } = scenario.world;
    for (const leaf of specOf(CA_A).tls.certificates) {
      const material = issue(scenario.issuer.authority, leaf, 500, certManager.issuersTime);
      certManager.giveSecret(GIVEN.secrets[leaf.alias], { ...material, ca: scenario.issuer.authority.certificate });
    }
    const { pause, preview } = await longestPause(scenario, specOf(GIVEN));
    expect([pause > 0, preview.cost.pausesWrites]).toEqual([isIsolated, isIsolated]);
    await expectRepaired(scenario, specOf(GIVEN));
  });

  test.each([
    ["another issuer", CA_B],
    ["tls.issuer", { issuer: {} }],
  ])("%s repairs it, and the plan says whether writes pause", async (_name, tls) => {
    const scenario = await afterRenewal(habits, aliases);
    const { pause, preview } = await longestPause(scenario, specOf(tls));
    expect([pause > 0, preview.cost.pausesWrites]).toEqual([hasNoRelay, hasNoRelay]);
    expect(restarts(scenario)).toBe(preview.cost.restarts);
    await expectRepaired(scenario, specOf(tls));
  });

  test("tls.ca repairs it, and the plan says whether writes pause", async () => {
    const scenario = await afterRenewal(habits, aliases);
    const { pause, preview } = await longestPause(scenario, ownCaSpec());
    // No certificate of the old CA is left with which a restarted member could dial the others.
    expect([pause > 0, preview.cost.pausesWrites]).toEqual(Array(2).fill(isIsolated || aliases === ALL));
    await expectRepaired(scenario, ownCaSpec());
  });
});

test.each([1, 5])("another issuer also repairs %i members", async (replicas) => {
  const scenario = await afterRenewal(SERVER_ONLY, ALL, specOf(CA_A, replicas));
  await scenario.once(specOf(CA_B, replicas));
  await expectRepaired(scenario, specOf(CA_B, replicas));
});

test("a repair that is killed after its relay has restarted continues without a pause", async () => {
  const scenario = await afterRenewal(SERVER_ONLY, ALL);
  const { evicting } = scenario.invariants;
  scenario.invariants.evicting = (name) => {
    if (restarts(scenario) === 1) throw new Error("interrupted");
    evicting.call(scenario.invariants, name);
  };
  await expect(scenario.once(specOf(CA_B))).rejects.toThrow("interrupted");
  scenario.invariants.evicting = evicting;
  scenario.invariants.broken.length = 0;
  const { pause, preview } = await longestPause(scenario, specOf(CA_B));
  expect([pause, preview.cost.pausesWrites, preview.cost.restarts, restarts(scenario)]).toEqual([0, false, 6, 7]);
  await expectRepaired(scenario, specOf(CA_B));
});

test("an application's certificate is judged, too", async () => {
  const spec = specOf({ ...CA_A, clients: [{ name: "app" }] });
  const scenario = await afterRenewal(SERVER_ONLY, ["client-app"], spec);
  await expect(scenario.once(spec)).rejects.toThrow(/db-client-app-cert.*client auth/);
  scenario.issuer.habits = {};
  await scenario.once(spec);
  await expectRepaired(scenario, spec);
});

test.each([
  ["the peer certificate", ["peer"], CA_B],
  ["all certificates", ALL, CA_B],
  ["all certificates, with another source", ALL, { ca: {} }],
])("a repair of %s is finished after a kill at any point", async (_, aliases, tls) => {
  const changes = await killEverywhere(async (kill) => {
    const scenario = await afterRenewal(SERVER_ONLY, aliases);
    scenario.disturb([kill]);
    await scenario.until(specOf(tls));
    await expectRepaired(scenario, specOf(tls));
    return scenario;
  }, QUICK_STRIDE);
  expect(changes).toBeGreaterThan(15);
});
