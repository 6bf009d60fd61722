import { certificateSecret, leafSecret, rollout, trustBundle } from "../../../components/providers";
import { toWire } from "../../../components/state/wire";
import { FORMAT, trustBundleName } from "../../../config";
import type { Ports } from "../../../engine/ports";
import { OWNER, Scenario, tlsSpec } from "../../simulation/world";

let ports: Ports;

jest.mock("../../../components/providers/ports", () => ({
  portsFor: async () => ({ ...ports, report: { step() {}, plan() {}, warn() {} } }),
}));

const spec = tlsSpec(3);
const resourceUrn = "urn:pulumi:test::etcd::x::etcd";
const peer = { resourceUrn, namespace: "data", secretName: "db-peer-cert", certificateName: "db-peer-cert" };

async function inCluster(body: (scenario: Scenario) => Promise<void>): Promise<void> {
  const scenario = await Scenario.settled(spec);
  await scenario.faults.run(async (given) => {
    ports = given;
    await body(scenario);
  });
  expect(scenario.world.lease).toBeDefined();
}

/** Ends all pods, so that nothing keeps Secrets and ConfigMaps from being deleted. */
function withoutMembers({ world }: Scenario): void {
  for (const pod of world.pods) pod.phase = "terminating";
}

describe("after a replacement (--replace, state taint) Pulumi deletes the old instance of a resource", () => {
  test("the trust bundle stays until the last instance is deleted", () =>
    inCluster(async (scenario) => {
      const inputs = { resourceUrn, spec, owner: OWNER };
      const first = await trustBundle.create(inputs);
      const second = await trustBundle.create(inputs);
      withoutMembers(scenario);
      await trustBundle.delete(first.id, first.outs);
      expect(scenario.world.configMaps.has(trustBundleName(spec))).toBe(true);
      const updated = await trustBundle.update(second.id, second.outs, inputs);
      await trustBundle.delete(second.id, updated.outs);
      expect(scenario.world.configMaps.has(trustBundleName(spec))).toBe(false);
    }));

  test("the trust bundle stays if the old instance is from an earlier release", () =>
    inCluster(async (scenario) => {
      const inputs = { resourceUrn, spec, owner: OWNER };
      await trustBundle.create(inputs);
      withoutMembers(scenario);
      await trustBundle.delete("data/db-trust-bundle", inputs);
      expect(scenario.world.configMaps.has(trustBundleName(spec))).toBe(true);
    }));

  test("a Secret of the own CA stays until the last instance is deleted", () =>
    inCluster(async (scenario) => {
      const { secrets } = scenario.world.certManager;
      const { certificate, key, ca } = secrets.get("db-peer-cert")!;
      const inputs = { ...peer, secretName: "own", cluster: "db", certificate, key, ca };
      const first = await leafSecret.create(inputs);
      const second = await leafSecret.create(inputs);
      await leafSecret.delete(first.id, first.outs);
      expect(secrets.has("own")).toBe(true);
      const updated = await leafSecret.update(second.id, second.outs, inputs);
      await leafSecret.delete(second.id, updated.outs);
      expect(secrets.has("own")).toBe(false);
    }));

  test("a Secret of cert-manager stays as long as its Certificate exists", () =>
    inCluster(async (scenario) => {
      const { certManager } = scenario.world;
      withoutMembers(scenario);
      const { id, outs } = await certificateSecret.create(peer);
      await certificateSecret.delete(id, outs);
      expect(certManager.secrets.has("db-peer-cert")).toBe(true);
      certManager.delete("db-peer-cert");
      await certificateSecret.delete(id, outs);
      expect(certManager.secrets.has("db-peer-cert")).toBe(false);
    }));

  test("the Lease and the bootstrap stay as long as the workload exists", () =>
    inCluster(async (scenario) => {
      await rollout.delete("data/db", { resourceUrn, spec, owner: OWNER });
      expect(scenario.world.configMaps.has("db-bootstrap")).toBe(true);
    }));
});

test("a refresh removes Rollout from the state only if nothing of the cluster exists", () =>
  inCluster(async ({ world }) => {
    const props = { resourceUrn, spec, owner: OWNER };
    expect(await rollout.read("data/db", props)).toEqual({
      id: "data/db",
      props: toWire({ ...props, format: FORMAT }),
    });
    world.workload = undefined;
    const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data-db-1" } };
    world.surroundings.set("PersistentVolumeClaim/data-db-1", claim);
    expect(await rollout.read("data/db", props)).toEqual({
      id: "data/db",
      props: toWire({ ...props, format: FORMAT }),
    });
    world.surroundings.clear();
    expect(await rollout.read("data/db", props)).toEqual({ id: "", props: {} });
  }));
