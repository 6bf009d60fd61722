import "../../../simulation/world/quick";
import { OWNER, Scenario, tlsSpec } from "../../../simulation/world";
import { Deployment } from "../../../simulation/world/pulumi";

const auth = { secretName: "new", enabled: true };
const trusting = (ca) => ({ tls: { ...tlsSpec().tls, trustedCAs: [ca] } });

test.each([
  ["rollout", { auth }],
  ["authentication", { auth }],
  ["rollout", trusting({ secret: { name: "new", key: "ca.crt" } })],
  ["rollout", trusting({ configMap: { name: "new", key: "ca.crt" } })],
])(
  "the preview of %s accepts a missing object only if the program may create it (%#)",
  async (kind, changes) => {
    const { faults, state } = await Scenario.settled(tlsSpec());
    const preview = (awaits) =>
      faults.run(async (ports) => {
        const run = new Deployment(ports, state.dynamic, true);
        await run.declare(kind, { spec: { ...tlsSpec(), ...changes }, owner: OWNER, awaits });
        return run.lines.join("\n");
      });
    await expect(preview(false)).rejects.toThrow("data/new does not exist");
    expect(await preview(true)).toContain("data/new does not exist. It must exist when the update needs it");
  },
  30_000,
);
