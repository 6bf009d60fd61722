import { againstPruning } from "../../manifests";
import { preview } from "./world/program";
import { Scenario } from "./world/scenario";
import { ownCaSpec, tlsSpec } from "./world/specs";

const SYNC = "argocd.argoproj.io/sync-options";
const COMPARE = "argocd.argoproj.io/compare-options";
const CLAIMS = [0, 1, 2].map((ordinal) => `data-db-${ordinal}`);

/** The objects that neither Pulumi nor a controller owns, and that Argo CD would prune. */
function exposed({ world }: Scenario): string[] {
  const secrets = [...world.certManager.secrets.values()].map(({ object }) => object);
  const objects = [...CLAIMS.map((name) => world.volumes.object(name)), ...world.configMaps.values(), ...secrets];
  return objects
    .filter(({ metadata }) => metadata.labels?.["app.kubernetes.io/instance"] === "db")
    .filter(({ metadata }) => !metadata.annotations?.[SYNC]?.includes("Prune=false"))
    .map(({ metadata }) => metadata.name);
}

test.each([
  ["an issuer", tlsSpec(3)],
  ["tls.ca", ownCaSpec(3)],
])("with %s, Argo CD prunes nothing of a new cluster", async (_, spec) => {
  expect(exposed(await Scenario.settled(spec))).toEqual([]);
});

test("the objects of an earlier release are annotated by one update, which restarts nothing", async () => {
  const spec = tlsSpec(3);
  const scenario = await Scenario.settled(spec);
  const { world, state, faults } = scenario;
  const annotations = { [SYNC]: null, [COMPARE]: null };
  await faults.run(async ({ kube }) => {
    const named = (kind, names) => [...names].map((name) => ({ kind, metadata: { name } }));
    const all = [
      ...named("PersistentVolumeClaim", CLAIMS),
      ...named("ConfigMap", world.configMaps.keys()),
      ...named("Secret", world.certManager.secrets.keys()),
    ];
    for (const object of all) await kube.patchMetadata(object, { annotations });
  });
  expect(exposed(scenario)).toEqual(expect.arrayContaining([...CLAIMS, "db-trust-bundle", "db-bootstrap"]));

  const { outcome } = await scenario.once(spec);
  expect(outcome.restarts).toEqual([]);
  expect(exposed(scenario)).toEqual([]);
  expect((await faults.run((ports) => preview(ports, spec, state))).changed).toEqual([]);
});

test("the user's own options for Argo CD are kept, and do not remove ours", async () => {
  const spec = tlsSpec(3, { storage: { annotations: { [SYNC]: "ServerSideApply=true,Delete=confirm" } } });
  const scenario = await Scenario.settled(spec);
  const { annotations } = scenario.world.volumes.object(CLAIMS[0]).metadata;
  expect(annotations[SYNC]).toBe("ServerSideApply=true,Delete=confirm,Prune=false");
  expect(againstPruning(annotations)).toEqual({});
  await scenario.checkQuiet(spec, 1);
});
