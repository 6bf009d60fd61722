import "../../../simulation/world/quick";
import { kubernetesProviders } from "../../../../components/providers/kubernetes";
import { toWire } from "../../../../components/state/wire";
import { givenSpec, OWNER, ownCaSpec, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { provideSecrets } from "../../../simulation/world/given";
import { APP, JOB, PasswordStory } from "../../../simulation/world/password-story";
import { preview, up } from "../../../simulation/world/program";
import { Deployment } from "../../../simulation/world/pulumi";
import { asReader, RULES } from "../../../simulation/world/reader";
import { ownIssuerSpec } from "../../../simulation/world/specs";

async function readerPreview({ faults, state }, spec) {
  const refused = [];
  const result = await faults.run((ports) => preview(asReader(ports, refused), spec, state));
  expect(refused).toEqual([]);
  return { ...result, text: result.notes.join("\n") };
}

const CA_B = { issuerRef: { name: "ca-b", kind: "Issuer" } };
const STABLE = { service: { stablePeers: true } };
const BACKUP = { backup: { schedule: "@daily" } };

test("the Role allows no change, and no Secret", () => {
  expect(new Set(RULES.flatMap(({ verbs }) => verbs))).toEqual(new Set(["get", "list"]));
  expect(RULES.flatMap(({ resources }) => resources).filter((name) => /secret|\*|\//.test(name))).toEqual([]);
});

test.each([
  ["plaintext", plainSpec()],
  ["an issuer, peer Services and backups", tlsSpec(3, { ...STABLE, ...BACKUP })],
  ["its own issuer", ownIssuerSpec()],
  ["its own CA", ownCaSpec()],
  ["given Secrets", givenSpec()],
])("a cluster with %s has no difference", async (_, spec) => {
  const { changed, text, warnings } = await readerPreview(await Scenario.settled(spec), spec);
  expect({ changed, warnings }).toEqual({ changed: [], warnings: [] });
  expect(text).toMatch(/^not checked, because this account is read-only: [^\n]*$/);
});

test("a paused change of the CA has no difference", async () => {
  const paused = ownIssuerSpec(3, { issuer: { generation: 2 }, pauseCAChange: true });
  const scenario = await Scenario.settled(ownIssuerSpec());
  await scenario.once(paused);
  expect((await readerPreview(scenario, paused)).changed).toEqual([]);
});

test.each([
  ["a setting", plainSpec(), plainSpec(3, { settings: { logLevel: "warn" } }), "1 rolling restart"],
  ["adding TLS", plainSpec(), ownIssuerSpec(), "2 rolling restarts"],
  ["removing TLS", tlsSpec(), plainSpec(), "2 rolling restarts"],
  ["another issuer", tlsSpec(), tlsSpec(3, { tls: CA_B }), "members stop trusting the old CA"],
  ["a new generation", ownIssuerSpec(), ownIssuerSpec(3, { issuer: { generation: 2 } }), "both the old and the new CA"],
  ["a new own CA", ownCaSpec(), ownCaSpec(3, { ca: { generation: 2 } }), "both the old and the new CA"],
  [
    "a pause",
    ownIssuerSpec(),
    ownIssuerSpec(3, { issuer: { generation: 2 }, pauseCAChange: true }),
    "1 rolling restart",
  ],
  ["other Secrets", givenSpec(), givenSpec(3, "other"), "assumes that it is new"],
  ["a rotation with its own CA", ownCaSpec(), ownCaSpec(3, { rotate: "1" }), "tls.rotate"],
  ["adding given Secrets", plainSpec(), givenSpec(), "2 rolling restarts"],
  ["removing given Secrets", givenSpec(), plainSpec(), "2 rolling restarts"],
  ["scaling with given Secrets", givenSpec(), givenSpec(1), "scale down"],
  ["a move to its own CA", tlsSpec(), ownCaSpec(), "stop trusting the old CA"],
  ["a move to given Secrets", tlsSpec(), givenSpec(), "stop trusting the old CA"],
  ["a rotation", ownIssuerSpec(), ownIssuerSpec(3, { rotate: "1" }), "tls.rotate"],
  ["an upgrade", plainSpec(3, { version: "3.5.34" }), plainSpec(3, { version: "3.6.5" }), "members run etcd 3.6.5"],
  ["larger volumes", plainSpec(), plainSpec(3, { storage: { size: "100Gi" } }), "100Gi"],
  ["scaling up", tlsSpec(3, STABLE), tlsSpec(5, STABLE), "add members"],
  ["scaling down", tlsSpec(3, STABLE), tlsSpec(1, STABLE), "scale down"],
])("%s has the restarts of a full preview, and promises nothing unseen", async (_, from, to, line) => {
  const scenario = await Scenario.settled(from);
  provideSecrets(scenario.world, to);
  const full = await scenario.faults.run((ports) => preview(ports, to, scenario.state));
  const { cost, text } = await readerPreview(scenario, to);
  expect(cost).toMatchObject({ restarts: full.cost.restarts, mayBeMore: true, cutsOff: { unseenClients: true } });
  expect(text).toContain(line);
  expect(text).toContain("not checked");
  expect(text).not.toMatch(/no client|no member restarts|is the leader and|the leader;/);
});

test("with users and applications, only a change of the config is a difference", async () => {
  const story = await PasswordStory.begin();
  await story.once(story.spec());
  expect((await readerPreview(story, story.spec())).changed).toEqual([]);
  const fewer = await readerPreview(story, story.spec({ auth: { users: [APP, JOB] } }));
  expect(fewer.changed).toContain("authentication");
  expect(fewer.notes).toContain("this update deletes etcd users: web");
  const { text } = await readerPreview(story, story.spec({ tls: CA_B }));
  expect(text).toContain("the CA changes");
  expect(text).toContain("the update restarts deployment/app, deployment/web");
});

test("a member that is down does not fail the preview", async () => {
  const scenario = await Scenario.settled(tlsSpec());
  const failure = { kind: "crash", text: "it crashes" };
  const down = (pod) => (pod.ordinal === 1 ? { ...pod, ready: false, failure } : pod);
  const { cost } = await scenario.faults.run((ports) => {
    const kube = { ...ports.kube, pods: async (spec) => (await ports.kube.pods(spec)).map(down) };
    return preview(asReader({ ...ports, kube }, []), tlsSpec(3, { settings: { logLevel: "warn" } }), scenario.state);
  });
  expect(cost).toMatchObject({ restarts: 3, mayBeMore: true });
});

test("a first install is previewed", async () => {
  const spec = ownIssuerSpec();
  expect((await readerPreview(new Scenario(spec), spec)).changed).toContain("rollout");
});

test.each([
  ["rollout.replace", { rollout: { stepTimeout: "2m", replace: "db-1" } }],
  ["rollout.recover", { rollout: { stepTimeout: "2m", recover: "db-1" } }],
  ["storage.class", { storage: { class: "fast" } }],
])("%s does not pass for harmless", async (key, more) => {
  const { warnings, cost } = await readerPreview(await Scenario.settled(plainSpec()), plainSpec(3, more));
  expect(warnings).toEqual([expect.stringContaining(`etcd:${key} can replace members or their data`)]);
  expect(cost.mayBeMore).toBe(true);
});

test("an update is refused before its first change, and names the permissions", async () => {
  const { faults, state } = await Scenario.settled(plainSpec());
  const [spec, refused] = [tlsSpec(), []];
  const missing = /may not .*create, patch, delete services.*create pods\/eviction/;
  await expect(faults.run((ports) => up(asReader(ports, refused), spec, state))).rejects.toThrow(missing);
  // The first resource, so that Pulumi writes no Service either.
  const first = { stack: "organization/etcd/test", place: spec, coming: spec };
  const declare = (ports) => new Deployment(asReader(ports, refused), state.dynamic, false).declare("identity", first);
  await expect(faults.run(declare)).rejects.toThrow(missing);
});

test("the first resource has an input that makes a saved plan fail, under a name that Pulumi compares", async () => {
  const { faults } = await Scenario.settled(plainSpec());
  const news = toWire({ stack: "organization/etcd/test", place: plainSpec(), resourceUrn: "identity", dryRun: true });
  const inputsOf = async (ports) =>
    (await kubernetesProviders(() => ports).identity.check(toWire({ ownerId: OWNER.split(" ")[1] }), news)).inputs;
  expect(await faults.run((ports) => inputsOf(asReader(ports, [])))).toHaveProperty("readOnlyPreview", true);
  expect(await faults.run(inputsOf)).not.toHaveProperty("readOnlyPreview");
});

test("an account that may write, but lacks a permission, is still refused in the preview", async () => {
  const { world, faults, state } = await Scenario.settled(plainSpec());
  world.forbidden.add("patch services");
  await expect(faults.run((ports) => preview(ports, plainSpec(), state))).rejects.toThrow("may not patch services");
});

test("a lockout that would stop the update is a warning, because this account cannot tell a repair", async () => {
  const spec = (generation) => ownIssuerSpec(3, { issuer: { generation }, clients: [{ name: "orders" }] });
  const { warnings } = await readerPreview(await Scenario.settled(spec(1)), spec(2));
  expect(warnings).toEqual([expect.stringMatching(/^the update will probably stop: client\/orders would lose/)]);
});
