import "./world/quick";
import { certificateOf } from "../../config";
import { ANY_NAME, giveSecret, killEverywhere, Scenario, tlsSpec } from "./world";
import { CA_A } from "./world/client-story";
import { QUICK_STRIDE, sampled } from "./world/killed";
import { preview, refresh } from "./world/program";
import { asReader } from "./world/reader";
import { Thief } from "./world/revocation";

jest.setTimeout(120_000);

const SOURCES = { "tls.issuerRef": CA_A, "tls.issuer": { issuer: {} }, "tls.ca": { ca: {} } };
const app = (name, more) => ({ name, restart: [`deployment/${name}`], ...more });
const BOTH = { clients: [app("billing"), app("orders")] };
const ROOT = (generation) => ({ certificates: [{ alias: "client", generation }] });
const REMEDIES = {
  "a removed client": { alias: "client-orders", tls: { clients: [app("billing")] } },
  "a new generation": { alias: "client-orders", tls: { clients: [app("billing"), app("orders", { generation: 2 })] } },
  "a new generation of root": { alias: "client", tls: { ...BOTH, ...ROOT(2) } },
};
const { "a removed client": REMOVAL, "a new generation": GENERATION } = REMEDIES;

class Story extends Scenario {
  static async begin(source, { replicas = 3, tls = BOTH, more } = {}) {
    const story = Object.assign(new Story(tlsSpec(replicas, more)), { source, replicas, more });
    const spec = await story.until(story.spec(tls));
    for (const { alias, secretName } of spec.tls.clients ?? [])
      story.world.clients.deploy(alias.slice("client-".length), "Deployment", secretName, 1);
    story.world.timeline.advance(30_000);
    return story;
  }

  spec(tls, more) {
    return tlsSpec(this.replicas, { tls: { ...this.source, ...tls }, ...this.more, ...more });
  }

  steal(alias) {
    const { secretName } = certificateOf(this.state.spec.tls, alias);
    const thief = new Thief(this.world, this.world.certManager.secrets.get(secretName).certificate);
    expect(thief.reads).toBe(true);
    return thief;
  }

  /** The user has deleted the application whose entry goes. */
  prepare({ tls }) {
    const { clients } = this.world;
    clients.applications = clients.applications.filter(({ name }) => tls.clients.some((each) => each.name === name));
  }

  async step(tls, more) {
    const spec = this.spec(tls, more);
    const result = await this.once(spec);
    expect(result.recorded).toEqual(result.planned);
    this.checkReached(spec);
    await this.checkQuiet(spec, 1);
    this.verify();
    return result;
  }

  async revoke(remedy = REMOVAL) {
    const thief = this.steal(remedy.alias);
    this.prepare(remedy);
    await this.step(remedy.tls);
    thief.expectShutOut();
    return thief;
  }

  get list() {
    return JSON.parse(this.world.configMaps.get("db-revocations").data["revoked.json"]);
  }

  get restarts() {
    return [this.invariants.evictions.length, ...this.world.clients.applications.map(({ restarts }) => restarts)];
  }
}

describe.each(Object.entries(SOURCES))("with %s", (_, source) => {
  test.each([
    ["a removed client", [3, 0]],
    ["a new generation", [3, 0, 1]],
    ["a new generation of root", [3, 0, 0]],
  ])("%s ends the watch of a copy with one rolling restart", async (name, restarts) => {
    const story = await Story.begin(source);
    await story.revoke(REMEDIES[name]);
    expect(story.restarts).toEqual(restarts);
  });

  test("the certificates from before a rotation are revoked, too, and nothing is left to warn of", async () => {
    const story = await Story.begin(source);
    const thieves = [story.steal("client-orders")];
    await story.step({ ...BOTH, rotate: "1" });
    thieves.push(story.steal("client-orders"));
    const { preview } = await story.step({ ...GENERATION.tls, rotate: "1" });
    for (const thief of thieves) thief.expectShutOut();
    expect(preview.warnings).toEqual([]);
  });

  test.each([REMOVAL, GENERATION])("a revert gives the client a new key, and admits no copy again", async (remedy) => {
    const story = await Story.begin(source);
    const thief = await story.revoke(remedy);
    await story.step(BOTH);
    thief.expectShutOut();
    expect(story.steal("client-orders").reads).toBe(true);
  });
});

