import type { EtcdSpec } from "../../../../config";
import { previewRollout, previewTrust, runRollout } from "../../../../engine/update";
import { EngineKilled, OWNER, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

const SWEEP = "delete the throwaway certificate that an interrupted update left behind";

describe("an update is killed while it asks the issuer for its CA, and is reverted", () => {
  async function killed(before: EtcdSpec, after: EtcdSpec, at: string): Promise<Scenario> {
    const scenario = await Scenario.settled(before);
    scenario.disturb([{ kind: "kill-after", at }]);
    await expect(scenario.once(after)).rejects.toBeInstanceOf(EngineKilled);
    scenario.world.timeline.advance(10_000);
    return scenario;
  }
  const probes = ({ world: { certManager } }: Scenario) =>
    [...certManager.certificates.keys(), ...certManager.secrets.keys()].filter((name) => name.startsWith("db-probe"));

  test("to a cluster without TLS: the preview says that a throwaway certificate is deleted", async () => {
    const plain = plainSpec();
    const scenario = await killed(plain, tlsSpec(), "apply Certificate db-probe");
    expect(probes(scenario)).toHaveLength(2);
    const request = { spec: plain, owner: OWNER };
    const { plan } = await scenario.faults.run((ports) => previewRollout(ports, request, plain));
    expect(plan).toEqual([SWEEP]);
    const { steps } = await scenario.faults.run((ports) => runRollout(ports, request, plain));
    expect(steps).toEqual(plan);
    expect(probes(scenario)).toEqual([]);
  });

  test("to another issuer: the trust bundle has an update to do", async () => {
    const before = tlsSpec();
    const after = tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } });
    const scenario = await killed(before, after, "delete Certificate db-probe");
    // One for each of the three requests.
    expect(new Set(probes(scenario)).size).toBe(3);
    const request = { spec: before, owner: OWNER, previous: before };
    const trust = await scenario.faults.run((ports) => previewTrust(ports, request));
    expect(trust).toMatchObject({ plan: [SWEEP, "ask Issuer ca-a for its CA"], unfinished: true });
    const { planned, recorded } = await scenario.once(before);
    expect(planned).toEqual([SWEEP, "ask Issuer ca-a for its CA"]);
    expect(recorded).toEqual(planned);
    expect(probes(scenario)).toEqual([]);
  });
});

describe("when no member answers", () => {
  const versioned = (version: string) => tlsSpec(1, { version });
  const crash = ({ world }: Scenario) => {
    for (const pod of world.pods) world.crashContainer(pod);
  };
  const preview = (scenario: Scenario, spec: EtcdSpec, previous: EtcdSpec) => {
    const request = { spec, owner: OWNER, finalCas: scenario.state.trust!.settled };
    return scenario.faults.run((ports) => previewRollout(ports, request, previous));
  };

  test("for a moment, a change of the minor release waits for the only member", async () => {
    const [before, after] = [versioned("3.7.3"), versioned("3.6.17")];
    const scenario = await Scenario.settled(before);
    crash(scenario);
    const { plan } = await preview(scenario, after, before);
    expect(plan).toContain("pass 1/1: restart db-0");
  });

  test("a downgrade that a killed update left enabled is cancelled by the next update", async () => {
    const [before, after] = [versioned("3.7.3"), versioned("3.6.17")];
    const scenario = await Scenario.settled(before);
    scenario.disturb([{ kind: "kill-after", at: "setDowngrade" }]);
    await expect(scenario.once(after)).rejects.toBeInstanceOf(EngineKilled);
    const { versions } = scenario.world.raft;
    expect(versions.downgradeTo).toBe("3.6");
    crash(scenario);
    const { plan } = await preview(scenario, before, before);
    expect(plan).toEqual(["ask the members for their etcd version, which none reports now"]);
    const request = { spec: before, owner: OWNER, finalCas: scenario.state.trust!.settled };
    const { steps } = await scenario.faults.run((ports) => runRollout(ports, request, before));
    expect(steps.slice(-2)).toEqual(["cancel the downgrade to etcd 3.6", "wait until the cluster speaks etcd 3.7"]);
    expect(versions.downgradeTo).toBeUndefined();
  });
});
