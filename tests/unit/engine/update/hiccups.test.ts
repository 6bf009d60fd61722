import type { EtcdSpec } from "../../../../config";
import { Refusal } from "../../../../engine/cluster";
import { Failure, type Ports } from "../../../../engine/ports";
import { previewRollout, runRollout } from "../../../../engine/update";
import { OWNER, plainSpec, Scenario, tlsSpec, up } from "../../../simulation/world";

const plain = plainSpec(3);
const tls = tlsSpec(3);
const rotated = tlsSpec(3, { tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, rotate: "1" } });

/** A method that fails: `after` successful calls, `times` calls fail (default: once) with this message. */
interface Hiccup {
  method: string;
  after: number;
  times?: number;
  message: string;
}

/** The port with failing calls. `failed`: whether a call has failed. */
function failing<P extends object>(
  port: P,
  { method, after, times = 1, message }: Hiccup,
): { port: P; failed: () => boolean } {
  let calls = 0;
  const own = (port as Record<string, (...args: unknown[]) => Promise<unknown>>)[method]!;
  const call = async (...args: unknown[]) => {
    if (calls++ >= after && calls <= after + times) throw new Failure("no-answer", message);
    return own.call(port, ...args);
  };
  return { port: { ...port, [method]: call }, failed: () => calls > after };
}

test("a moment without a leader does not end a walk, at any call", async () => {
  let after = 0;
  for (let failed = true; failed; after++) {
    const scenario = await Scenario.settled(plain);
    const message = "etcdserver: no leader";
    await scenario.faults.run(async (ports) => {
      // Each of the three members is asked.
      const hiccup = failing(ports.etcd, { method: "memberList", after, times: 3, message });
      await up({ ...ports, etcd: hiccup.port }, tls, scenario.state);
      failed = hiccup.failed();
    });
    scenario.checkReached(tls);
    scenario.verify();
  }
  expect(after).toBeGreaterThan(20);
});

test("a failed annotation of a pod does not end a rotation", async () => {
  const scenario = await Scenario.settled(tls);
  await scenario.faults.run(async (ports) => {
    const hiccup = failing(ports.kube, { method: "annotatePod", after: 1, message: "NotFound: pod db-1" });
    await up({ ...ports, kube: hiccup.port }, rotated, scenario.state);
    expect(hiccup.failed()).toBe(true);
  });
  scenario.verify();
});

describe("this machine's wall clock", () => {
  const preview = (ports: Ports, spec: EtcdSpec) => previewRollout(ports, { spec, owner: OWNER }, plain);

  test.each([
    ["ahead of", 600_000],
    ["behind", -600_000],
  ])("is reported if it is 10 minutes %s the cluster's", async (how, offset) => {
    const scenario = await Scenario.settled(plain);
    scenario.world.clockOffset = offset;
    const { notes } = await scenario.faults.run((ports) => preview(ports, plain));
    expect(notes).toEqual([expect.stringContaining(`the clock of this machine is 10 minutes ${how} the cluster's`)]);
  });

  test("is not reported if it differs by less than the tolerance", async () => {
    const scenario = await Scenario.settled(plain);
    scenario.world.clockOffset = -20_000;
    const { notes } = await scenario.faults.run((ports) => preview(ports, plain));
    expect(notes).toEqual([]);
  });

  test("is named together with other problems, because it may be their cause", async () => {
    const scenario = await Scenario.settled(plain);
    scenario.world.clockOffset = 3_600_000;
    scenario.world.certManager.issuers.clear();
    const refused = scenario.faults.run((ports) => preview(ports, tls));
    await expect(refused).rejects.toThrow(Refusal);
    await expect(refused).rejects.toThrow(/ca-a does not exist[\s\S]*60 minutes ahead of/);
  });

  test.each([
    ["forward", 3_600_000],
    ["back", -3_600_000],
  ])("may be set %s in the middle of a walk", async (_, offset) => {
    const scenario = await Scenario.settled(tls);
    // The certificates must be older than the clock is behind. Otherwise they would not be valid yet.
    scenario.world.timeline.advance(2 * 3_600_000);
    const restart = tlsSpec(3, { rollout: { restart: "1" } });
    const before = scenario.world.now();
    const { durationMs } = await scenario.faults.run((ports) => {
      const evict: Ports["kube"]["evict"] = async (...args) => {
        scenario.world.clockOffset = offset;
        return ports.kube.evict(...args);
      };
      const request = { spec: restart, owner: OWNER, finalCas: scenario.state.trust!.settled };
      return runRollout({ ...ports, kube: { ...ports.kube, evict } }, request, tls);
    });
    expect(durationMs).toBeGreaterThan(0);
    expect(durationMs).toBeLessThanOrEqual(scenario.world.now() - before);
    scenario.verify();
  });
});