test("a cluster that has revoked nothing has no list, and a second revocation restarts the members again", async () => {
  const story = await Story.begin(CA_A);
  expect(JSON.stringify(story.world.workload.object)).not.toMatch(/crl|revocations/);
  await story.revoke(GENERATION);
  await story.revoke(REMOVAL);
  expect([story.list.number, story.list.revoked.length, story.restarts[0]]).toEqual([2, 2, 6]);
});

describe("renewals between updates", () => {
  async function renewed(times) {
    const story = await Story.begin(CA_A);
    const thieves = Array.from({ length: times }, () => {
      story.world.certManager.renew("db-client-orders-cert");
      story.world.timeline.advance(10_000);
      return story.steal("client-orders");
    });
    return { story, thieves };
  }

  test("are revoked", async () => {
    const { story, thieves } = await renewed(3);
    const { preview } = await story.step(GENERATION.tls);
    for (const thief of thieves) thief.expectShutOut();
    expect(preview.warnings).toEqual([]);
  });

  test("that cert-manager has forgotten are announced with their date, and a CA rotation ends them", async () => {
    const { story, thieves } = await renewed(2);
    story.world.certManager.history.clear();
    const { preview } = await story.step(GENERATION.tls);
    expect(preview.warnings.join()).toMatch(
      /no update has seen, and that works until 20\d\d-\d\d-\d\d\. Only a CA rotation/,
    );
    expect(thieves.map(({ reads }) => reads)).toEqual([true, false]);
    await story.step({ ...GENERATION.tls, issuerRef: { name: "ca-b", kind: "Issuer" } });
    thieves[0].expectShutOut();
  });
});

test("a cluster without a record revokes the current certificate, and says that there may be more", async () => {
  const story = await Story.begin({ ca: {} });
  story.world.configMaps.delete("db-issued");
  delete story.state.dynamic.resources.get("membership ").outputs.__revocations;
  const thief = story.steal("client-orders");
  const { preview } = await story.step(GENERATION.tls);
  thief.expectShutOut();
  expect(preview.warnings.join()).toContain("no update has seen");
});

test("the certificate of a rotation that has failed is revoked, too", async () => {
  const story = await Story.begin({ ca: {} });
  const [, orders] = story.world.clients.applications;
  orders.isBroken = true;
  await expect(story.once(story.spec({ ...BOTH, rotate: "1" }))).rejects.toThrow("is not ready");
  const thief = story.steal("client-orders");
  orders.mend();
  story.world.timeline.advance(60_000);
  await story.step({ ...BOTH, rotate: "2" });
  await story.step({ ...GENERATION.tls, rotate: "2" });
  thief.expectShutOut();
});

test("expired entries are dropped, without a restart", async () => {
  const story = await Story.begin(CA_A, { tls: { clients: [{ name: "orders", reloads: true }] } });
  story.world.clients.applications = [];
  await story.step({});
  expect(story.list.revoked).toHaveLength(1);
  story.world.passTime(95);
  await story.step({ rotate: "1" });
  expect([story.list, story.restarts]).toEqual([{ number: 1, revoked: [] }, [3]]);
});

describe.each(Object.entries({ "tls.issuerRef": CA_A, "tls.ca": { ca: {} } }))("killed with %s", (_, source) => {
  const cases = Object.entries(REMEDIES).flatMap(([name, remedy]) =>
    [false, true].map((reverts) => [name, reverts, remedy]),
  );

  test.each(sampled(cases))("around %s (reverted: %s)", async (name, reverts, remedy) => {
    await killEverywhere(
      async (kill) => {
        const story = await Story.begin(source, { replicas: name === "a new generation" ? 3 : 1 });
        const thief = story.steal(remedy.alias);
        story.prepare(remedy);
        story.disturb([kill]);
        const isKilled = await story.once(story.spec(remedy.tls)).then(
          () => false,
          () => true,
        );
        story.faults.end();
        const isListed = story.world.configMaps.has("db-revocations");
        story.world.timeline.advance(30_000);
        const tls = reverts ? BOTH : remedy.tls;
        const refusal = await story.once(story.spec(tls)).then(
          () => undefined,
          ({ message }) => message,
        );
        if (refusal) {
          // The program's state still has the key.
          const [, entry, generation] = /\[(orders|client)\]\.generation.*Set it to (\d+)/s.exec(refusal) ?? [];
          expect([source.ca, reverts, generation, refusal]).toEqual([{}, true, "2", refusal]);
          await story.once(story.spec(entry === "client" ? { ...BOTH, ...ROOT(2) } : GENERATION.tls));
        }
        if (!reverts || isListed) thief.expectShutOut();
        await story.checkQuiet(story.state.spec, 1);
        story.verify();
        return { failures: isKilled ? ["killed"] : [] };
      },
      Math.ceil(QUICK_STRIDE / 2),
    );
  });
});

