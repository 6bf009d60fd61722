import "./world/quick";
import * as fc from "fast-check";
import { givenSpec, Scenario, tlsSpec } from "./world";
import { troubleOf } from "./world/client-promise";
import { CA_A, CA_B } from "./world/client-story";
import { GitOpsStory } from "./world/gitops";
import { garbage } from "./world/owners";
import { preview } from "./world/program";
import { PromiseStory, promiseSchedule } from "./world/promise-story";
import { outcomeOf, report } from "./world/search";
import { ANY_NAME } from "./world/specs";

async function live(schedule) {
  const story = new PromiseStory(schedule);
  await story.live();
  story.verify();
}

const own = { shape: "Deployment", uses: "own" };
const shared = { shape: "Deployment", uses: "client" };
const exporter = { shape: "Deployment", uses: "metrics-exporter", readsCaFile: true };
const server = { shape: "Deployment", uses: "server", readsCaFile: true };
const newCa = { from: "issuer a", to: "issuer b" };
const move = { from: "issuer a", to: "tls.ca" };
const sameCa = { from: "issuer a", to: "secrets a" };

test.each([
  ["a paused move keeps Secrets that Certificates own", { ...move, pauses: true, ownsSecrets: true }, own],
  ["a pause keeps the Secret of a workload without pods", { ...move, pauses: true }, { ...own, isIdle: true }],
  ["a move with the same CA pauses", { ...sameCa, remedy: 0 }, shared],
  ["there is a remedy for an entry that the new source cannot have", { ...sameCa, remedy: 0 }, own],
  [
    "a revert is refused for the Secrets of the pause",
    { ...sameCa, pauses: true, next: "move, and revert at once" },
    shared,
  ],
  ["a pause gives the metrics exporter both CAs", { ...newCa, pauses: true }, exporter],
  ["`restart` is no remedy for a workload that no update restarts", { ...newCa, remedy: 0 }, exporter],
  ["nor does listing it there end the refusal", newCa, { ...exporter, isDeclared: true }],
  [
    "a revert is refused for a listed workload with the server certificate",
    { ...newCa, pauses: true, next: "move, and revert at once" },
    { ...server, isDeclared: true, readsCaFile: false },
  ],
  ["etcd begins to require a user", { from: "issuer a", to: "issuer a", users: "new", replicas: 3 }, exporter],
  ["members begin to check names", { from: "issuer a", to: "issuer a", names: "new", replicas: 3 }, shared],
  ["three members have users and names", { ...newCa, replicas: 3, users: "always", names: "always", remedy: 0 }, own],
  ["an accepted loss does not stop the scheduled job during a pause", { ...newCa, pauses: true }, server],
  ["a pause alone is no remedy for a reader of the members' Secret", { ...newCa, remedy: 0 }, server],
])("%s", (_, schedule, application) => live({ ...schedule, applications: [application] }));

test.each([undefined, 0])(
  "a move with the same CA is killed anywhere (remedy: %s)",
  async (remedy) => {
    for (let killedAt = 0; killedAt < 30; killedAt++)
      await live({ ...sameCa, remedy, killedAt, applications: [shared] });
  },
  120_000,
);

test("a Deployment is told of `restart`, and a pause with the same CA mentions no old CA", async () => {
  const scenario = await Scenario.settled(tlsSpec(1));
  const { clients, timeline } = scenario.world;
  clients.deploy("app", "Deployment", "db-client-cert");
  timeline.advance(30_000);
  const shown = scenario.faults.run((ports) => preview(ports, tlsSpec(1, { tls: CA_B }), scenario.state));
  await expect(shown).rejects.toThrow('add `restart: ["deployment/app"]` to an entry of etcd:tls.clients');
  const story = new PromiseStory({ ...sameCa, applications: [] });
  await story.until(tlsSpec(1));
  const paused = await story.once(
    tlsSpec(1, { tls: { secrets: givenSpec(1, "a").tls.secrets, ...ANY_NAME, pauseCAChange: true } }),
  );
  expect(paused.warnings.join()).toContain("keeps the clients' previous Secrets");
});

test.each(["kubectl", "argo"])(
  "pulumi-etcd-update keeps Secrets that Certificates own, with %s",
  async (pipeline) => {
    const story = await GitOpsStory.running({}, { pipeline });
    const { certManager, clients, timeline } = story.world;
    certManager.ownsSecrets = true;
    await story.update({ tls: CA_A });
    const application = clients.deploy("app", "Deployment", "db-client-cert");
    timeline.advance(30_000);
    const { secrets } = givenSpec().tls;
    await story.finish({ tls: { secrets, ...ANY_NAME, pauseCAChange: true } });
    expect(troubleOf(story.world, application, story.world.spec)).toEqual([]);
    application.mount("db-client-copied-cert");
    timeline.advance(120_000);
    await story.finish({ tls: { secrets, ...ANY_NAME } });
  },
  120_000,
);

test("the members' Secrets outlive their Certificates, and go with the cluster", async () => {
  const scenario = new Scenario(tlsSpec(1));
  const { world } = scenario;
  world.certManager.ownsSecrets = true;
  await scenario.until(tlsSpec(1));
  world.certManager.certificates.clear();
  expect(garbage(world)).toEqual([]);
  world.configMaps.clear();
  world.workload = undefined;
  expect(garbage(world).sort()).toEqual(["db-client-cert", "db-peer-cert", "db-server-cert"]);
});

test("an application keeps its access unless the config names it, and each remedy works", async () => {
  const details = await outcomeOf(fc.property(promiseSchedule, live), 750);
  if (details.failed)
    throw new Error(report("client-promises", details, [JSON.stringify(details.counterexample?.[0])]));
}, 3_600_000);
