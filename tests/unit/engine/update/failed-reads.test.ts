import "../../../simulation/world/quick";
import { Failure, type KubePorts } from "../../../../engine/ports";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { preview, up } from "../../../simulation/world/program";

const TEXT = "the API server gives no answer";

/** A port whose calls fail if `fails` says so. */
function failing<P extends object>(port: P, fails: (method: string) => boolean): P {
  const call = (method: string, args: unknown[]): Promise<unknown> =>
    fails(method) ? Promise.reject(new Failure("unreached", TEXT)) : port[method](...args);
  return Object.fromEntries(Object.keys(port).map((name) => [name, (...args: unknown[]) => call(name, args)])) as P;
}

const backup = { backup: { schedule: "@daily" } };
const issuer = (name: string): object => ({ tls: { issuerRef: { name, kind: "Issuer" } } });

test.each([
  ["no change", tlsSpec(3, backup), tlsSpec(3, backup)],
  ["adding TLS", plainSpec(), tlsSpec()],
  ["a new CA", tlsSpec(), tlsSpec(3, issuer("ca-b"))],
  ["a missing issuer", plainSpec(), tlsSpec(3, issuer("absent"))],
  ["more members", plainSpec(), plainSpec(5)],
  ["larger volumes", plainSpec(), plainSpec(3, { storage: { size: "64Gi" } })],
  ["a defragmentation", plainSpec(), plainSpec(3, { maintenance: { defragment: "1" } })],
  ["a replacement", plainSpec(), plainSpec(3, { rollout: { replace: "db-1" } })],
  ["a needless recovery", plainSpec(), plainSpec(3, { rollout: { recover: "db-1" } })],
])(
  "whichever read fails, the preview of %s shows that error or its usual result",
  async (_, from, to) => {
    const { faults, state } = await Scenario.settled(from);
    const run = (fails: (method: string) => boolean): Promise<unknown> =>
      faults
        .run((ports: KubePorts) =>
          preview({ ...ports, kube: failing(ports.kube, fails), etcd: failing(ports.etcd, fails) }, to, state),
        )
        .catch(({ message }: Error) => message);
    const reads: string[] = [];
    const usual = await run((method) => reads.push(method) < 0);
    expect(reads.length).toBeGreaterThan(5);
    for (const [index, method] of reads.entries()) {
      let calls = 0;
      const result = await run(() => calls++ === index);
      if (result !== TEXT) expect({ index, method, result }).toEqual({ index, method, result: usual });
    }
  },
  120_000,
);

test.each([
  ["a restart", plainSpec(1), plainSpec(1, { rollout: { restart: "1" } })],
  ["more members", plainSpec(1), plainSpec(3)],
  ["a replacement", plainSpec(), plainSpec(3, { rollout: { replace: "db-1" } })],
])(
  "whichever member list is not reached, the update for %s goes on",
  async (_, from, to) => {
    let index = 0;
    for (let calls = 1; calls >= index; index++) {
      const scenario = await Scenario.settled(from);
      const { lease } = scenario.world;
      calls = 0;
      // The preview is over when the Lease is taken.
      const fails = (method: string): boolean =>
        method === "memberList" && scenario.world.lease !== lease && calls++ === index;
      await scenario.faults.run((ports) => up({ ...ports, etcd: failing(ports.etcd, fails) }, to, scenario.state));
      scenario.checkReached(to);
    }
    expect(index).toBeGreaterThan(5);
  },
  120_000,
);