describe("a revocation survives", () => {
  const BACKUP = { backup: { schedule: "0 3 * * *" } };

  test("a restore", async () => {
    const story = await Story.begin(CA_A, { more: BACKUP });
    const thief = await story.revoke();
    await story.step(REMOVAL.tls, { backup: { ...BACKUP.backup, restore: { snapshot: "db-20260101T030000Z.db" } } });
    thief.expectShutOut();
  });

  test("more members, and a CA rotation that is reverted", async () => {
    const story = await Story.begin(CA_A);
    const thief = await story.revoke();
    await story.step(REMOVAL.tls, { replicas: 5 });
    await story.step({ ...REMOVAL.tls, issuerRef: { name: "ca-b", kind: "Issuer" } }, { replicas: 5 });
    await story.step(REMOVAL.tls, { replicas: 5 });
    thief.expectShutOut();
  });

  test("the removal and addition of TLS", async () => {
    const story = await Story.begin(CA_A);
    const thief = await story.revoke();
    story.world.clients.applications = [];
    await story.step({}, { tls: undefined });
    await story.step(REMOVAL.tls);
    thief.expectShutOut();
  });

  test.each([["db-revocations"], ["db-issued"], ["db-revocations", "db-issued"]].map((names) => [names]))(
    "the deletion of %s, without which no member starts",
    async (names) => {
      const story = await Story.begin(CA_A);
      const thief = await story.revoke();
      for (const name of names) story.world.configMaps.delete(name);
      story.world.people.deletedByHand += 1;
      await story.step(REMOVAL.tls, { rollout: { stepTimeout: "2m", restart: "1" } });
      thief.expectShutOut();
      expect(story.list.revoked).toHaveLength(1);
    },
  );

  test("a damaged list, with which members refuse everybody", async () => {
    const story = await Story.begin(CA_A);
    const thief = await story.revoke();
    const { configMaps, kubelet, clients } = story.world;
    clients.applications = [];
    configMaps.set("db-revocations", { ...configMaps.get("db-revocations"), binaryData: { "revoked.crl": "" } });
    kubelet.refreshAll();
    const { planned } = await story.step(REMOVAL.tls);
    expect(planned).toContain("restore the revocation list");
    thief.expectShutOut();
    expect([story.restarts[0], story.steal("client-billing").reads]).toEqual([3, true]);
  });

  test("the loss of the namespace", async () => {
    const story = await Story.begin(CA_A);
    const thief = await story.revoke();
    const next = Object.assign(new Story(tlsSpec()), { source: CA_A, replicas: 3 });
    next.world.certManager.serial = 1000;
    for (const [key, each] of story.state.dynamic.resources) next.state.dynamic.record(key, each);
    await next.faults.run((ports) => refresh(ports, next.state));
    await next.until(next.spec(REMOVAL.tls));
    new Thief(next.world, thief.certificate).expectShutOut();
    await next.checkQuiet(next.state.spec, 1);
    expect(next.invariants.evictions).toEqual([]);
    next.verify();
  });
});

