import { claimSecret, releaseSecret, releaseTrustBundle } from "../../../../engine/certificates";
import { platformPorts } from "../../../../engine/cluster";
import type { KubeObject } from "../../../../manifests";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

const secret = { namespace: "data", secretName: "db-peer-cert", certificateName: "db-peer-cert" };

/** Adds a Secret that no pod mounts, for a Certificate or of somebody else. */
function orphan(scenario: Scenario, madeFor?: string): void {
  const annotations: Record<string, string> = madeFor ? { "cert-manager.io/certificate-name": madeFor } : {};
  const object: KubeObject = { apiVersion: "v1", kind: "Secret", metadata: { name: secret.secretName, annotations } };
  scenario.world.certManager.secrets.set(secret.secretName, { certificate: "", key: "", ca: "", object });
}

describe("a Secret's name can be used for a certificate only if the Secret is", () => {
  test.each<[string, string | undefined, boolean]>([
    ["made for the same Certificate", "db-peer-cert", true],
    ["made for another Certificate", "web-cert", false],
    ["made by somebody else", undefined, false],
  ])("%s", async (_, madeFor, granted) => {
    const scenario = await Scenario.settled(plainSpec(3));
    orphan(scenario, madeFor);
    const claim = scenario.faults.run((ports) => claimSecret(ports, secret));
    if (granted) await expect(claim).resolves.toBeUndefined();
    else await expect(claim).rejects.toThrow("Secret data/db-peer-cert already exists and was not created for");
  });

  test("not one without annotations", async () => {
    const scenario = await Scenario.settled(plainSpec(3));
    orphan(scenario);
    delete scenario.world.certManager.secrets.get(secret.secretName)!.object.metadata.annotations;
    const claim = scenario.faults.run((ports) => claimSecret(ports, secret));
    await expect(claim).rejects.toThrow("Secret data/db-peer-cert already exists and was not created for");
  });

  test.each([
    ["the same certificate", "db-peer-cert", true],
    ["another", "web-cert", false],
  ])("written by this program, for %s", async (_, madeFor, granted) => {
    const scenario = await Scenario.settled(plainSpec(3));
    const leaf = { secretName: secret.secretName, madeFor, material: { certificate: "", key: "" } };
    const claim = scenario.faults.run(async (ports) => {
      await platformPorts(ports).certificates.writeLeaf(plainSpec(3), leaf);
      await claimSecret(ports, secret);
    });
    if (granted) await expect(claim).resolves.toBeUndefined();
    else await expect(claim).rejects.toThrow("Secret data/db-peer-cert already exists and was not created for");
  });

  test("not one that another Certificate writes, which the error names", async () => {
    const scenario = await Scenario.settled(plainSpec(3));
    const { certificates, secrets } = scenario.world.certManager;
    const claim = () => scenario.faults.run((ports) => claimSecret(ports, secret));
    // The annotation may be of an earlier Certificate.
    orphan(scenario, "earlier");
    certificates.set("web", { metadata: { name: "web" }, spec: { secretName: secret.secretName } });
    await expect(claim()).rejects.toThrow("or remove Certificate data/web and then the Secret");
    certificates.delete("web");
    await expect(claim()).rejects.toThrow("or delete this one");
    secrets.delete(secret.secretName);
    await claim();
  });

  test("missing", async () => {
    const scenario = await Scenario.settled(plainSpec(3));
    await expect(scenario.faults.run((ports) => claimSecret(ports, secret))).resolves.toBeUndefined();
  });
});

