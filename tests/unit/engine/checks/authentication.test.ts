import type { EtcdSpec } from "../../../../config";
import { Cluster, observe, Refusal } from "../../../../engine/cluster";
import type { Ports } from "../../../../engine/ports";
import { previewRollout, previewTrust } from "../../../../engine/update";
import { OWNER, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";

jest.setTimeout(60_000);

const USER = { name: "root", password: "correct-horse-battery" };
const auth = { auth: { secretName: "etcd-root" } };

function secret(user: { name?: string; password?: string }, type = "kubernetes.io/basic-auth") {
  const data = {
    ...(user.name !== undefined && { username: base64(user.name) }),
    ...(user.password !== undefined && { password: base64(user.password) }),
  };
  return { apiVersion: "v1", kind: "Secret", metadata: { name: "etcd-root", namespace: "data" }, type, data };
}

const base64 = (text: string) => Buffer.from(text).toString("base64");

/** A running cluster on which authentication was enabled afterwards. */
async function authenticated(spec: EtcdSpec): Promise<Scenario> {
  const scenario = new Scenario(spec);
  await scenario.once(spec);
  scenario.world.etcdUser = USER;
  return scenario;
}

async function refusal(scenario: Scenario, next: EtcdSpec): Promise<string> {
  const error = await scenario.faults
    .run((ports) => previewRollout(ports, { spec: next, owner: OWNER }, scenario.state.spec))
    .catch((caught: unknown) => caught);
  expect(error).toBeInstanceOf(Refusal);
  return (error as Refusal).message;
}

describe("if etcd's authentication is on,", () => {
  test("one look at the members reads the user's Secret once", async () => {
    const scenario = await authenticated(plainSpec());
    let reads = 0;
    const { members } = await scenario.faults.run((ports) => {
      const get = async () => ++reads && secret(USER);
      return observe(new Cluster({ ...ports, kube: { ...ports.kube, get } }, plainSpec(3, auth)));
    });
    expect([members?.length, reads]).toEqual([3, 1]);
  });

  test("a preview without a configured user is refused, with the config path and the command that creates the Secret", async () => {
    const scenario = await authenticated(plainSpec());
    for (const next of [plainSpec(), tlsSpec()]) {
      const message = await refusal(scenario, next);
      expect(message).toMatch(/^etcd:auth\.secretName: is required.*user name is empty/);
      expect(message).toContain("--type=kubernetes.io/basic-auth");
    }
  });

  test("the preview of the trust bundle, which runs first, is refused as well", async () => {
    const scenario = await authenticated(plainSpec());
    const preview = scenario.faults.run((ports) => previewTrust(ports, { spec: tlsSpec(), owner: OWNER }));
    await expect(preview).rejects.toThrow(/etcd:auth\.secretName: is required/);
  });

  test("the client certificate names a user, which is enough unless the update removes TLS", async () => {
    const scenario = await authenticated(tlsSpec());
    const stays = { spec: tlsSpec(), owner: OWNER };
    await scenario.faults.run((ports) => previewRollout(ports, stays, scenario.state.spec));
    expect(await refusal(scenario, plainSpec())).toContain("connections without TLS have no certificate");
  });

  test("a Secret of the type Opaque names the user as well", async () => {
    const scenario = await authenticated(plainSpec());
    scenario.world.secrets.set("etcd-root", secret(USER, "Opaque"));
    await scenario.once(tlsSpec(3, auth));
    scenario.checkReached(tlsSpec(3, auth));
    scenario.verify();
  });

  test.each([
    ["does not exist", undefined, "Secret data/etcd-root does not exist"],
    ["has an empty name", secret({ ...USER, name: "" }, "Opaque"), "but has no username."],
    ["has no data", { ...secret({}), data: undefined }, "but has no username and no password"],
    ["has no password", secret({ name: "root" }), "but has no password"],
    [
      "has another password",
      secret({ name: "root", password: "wrong-horse-battery" }),
      "etcd refuses the user in Secret data/etcd-root: etcdserver: authentication failed",
    ],
  ])("a preview is refused if the Secret %s, and the error does not quote it", async (_, object, says) => {
    const scenario = await authenticated(plainSpec());
    if (object) scenario.world.secrets.set("etcd-root", object);
    const message = await refusal(scenario, tlsSpec(3, auth));
    expect(message).toContain('etcd:auth.secretName = "etcd-root"');
    expect(message).toContain(says);
    expect(message).not.toContain("horse");
  });

  test("a preview is refused if the user lacks the role root, and the error names the role", async () => {
    const scenario = await authenticated(plainSpec());
    scenario.world.secrets.set("etcd-root", secret({ ...USER, name: "deployer" }));
    const authentication = async () => ({
      on: true as const,
      denied: "etcdserver: permission denied",
      lacksRole: true,
    });
    const denying = (ports: Ports): Ports => ({
      ...ports,
      etcd: override(ports.etcd, { authentication }),
    });
    const error = await scenario.faults
      .run((ports) => previewRollout(denying(ports), { spec: tlsSpec(3, auth), owner: OWNER }))
      .catch((caught: unknown) => caught);
    expect((error as Refusal).message).toContain("Grant it the root role (`etcdctl user grant-role deployer root`)");
  });

  test("TLS can be added and removed with the right user", async () => {
    const scenario = await authenticated(plainSpec());
    scenario.world.secrets.set("etcd-root", secret(USER));
    for (const next of [tlsSpec(3, auth), plainSpec(3, auth)]) {
      await scenario.once(next);
      scenario.checkReached(next);
    }
    scenario.verify();
  });
});

test("a user can be configured before authentication is enabled", async () => {
  const scenario = new Scenario(plainSpec(3, auth));
  scenario.world.secrets.set("etcd-root", secret(USER));
  await scenario.once(plainSpec(3, auth));
  await scenario.once(tlsSpec(3, auth));
  scenario.checkReached(tlsSpec(3, auth));
  scenario.verify();
});

test("configuring a user restarts no member", async () => {
  const scenario = await authenticated(tlsSpec());
  scenario.world.secrets.set("etcd-root", secret(USER));
  const evictions = scenario.invariants.evictions.length;
  await scenario.once(tlsSpec(3, auth));
  expect(scenario.invariants.evictions).toHaveLength(evictions);
});