describe("the update refuses before any change", () => {
  async function refused(story, tls, more) {
    const before = [...story.world.configMaps.values()];
    const { message } = await story.once(story.spec(tls, more)).then(
      () => ({ message: "it has succeeded" }),
      (error) => error,
    );
    expect([story.restarts[0], [...story.world.configMaps.values()]]).toEqual([0, before]);
    return message;
  }

  test("a release of etcd whose gRPC port would ignore the list", async () => {
    const story = await Story.begin(CA_A, { more: { version: "3.6.12", settings: { httpPort: 2383 } } });
    const [, version] = /would not enforce.*Set it to (\S+) or later first/s.exec(await refused(story, GENERATION.tls));
    story.more = { ...story.more, version };
    await story.step(BOTH);
    await story.revoke(GENERATION);
  });

  test("a list of the user's", async () => {
    const story = await Story.begin(CA_A);
    expect(await refused(story, GENERATION.tls, { extraArgs: { "peer-crl-file": "/crl" } })).toMatch(
      /only one list.*Remove the flag/s,
    );
    await story.revoke(GENERATION);
  });

  test("a key that cert-manager would keep", async () => {
    const kept = (generation) => ({
      clients: [app("billing"), app("orders", { generation, privateKey: { rotationPolicy: "Never" } })],
    });
    const story = await Story.begin(CA_A, { tls: kept(1) });
    expect(await refused(story, kept(2))).toMatch(/rotationPolicy.*Remove it/s);
    await story.revoke(GENERATION);
  });

  test("a supplied certificate with the old key, or with the serial number of a revoked one", async () => {
    const secrets = { server: "given-given-server", peer: "given-given-peer", client: "given-given-client" };
    const story = await Story.begin({ secrets, ...ANY_NAME }, { tls: {} });
    const supply = (alias, serial) => giveSecret(story.world, secrets[alias], { ca: "given", serial });
    const thief = story.steal("client");
    expect(await refused(story, ROOT(2))).toMatch(/tls\.secrets\.client.*Supply a certificate with a new key/s);
    supply("client", 2);
    expect(await refused(story, ROOT(2))).toMatch(/tls\.secrets\.server.*same serial number \(1\)/s);
    supply("server", 3);
    supply("peer", 4);
    await story.step(ROOT(2));
    thief.expectShutOut();
    supply("peer", 1);
    await expect(story.once(story.spec(ROOT(2)))).rejects.toThrow(/tls\.secrets\.peer.*another serial number/s);
  });
});

test("a removal does not ask the issuer, but adding the client again does", async () => {
  const story = await Story.begin(CA_A, { replicas: 1 });
  story.prepare(REMOVAL);
  const asks = async (tls) => (await story.step(tls)).recorded.some((step) => step.startsWith("ask "));
  expect([await asks(REMOVAL.tls), await asks(BOTH)]).toEqual([false, true]);
});

test.each([
  [CA_A, { rotate: "1" }],
  [{ ca: {} }, { ca: { generation: 2 } }],
])("a later update does not remove the client again: %j", async (source, change) => {
  const story = await Story.begin(source, { replicas: 1 });
  story.prepare(REMOVAL);
  await story.step(REMOVAL.tls);
  const { warnings } = await story.step({ ...REMOVAL.tls, ...change });
  expect(warnings.join()).not.toContain("client-orders");
  expect(JSON.parse(Object.values(story.world.configMaps.get("db-issued").data)[0]).clients).not.toHaveProperty(
    "client-orders",
  );
});

test("an application that does not become ready keeps its old certificate until it has moved", async () => {
  const story = await Story.begin(CA_A);
  const thief = story.steal("client-orders");
  const [, orders] = story.world.clients.applications;
  orders.isBroken = true;
  for (let run = 0; run < 2; run++)
    await expect(story.once(story.spec(GENERATION.tls))).rejects.toThrow("is not ready");
  expect(story.restarts[0]).toBe(0);
  orders.mend();
  story.world.timeline.advance(60_000);
  await story.step(GENERATION.tls);
  thief.expectShutOut();
});

test("a pod that no update restarts is named, and a read-only preview shows the restart", async () => {
  const story = await Story.begin(CA_A);
  const spec = story.spec({ clients: [app("billing"), { name: "orders", generation: 2 }] });
  const shown = (account) => story.faults.run((ports) => preview(account(ports), spec, story.state));
  const [full, limited] = [await shown((ports) => ports), await shown(asReader)];
  expect(full.warnings.join()).toContain(
    "deployment/orders will lose access: the old client-orders certificates are revoked",
  );
  expect([full.cost.restarts, limited.cost.restarts]).toEqual([3, 3]);
});
