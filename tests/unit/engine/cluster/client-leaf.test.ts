import { Cluster } from "../../../../engine/cluster/cluster";
import type { Ports, SecretMaterial } from "../../../../engine/ports";
import { Scenario, tlsSpec } from "../../../simulation/world";
import { Authority } from "../../../simulation/world/pki";

const rollout = { stepTimeout: "30s" };
const before = tlsSpec(3, { rollout });

test("if the CA changes and the client no longer has its own certificate, members are asked with the shared certificate", async () => {
  const after = tlsSpec(3, {
    rollout,
    tls: { issuerRef: { kind: "Issuer", name: "ca-b" }, certificates: [{ alias: "client", sameAs: "server" }] },
  });
  const scenario = await Scenario.settled(before);
  await scenario.once(after);
  scenario.verify();
});

describe("members are asked with", () => {
  const NOW = Date.parse("2026-06-01");
  const [old, next] = [Authority.root("old"), Authority.root("next")];
  const until = (end: string) => ({ notBefore: new Date("2026-01-01"), notAfter: new Date(end) });
  const good = until("2027-01-01");

  async function asked(leaves: Record<string, SecretMaterial>): Promise<string | undefined> {
    const kube = {
      configMapData: async () => ({ "ca.crt": next.certificate }),
      secretMaterial: async (_: string, name: string) => leaves[name],
    };
    const ports = { kube, clock: { now: () => NOW } } as unknown as Ports;
    const { certificate } = await new Cluster(ports, before).loadCredentials();
    return Object.keys(leaves).find((name) => leaves[name]?.certificate === certificate);
  }

  test.each([
    ["the client certificate", { client: next.issue("c", good), server: next.issue("s", good) }, "client"],
    [
      "another certificate if the client certificate has expired",
      { client: next.issue("c", until("2026-05-01")), server: next.issue("s", good) },
      "server",
    ],
    [
      "another certificate if the CA of the client certificate is no longer trusted",
      { client: old.issue("c", good), server: next.issue("s", good) },
      "server",
    ],
    [
      "the client certificate if no certificate has a trusted CA",
      { client: old.issue("c", good), server: old.issue("s", good) },
      "client",
    ],
    [
      "the client certificate if all certificates have expired",
      { client: next.issue("c", until("2026-05-01")) },
      "client",
    ],
  ])("%s", async (_, leaves, alias) => {
    const named = Object.entries(leaves).map(([name, leaf]) => [`db-${name}-cert`, leaf]);
    expect(await asked(Object.fromEntries(named))).toBe(`db-${alias}-cert`);
  });

  test("no certificate if none exists: the error names the Secret", async () => {
    await expect(asked({})).rejects.toThrow("Secret data/db-client-cert (the client certificate) is missing");
  });
});
