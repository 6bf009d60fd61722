import "./world/quick";
import { UNKNOWN } from "../../components/providers/base";
import { ownCaSpec, Scenario, tlsSpec } from "./world";
import { preview } from "./world/program";
import { ownIssuerSpec } from "./world/specs";

const ORDERS = { name: "orders" };
const issued = (tls = {}, more = {}) =>
  tlsSpec(3, { ...more, tls: { issuerRef: { name: "ca-a" }, clients: [ORDERS], ...tls } });
const own = (tls = {}) => ownCaSpec(3, { clients: [ORDERS], ...tls });
const generation = (number, tls = {}) =>
  ownIssuerSpec(3, { issuer: { generation: number }, clients: [ORDERS], ...tls });
const accepting = (spec) => ({ ...spec, acceptChanges: ["client/orders"] });
const TWO = { clients: [ORDERS, { name: "billing" }] };
const RESTARTED = { clients: [{ ...ORDERS, restart: ["deployment/orders"] }] };

const outputsOf = (of) => ({
  revision: of("rollout").trustRevision,
  bundle: of("membership").caBundle,
  date: of("membership").comingHorizon ?? of("membership").trustHoldsUntil,
  files: of("clientFiles").key,
});

async function change(from, to) {
  const scenario = new Scenario(from);
  scenario.state.copiedFiles = "client-orders";
  await scenario.once(from);
  scenario.world.timeline.advance(3_600_000);
  scenario.world.certManager.issuersTime += 3_600_000;
  const stored = (kind) => scenario.state.dynamic.outputs(kind);
  const before = outputsOf(stored);
  const { outputs, warnings } = await scenario.faults.run((ports) => preview(ports, to, scenario.state));
  const predicted = outputsOf((kind) => outputs.get(kind) ?? stored(kind));
  await scenario.once(to);
  return { before, predicted, after: outputsOf(stored), warnings };
}

test.each([
  ["a timeout", issued(), issued({}, { rollout: { stepTimeout: "6m" } })],
  ["a setting", issued(), issued({}, { settings: { logLevel: "warn" } })],
  ["a Service's annotation", issued(), issued({}, { service: { annotations: { team: "orders" } } })],
  ["scaling", issued(), issued({}, { replicas: 5 })],
  ["another application", issued(), issued(TWO)],
  ["a removed application", issued(TWO), issued()],
  ["a rotation", issued(), issued({ rotate: "1" })],
  ["a rotation with a declared workload", issued(RESTARTED), issued({ ...RESTARTED, rotate: "1" })],
  [
    "a short-lived application",
    issued(),
    issued({ clients: [ORDERS, { name: "job", duration: "720h", restart: ["deployment/job"] }] }),
  ],
  ["a rotation with tls.ca", own(), own({ rotate: "1" })],
  ["another issuer", issued(), accepting(issued({ issuerRef: { name: "ca-b" } }))],
  ["a new generation", generation(1), accepting(generation(2))],
])("the preview of %s knows every output that stays, and is wrong about none", async (_, from, to) => {
  const { before, predicted, after } = await change(from, to);
  for (const [name, value] of Object.entries(after)) {
    expect(value).toEqual(expect.any(String));
    const keepsCas = before.bundle === after.bundle;
    if (predicted[name] !== UNKNOWN || (keepsCas && value === before[name]))
      expect([name, predicted[name]]).toEqual([name, value]);
  }
});

test.each([
  ["without a key", {}],
  ["with `reloads`", { clients: [{ ...ORDERS, reloads: true }] }],
])("copied files of an entry %s stop a CA rotation, unless it pauses or accepts the loss", async (_, tls) => {
  const from = generation(1, tls);
  await expect(change(from, generation(2, tls))).rejects.toThrow(/client\/orders would lose access.*pauseCAChange/);
  for (const to of [generation(2, { ...tls, pauseCAChange: true }), accepting(generation(2, tls))]) {
    const { before, after } = await change(from, to);
    expect(after.files).not.toBe(before.files);
  }
});
