import "./world/quick";
import { Scenario, search } from "./world";
import { ownIssuerChanges } from "./world/own-issuer";

const CHANGES = ownIssuerChanges(3);

test.each([
  ["own-issuer: add", 6],
  ["own-issuer: remove", 6],
  ["own-issuer: next generation", 6],
  ["own-issuer: rotate", 0],
  ["own-issuer: another application", 0],
  ["own-issuer: replaced application", 3],
  ["own-issuer: allowed names", 3],
  ["own-issuer: all names", 3],
  ["issuer to own-issuer", 6],
  ["own-issuer to issuer", 6],
  ["own-ca to own-issuer", 6],
  ["own-issuer to own-ca", 6],
  ["secrets to own-issuer", 6],
  ["own-issuer to secrets", 6],
])("%s does what its preview says, with %i restarts", async (change, restarts) => {
  const [before, after] = CHANGES[change];
  const scenario = await Scenario.settled(before);
  const { planned, recorded, preview } = await scenario.once(after);
  expect(recorded).toEqual(planned);
  expect(preview.cost).toMatchObject({ restarts, mayBeMore: false });
  expect(scenario.invariants.evictions).toHaveLength(restarts);
  scenario.checkReached(after);
  await scenario.checkQuiet(after);
  scenario.verify();
});

test("an issuer that somebody has deleted is named in the preview, and fails the update at its end", async () => {
  const [spec] = CHANGES["own-issuer: remove"];
  const scenario = await Scenario.settled(spec);
  scenario.world.certManager.issuers.delete("Issuer/db-issuer-ca-1");
  const line = expect.stringMatching(/Issuer data\/db-issuer-ca-1 .* does not exist.*up --refresh/);
  expect((await scenario.once(spec)).preview.warnings).toContainEqual(line);
  expect(scenario.state.dynamic.outputs("membership").outages.lines).toEqual([line]);
  expect(scenario.invariants.evictions).toEqual([]);
});

test("changes with an issuer of the cluster's own under faults", async () => {
  await search("faults-own-issuer", Object.keys(CHANGES), true, 150);
}, 3_600_000);
