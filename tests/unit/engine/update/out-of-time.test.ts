import "../../../simulation/world/quick";
import { trustBundleName } from "../../../../config";
import { ownCaSpec, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { authority } from "../../../simulation/world/leaves";
import { bundleOf } from "../../../simulation/world/pods";
import { BEGINNING } from "../../../simulation/world/timeline";

const HOUR = 3_600_000;
const issuerRef = { name: "ca-a", kind: "Issuer" };
const certificates = ["server", "peer", "client"].map((alias) => ({ alias, duration: "1h", renewBefore: "10m" }));
const spec = tlsSpec(3, { tls: { issuerRef, certificates } });

/**
 * A cluster whose leaves were issued for one hour, two hours ago, and were not renewed. `hoursAhead`: by how much the
 * issuer's clock is wrong.
 */
async function expired(hoursAhead = 0): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  const { certManager, timeline } = scenario.world;
  timeline.advance(2 * HOUR);
  certManager.issuersTime = scenario.world.now() + hoursAhead * HOUR;
  return scenario;
}

describe("simulated members, like those in Go,", () => {
  test("refuse an expired leaf at a handshake, but keep open connections", async () => {
    const { world } = await expired();
    const [a, b] = world.raft.members as [never, never];
    expect(world.raft.canDial(a, b)).toBe(false);
    expect(world.raft.hasQuorum()).toBe(true);
    world.deletePod(world.pods[2]!);
    world.timeline.advance(60_000);
    expect(world.pods.map(({ ready }) => ready)).toEqual([true, true, false]);
  });

  test("refuse a leaf of an expired CA", async () => {
    const scenario = new Scenario(tlsSpec());
    const { world } = scenario;
    const until = { notAfter: new Date(BEGINNING + 2 * HOUR) };
    Object.assign(world.certManager.issuers.get("Issuer/ca-a")!, { authority: authority("ca-a").renewed(until) });
    await scenario.until(tlsSpec());
    const [a, b] = world.raft.members as [never, never];
    expect(world.raft.canDial(a, b)).toBe(true);
    world.timeline.advance(3 * HOUR);
    expect(world.raft.canDial(a, b)).toBe(false);
    expect(bundleOf(world.configMaps.get(trustBundleName(tlsSpec())))).toContain("BEGIN CERTIFICATE");
  });

  test("refuse a leaf until it becomes valid", async () => {
    const scenario = new Scenario(tlsSpec());
    const { world } = scenario;
    await scenario.until(tlsSpec());
    world.certManager.issuersTime = world.now() + HOUR;
    for (const name of world.certManager.certificates.keys()) world.certManager.renew(name);
    world.timeline.advance(120_000);
    const [a, b] = world.raft.members as [never, never];
    expect(world.raft.canDial(a, b)).toBe(false);
    world.timeline.advance(HOUR);
    expect(world.raft.canDial(a, b)).toBe(true);
  });
});

test("the simulation reports an update that succeeds although clients refuse the members' leaves", async () => {
  const scenario = await expired();
  scenario.checkReached(spec);
  expect(scenario.invariants.broken.join()).toContain("after success db-0 serves a leaf that clients do not accept");
});

test("if the leaves have expired and a pod was restarted, an update reissues them and the pod becomes ready", async () => {
  const scenario = await expired();
  const { world } = scenario;
  world.deletePod(world.pods[2]!);
  world.timeline.advance(60_000);
  await scenario.until(spec);
  scenario.verify();
});

describe("if TLS is removed and the leaves have expired,", () => {
  const plain = plainSpec(3);

  test("cert-manager issues them once more, as planned, without another change of the config", async () => {
    const scenario = await expired();
    const { world } = scenario;
    world.deletePod(world.pods[2]!);
    world.timeline.advance(60_000);
    const { planned, recorded } = await scenario.once(plain);
    expect(planned.slice(0, 4)).toEqual([
      "ask Issuer ca-a for its CA",
      ...["server", "peer", "client"].map((alias) => `reissue Certificate db-${alias}-cert`),
    ]);
    // Nobody knows who will lead once members have found each other again.
    const unordered = (steps: string[]) => steps.filter((step) => !step.includes("move leadership")).sort();
    expect(unordered(recorded)).toEqual(unordered(planned));
    scenario.checkReached(plain);
    scenario.verify();
  });

  test("and a Certificate is gone, the update is refused, and the error says what to do", async () => {
    const scenario = await expired();
    scenario.world.certManager.delete("db-peer-cert");
    await expect(scenario.once(plain)).rejects.toThrow(
      /TLS cannot be removed .* the peer certificate expired.* as before/s,
    );
  });
});

describe("if TLS with a CA of the cluster's own is removed, a temporary CA issues certificates for the last restarts:", () => {
  const own = ownCaSpec(3, {
    certificates: certificates.map((each) => ({ ...each, duration: "2h", renewBefore: "1h" })),
  });

  test.each<[string, (scenario: Scenario) => void]>([
    ["the leaves have expired", ({ world }) => world.timeline.advance(3 * HOUR)],
    [
      "the leaves have expired, and every pod was restarted",
      ({ world }) => {
        world.timeline.advance(3 * HOUR);
        for (const pod of [...world.pods]) world.deletePod(pod);
        world.timeline.advance(60_000);
      },
    ],
  ])("%s", async (_, happens) => {
    const scenario = await Scenario.settled(own);
    happens(scenario);
    const { planned, recorded } = await scenario.once(plainSpec(3));
    expect(planned.slice(0, 4)).toEqual([
      "trust bundle: add CN=db temporary CA",
      ...["server", "peer", "client"].map((alias) => `issue a temporary certificate for Secret db-${alias}-own-cert`),
    ]);
    const unordered = (steps: string[]) => steps.filter((step) => !step.includes("move leadership")).sort();
    expect(unordered(recorded)).toEqual(unordered(planned));
    scenario.checkReached(plainSpec(3));
    scenario.verify();
  });
});

test("TLS is not removed while a Secret is missing that members need to restart", async () => {
  const scenario = await Scenario.settled(ownCaSpec(3));
  scenario.world.certManager.secrets.delete("db-peer-own-cert");
  await expect(scenario.once(plainSpec(3))).rejects.toThrow(/the peer certificate's Secret is gone.* as before/s);
});

describe("leaves outside of their validity", () => {
  const reissues = ["server", "peer", "client"].map((alias) => `reissue Certificate db-${alias}-cert`);

  test("are reissued by an update, which restarts no member", async () => {
    const scenario = await expired();
    const { evictions } = scenario.invariants;
    const restarts = evictions.length;
    const { planned, recorded } = await scenario.once(spec);
    expect(recorded).toEqual(planned);
    expect(recorded).toEqual([...reissues, "wait until every member serves its new certificates"]);
    expect(evictions).toHaveLength(restarts);
    scenario.checkReached(spec);
    scenario.verify();
  });

  test.each([
    ["expired", -2, /Secret db-(server|peer|client)-cert: the certificate expired on .* GMT$/],
    ["not valid yet", 2, /Secret db-(server|peer|client)-cert: the certificate is not valid before .* GMT$/],
  ])(
    "that are %s when they are issued, because the issuer's clock is wrong, fail the update with the reason",
    async (_, hours, reason) => {
      const scenario = await expired(hours);
      await expect(scenario.once(spec)).rejects.toThrow(reason);
      scenario.verify();
    },
  );
});