describe("a Secret", () => {
  const release = (scenario: Scenario) => scenario.faults.run((ports) => releaseSecret(ports, secret));

  test("that no pod mounts is deleted", async () => {
    const scenario = await Scenario.settled(plainSpec(3));
    orphan(scenario, "db-peer-cert");
    await release(scenario);
    expect(scenario.world.certManager.secrets.has(secret.secretName)).toBe(false);
  });

  test("of somebody else stays", async () => {
    const scenario = await Scenario.settled(plainSpec(3));
    orphan(scenario);
    await release(scenario);
    expect(scenario.world.certManager.secrets.has(secret.secretName)).toBe(true);
  });

  test("that members mount stays, and the error names the members", async () => {
    const scenario = await Scenario.settled(tlsSpec(3));
    await expect(release(scenario)).rejects.toThrow("db-0, db-1, db-2 still mounts it, so it was not deleted");
    expect(scenario.world.certManager.secrets.has(secret.secretName)).toBe(true);
  });

  test("is deleted when the last pods have stopped", async () => {
    const scenario = await Scenario.settled(tlsSpec(3));
    for (const pod of scenario.world.pods) pod.phase = "terminating";
    await release(scenario);
    expect(scenario.world.certManager.secrets.has(secret.secretName)).toBe(false);
  });

  test.each<[string, object]>([
    ["as a volume", { secret: { secretName: secret.secretName } }],
    ["in a projected volume", { projected: { sources: [{ secret: { name: secret.secretName } }] } }],
  ])("that a member mounts %s stays", async (_, volume) => {
    const scenario = await Scenario.settled(plainSpec(3));
    orphan(scenario, "db-peer-cert");
    const [pod] = scenario.world.pods;
    pod!.template = { ...pod!.template, spec: { volumes: [volume] } };
    await expect(release(scenario)).rejects.toThrow("waited 120 s for Secret db-peer-cert to be unused: db-0");
  });

  test.each([
    ["Succeeded", []],
    ["Failed", []],
    ["Running", [expect.stringContaining("although backup-1 still mounts it")]],
  ])("that another pod in phase %s mounts is deleted, and running pods are reported", async (phase, reported) => {
    const scenario = await Scenario.settled(plainSpec(3));
    orphan(scenario, "db-peer-cert");
    const spec = { volumes: [{ secret: { secretName: secret.secretName } }] };
    const metadata = { name: "backup-1", namespace: "data", labels: { "app.kubernetes.io/name": "backup" } };
    scenario.world.otherPods.push({ apiVersion: "v1", kind: "Pod", metadata, spec, status: { phase } });
    const steps: string[] = [];
    await scenario.faults.run((ports) =>
      releaseSecret({ ...ports, report: { warn: (line) => steps.push(line) } }, secret),
    );
    expect(steps).toEqual(reported);
    expect(scenario.world.certManager.secrets.has(secret.secretName)).toBe(false);
  });
});

test("a pod without labels is not a member: it is reported, and the Secret is deleted", async () => {
  const scenario = await Scenario.settled(plainSpec(3));
  orphan(scenario, "db-peer-cert");
  const spec = { volumes: [{ secret: { secretName: secret.secretName } }] };
  scenario.world.otherPods.push({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "debug", namespace: "data" },
    spec,
  });
  const steps: string[] = [];
  await scenario.faults.run((ports) =>
    releaseSecret({ ...ports, report: { warn: (line) => steps.push(line) } }, secret),
  );
  expect(steps).toEqual([expect.stringContaining("although debug still mounts it")]);
  expect(scenario.world.certManager.secrets.has(secret.secretName)).toBe(false);
});

describe("the trust bundle", () => {
  const release = ({ faults, state }: Scenario) => {
    const instance = state.dynamic.outputs("trustBundle")?.instance;
    return faults.run((ports) => releaseTrustBundle(ports, { name: "db", namespace: "data" }, instance));
  };

  test("stays while members mount it", async () => {
    await expect(release(await Scenario.settled(tlsSpec(3)))).rejects.toThrow(
      "ConfigMap db-trust-bundle to be unused: db-0",
    );
  });

  test("is deleted if no pod mounts it, and a second call does nothing", async () => {
    const scenario = await Scenario.settled(plainSpec(3));
    const metadata = { name: "db-trust-bundle" };
    scenario.world.configMaps.set("db-trust-bundle", { apiVersion: "v1", kind: "ConfigMap", metadata });
    await release(scenario);
    await release(scenario);
    expect([...scenario.world.configMaps.keys()]).toEqual(["db-bootstrap"]);
  });
});
