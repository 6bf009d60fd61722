import { CLUSTER, describeOnCluster, onScenario, type Scenario } from "./harness";
import { expectApplicationUnharmed } from "./harness/cases/clients";
import { inspect } from "./harness/evidence/aftermath";
import { etcdctl, leaderOf } from "./harness/load/etcdctl";
import { FaultRun } from "./harness/operations/fault";
import { underLoad } from "./harness/operations/under-load";
import { atStep } from "./harness/program/moments";

const OVER_TLS = { from: "https", to: "https" } as const;
const LIMIT_MS = 15 * 60_000;

describeOnCluster("a member is replaced by config while clients write over TLS", () => {
  const { step, current } = onScenario({ name: "replace", replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    scenario.addTls(),
  );

  step("created with three members", () => current().stack.up({ skipPreview: true }));

  step(
    "a healthy member is replaced if it is named, also if the update is killed after the removal and after the start",
    async () => {
      const scenario = current();
      const leader = await leaderOf(scenario, "https");
      const before = await stateOf(scenario, leader);
      await scenario.stack.set({ "etcd:rollout.replace": `${leader}/2` });
      const seen = await whileWriting(scenario, "killed", leader, async (folder) => {
        const run = new FaultRun(scenario, folder);
        try {
          const first = run.start();
          await first.said(atStep({ during: "replace", kind: "remove" }));
          await run.killCli(first);
          const second = run.start();
          await second.said(atStep({ during: "replace", kind: "start" }));
          await run.killProvider(second);
          await run.finish();
        } finally {
          run.sweep();
        }
      });
      expect(seen.lost).toEqual([]);
      await expectReplaced(scenario, leader, before);
    },
    LIMIT_MS,
  );
});

/** Clients know the other members. Writes that fail while the leadership moves are no concern of this case. */
async function whileWriting(
  scenario: Scenario,
  name: string,
  replaced: string,
  operate: (folder: string) => Promise<void>,
): Promise<{ lost: string[] }> {
  const { members } = scenario;
  const all = [...members];
  members.splice(0, members.length, ...all.filter((member) => member.name !== replaced));
  const restore = () => members.splice(0, members.length, ...all);
  try {
    const { lost, writers, application } = await underLoad(scenario, name, OVER_TLS, async (folder) => {
      await operate(folder);
      restore();
      return {};
    });
    for (const { acknowledged } of writers) expect(acknowledged).toBeGreaterThan(100);
    expectApplicationUnharmed({ application });
    return { lost };
  } finally {
    restore();
  }
}

interface Before {
  /** uids of the pods, by name. */
  pods: Map<string, string>;
  memberId: string;
}

async function stateOf(scenario: Scenario, member: string): Promise<Before> {
  return { pods: await podsOf(scenario), memberId: await idOf(scenario, member) };
}

/** The member is another one, on a volume of its own, and nobody else was touched. */
async function expectReplaced(scenario: Scenario, member: string, before: Before): Promise<void> {
  await scenario.membersUp();
  const pods = await podsOf(scenario);
  const kept = [...pods].filter(([name, uid]) => before.pods.get(name) === uid).map(([name]) => name);
  expect(kept.sort()).toEqual([0, 1, 2].map((ordinal) => `${CLUSTER}-${ordinal}`).filter((name) => name !== member));
  expect(await idOf(scenario, member)).not.toBe(before.memberId);
  const { members } = await inspect(scenario, scenario.folder, "");
  expect(members.map(({ name }) => name).sort()).toEqual(scenario.members.map(({ name }) => name));
  await scenario.stack.preview({ expectNoChanges: true });
}

async function podsOf(scenario: Scenario): Promise<Map<string, string>> {
  return new Map((await scenario.pods()).map(({ name, uid }) => [name, uid]));
}

async function idOf(scenario: Scenario, member: string): Promise<string> {
  const list = await etcdctl(scenario, "https", "member", "list");
  return new RegExp(`^([0-9a-f]+), \\w+, ${member}, `, "m").exec(list)?.[1] ?? "";
}
