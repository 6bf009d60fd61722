import { notServing } from "../../../../engine/certificates/served";
import { Cluster } from "../../../../engine/cluster/cluster";
import { observe } from "../../../../engine/cluster/observe";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

const SERVED = "wait until every member serves its new certificates";
const issuer = (name: string) => ({ issuerRef: { name, kind: "Issuer" } });

test.each<[string, Record<string, unknown>]>([
  ["rotated", { ...issuer("ca-a"), rotate: "now" }],
  ["of another issuer", issuer("ca-b")],
])(
  "members with at most TLS 1.2 are asked with a client certificate whether their certificates are %s",
  async (_, tls) => {
    const extraArgs = { "tls-max-version": "TLS1.2" };
    const scenario = await Scenario.settled(tlsSpec(3, { extraArgs }));
    const { planned, recorded } = await scenario.once(tlsSpec(3, { extraArgs, tls }));
    expect(recorded).toEqual(planned);
    expect(recorded).toContain(SERVED);
    scenario.verify();
  },
);

describe("members that do not serve the certificates of their Secrets", () => {
  async function staleLines(spec: ReturnType<typeof tlsSpec>, change: (scenario: Scenario) => void = () => {}) {
    const scenario = await Scenario.settled(spec);
    change(scenario);
    return scenario.faults.run(async (ports) => notServing((await observe(new Cluster(ports, spec))).cluster));
  }

  test("are none if nothing has changed, or without TLS", async () => {
    expect(await staleLines(tlsSpec(3))).toEqual([]);
    expect(await staleLines(plainSpec(3))).toEqual([]);
  });

  test("are all members if a Secret is missing", async () => {
    const lines = await staleLines(tlsSpec(3), ({ world }) => void world.certManager.secrets.delete("db-peer-cert"));
    const expected = (name: string) =>
      expect.stringMatching(new RegExp(`^${name}:2380 serves serial [0-9A-F]+, but the Secret has no certificate$`));
    expect(lines).toEqual(["db-0", "db-1", "db-2"].map(expected));
  });
});
