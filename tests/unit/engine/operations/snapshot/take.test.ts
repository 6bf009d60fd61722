import type { EtcdSpec } from "../../../../../config";
import { EngineKilled, plainSpec, Scenario, tlsSpec } from "../../../../simulation/world";
import { CA_A, CA_B } from "../../../../simulation/world/client-story";
import { PasswordStory } from "../../../../simulation/world/password-story";

const STEP = "take a snapshot before the first restart";

const saved = { backup: { schedule: "0 3 * * *", before: true } };

// biome-ignore lint/suspicious/noExplicitAny: the tests read rendered JSON
const argsOf = ({ world }: Scenario): string[] => (world.jobs.before!.spec as any).template.spec.initContainers[1].args;

test.each<[string, EtcdSpec, EtcdSpec, string]>([
  ["adds TLS", plainSpec(3, saved), tlsSpec(3, saved), "http"],
  ["removes TLS", tlsSpec(3, saved), plainSpec(3, saved), "https"],
  [
    "changes the issuer",
    tlsSpec(3, saved),
    tlsSpec(3, { ...saved, tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } }),
    "https",
  ],
  ["changes the version of etcd", plainSpec(3, { ...saved, version: "3.7.2" }), plainSpec(3, saved), "http"],
])("an update that %s takes one snapshot, before the first restart", async (_, from, to, scheme) => {
  const scenario = await Scenario.settled(from);
  scenario.world.jobs.delete("db-before");
  const { planned, recorded } = await scenario.once(to);
  expect(planned.filter((step) => step === STEP)).toHaveLength(1);
  expect(recorded.filter((step) => step === STEP)).toHaveLength(1);
  const isRestart = (step: string) => step.includes("restart db-");
  expect(recorded.indexOf(STEP)).toBeLessThan(recorded.findIndex(isRestart));
  expect(argsOf(scenario)[0]).toMatch(new RegExp(`^--endpoints=${scheme}://db-\\d\\.db-pods\\.`));
  expect(argsOf(scenario).some((arg) => arg.startsWith("--cert="))).toBe(scheme === "https");
  scenario.verify();
});

test("signs in with the previous password of root as long as an application needs that one", async () => {
  const story = await PasswordStory.begin({ ...saved, replicas: 1 });
  story.mount("web", "etcd-root");
  for (const [formerPassword, tls] of [
    ["first", CA_B],
    ["", CA_A],
  ] as const) {
    story.putPassword("root", "second", { formerPassword });
    await story.once(story.spec({ tls }));
    // biome-ignore lint/suspicious/noExplicitAny: the tests read rendered JSON
    const [, { env }] = (story.world.jobs.before!.spec as any).template.spec.initContainers;
    expect(env.at(-1).valueFrom.secretKeyRef.key).toBe(formerPassword ? "formerPassword" : "password");
  }
  story.verify();
});

test("other restarts need no snapshot, nor does a config that does not ask for it", async () => {
  const scenario = await Scenario.settled(plainSpec(3, saved));
  expect((await scenario.once(plainSpec(3, { ...saved, rollout: { restart: "1" } }))).planned).not.toContain(STEP);
  const without = { backup: { schedule: "0 3 * * *" } };
  expect((await scenario.once(tlsSpec(3, without))).planned).not.toContain(STEP);
  expect(scenario.world.jobs.before).toBeUndefined();
});

test("if the snapshot fails, no member is restarted; the next update tries again", async () => {
  const scenario = await Scenario.settled(plainSpec(3, saved));
  const before = scenario.world.pods.map(({ uid }) => uid);
  scenario.world.jobs.fail = true;
  await expect(scenario.once(tlsSpec(3, saved))).rejects.toThrow(
    /the snapshot before the update has failed, so no member is restarted: Job has reached .*logs job\/db-before/,
  );
  expect(scenario.world.pods.map(({ uid }) => uid)).toEqual(before);
  scenario.world.jobs.fail = false;
  const { recorded } = await scenario.once(tlsSpec(3, saved));
  expect(recorded).toContain(STEP);
  scenario.checkReached(tlsSpec(3, saved));
  scenario.verify();
});

/** Counts the Jobs that are started. */
function countJobs({ world: { jobs } }: Scenario): () => number {
  const start = jobs.start.bind(jobs);
  let started = 0;
  jobs.start = (job) => {
    started += 1;
    start(job);
  };
  return () => started;
}

test.each([0, 2, 4, 6, 8, 10])("an update that is killed after change %d needs no second snapshot", async (change) => {
  const scenario = await Scenario.settled(plainSpec(3, saved));
  const started = countJobs(scenario);
  scenario.disturb([{ kind: "kill-after", change, call: 0 }]);
  await scenario.until(tlsSpec(3, saved));
  expect(scenario.faults.counts).toEqual({ "kill-after": 1 });
  expect(started()).toBe(1);
  scenario.verify();
});

describe("clients have written on since an update was interrupted", () => {
  /** Updates until the engine is killed at this moment, and two hours later once more. */
  async function interrupted(spec: EtcdSpec, moment: { change: number; call: number } | { after: string }) {
    const scenario = await Scenario.settled(plainSpec(3, saved));
    const started = countJobs(scenario);
    scenario.disturb([{ kind: "kill-after", ...moment }]);
    await expect(scenario.once(spec)).rejects.toThrow(EngineKilled);
    scenario.world.timeline.advance(2 * 3_600_000);
    const before = started();
    const { planned, recorded } = await scenario.once(spec);
    scenario.verify();
    return { planned, recorded, before, after: started() };
  }

  test("a change of TLS takes another snapshot, as its preview says", async () => {
    const { planned, recorded, before, after } = await interrupted(tlsSpec(3, saved), { after: STEP });
    expect(planned).toContain(STEP);
    expect(recorded).toContain(STEP);
    expect([before, after]).toEqual([1, 2]);
  });

  test("a restore saves the data again before it replaces it", async () => {
    const restore = { snapshot: "db-20260101T030000Z.db" };
    const spec = plainSpec(3, { backup: { ...saved.backup, restore } });
    const { planned, recorded, before, after } = await interrupted(spec, { after: "save the present data" });
    const save = "restore: save the present data as another snapshot";
    expect(planned).toContain(save);
    expect(recorded).toContain(save);
    // Verified, saved; verified and saved again, three volumes read, the last writes saved, written, two volumes read.
    expect([before, after]).toEqual([2, 11]);
  });
});
