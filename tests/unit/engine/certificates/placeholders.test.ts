import type { EtcdSpec } from "../../../../config/types";
import { releaseSecret } from "../../../../engine/certificates";
import { unusedSecrets, writePlaceholders } from "../../../../engine/certificates/placeholders";
import { Cluster } from "../../../../engine/cluster/cluster";
import { observe } from "../../../../engine/cluster/observe";
import type { Ports } from "../../../../engine/ports";
import { previewRollout, runRollout } from "../../../../engine/update";
import { OWNER, ownCaSpec, Scenario, tlsSpec } from "../../../simulation/world";

const PLACEHOLDERS = ["db-client-own-cert", "db-peer-own-cert", "db-server-own-cert"];

/** A cluster that mounts the Secrets of an issuer, with placeholders under the names that another spec wants. */
async function withPlaceholders(change: (scenario: Scenario) => void = () => {}): Promise<Scenario> {
  const scenario = await Scenario.settled(tlsSpec());
  change(scenario);
  await scenario.faults.run(async (ports) => writePlaceholders(await observe(new Cluster(ports, ownCaSpec()))));
  return scenario;
}

const placeholders = ({ world }: Scenario) =>
  [...world.certManager.secrets.keys()].filter((name) => name.includes("own")).sort();

test("a placeholder has the leaf that is served now; if that is missing, there is no placeholder", async () => {
  const scenario = await withPlaceholders(({ world }) => void world.certManager.secrets.delete("db-peer-cert"));
  expect(placeholders(scenario)).toEqual(["db-client-own-cert", "db-server-own-cert"]);
  const { secrets } = scenario.world.certManager;
  expect(secrets.get("db-server-own-cert")?.certificate).toBe(secrets.get("db-server-cert")?.certificate);
});

describe("unused placeholders", () => {
  const deleteUnused = (scenario: Scenario, spec: EtcdSpec, change: (ports: Ports) => Ports = (ports) => ports) =>
    scenario.faults.run(async (ports) => {
      const unused = await unusedSecrets(new Cluster(change(ports), spec), undefined);
      for (const secret of unused) await releaseSecret(change(ports), secret);
      return unused.length > 0;
    });

  test("are deleted, unless the spec names them", async () => {
    const scenario = await withPlaceholders();
    await deleteUnused(scenario, ownCaSpec());
    expect(placeholders(scenario)).toEqual(PLACEHOLDERS);
    await deleteUnused(scenario, tlsSpec());
    expect(placeholders(scenario)).toEqual([]);
  });

  test("are a step of the next update", async () => {
    const scenario = await withPlaceholders();
    const spec = tlsSpec();
    const request = { spec, owner: OWNER, finalCas: scenario.state.trust!.settled };
    const { plan } = await scenario.faults.run((ports) => previewRollout(ports, request, spec));
    expect(plan).toEqual(["delete the Secrets that an earlier update made and no member needs"]);
    const { steps } = await scenario.faults.run((ports) => runRollout(ports, request, spec));
    expect(steps).toEqual(plan);
    expect(placeholders(scenario)).toEqual([]);
  });

  test("without the name of their certificate stay", async () => {
    const scenario = await withPlaceholders();
    const { secrets } = scenario.world.certManager;
    const placeholder = secrets.get("db-peer-own-cert")!;
    const metadata = { ...placeholder.object.metadata, annotations: {} };
    secrets.set("db-peer-own-cert", { ...placeholder, object: { ...placeholder.object, metadata } });
    await deleteUnused(scenario, tlsSpec());
    expect(placeholders(scenario)).toEqual(["db-peer-own-cert"]);
  });
});
