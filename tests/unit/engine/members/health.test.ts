import { statusErrors } from "../../../../engine/adapters/etcd/status-errors";
import { Cluster } from "../../../../engine/cluster/cluster";
import { type ClusterHealth, readHealth } from "../../../../engine/members/health";
import type { MemberStatus, Ports } from "../../../../engine/ports";
import { plainSpec, Scenario } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";

/** Breaks one thing in a healthy cluster of three members, and asks the gate. */
async function gate(
  broken: (scenario: Scenario) => void = () => {},
  options: { exempt?: string; ports?: (ports: Ports) => Ports } = {},
): Promise<ClusterHealth> {
  const spec = plainSpec(3);
  const scenario = await Scenario.settled(spec);
  // Long enough for a few writes.
  scenario.world.timeline.advance(5_000);
  broken(scenario);
  const { ports: changed = (ports: Ports) => ports, exempt } = options;
  return scenario.faults.run((ports) => readHealth(new Cluster(changed(ports), spec), exempt));
}

/** Changes the status that one member reports. */
function answering(name: string, change: (status: MemberStatus, call: number) => Partial<MemberStatus>) {
  let calls = 0;
  return (ports: Ports): Ports => {
    const etcd = override(ports.etcd, {
      status: async (address, deadlineMs) => {
        const status = await ports.etcd.status(address, deadlineMs);
        return address.pod === name ? { ...status, ...change(status, calls++) } : status;
      },
    });
    return { ...ports, etcd };
  };
}

const member = ({ world }: Scenario, ordinal: number) => world.raft.members[ordinal]!;
const pod = ({ world }: Scenario, ordinal: number) => world.pods[ordinal]!;

test("the gate is open for a healthy cluster, and names the leader", async () => {
  const verdict = await gate();
  expect(verdict).toMatchObject({ isHealthy: true, reasons: [] });
  expect(verdict.leader).toMatch(/^db-[012]$/);
  expect(verdict.members).toHaveLength(3);
});

test("the member list, all statuses and the alarms are asked for before the first of them answers", async () => {
  let [waiting, most] = [0, 0];
  const slow =
    (ask) =>
    async (...args) => {
      most = Math.max(most, ++waiting);
      await new Promise(setImmediate);
      waiting -= 1;
      return ask(...args);
    };
  const ports = (real) => {
    const slowed = ["memberList", "status", "alarms"].map((name) => [name, slow(real.etcd[name])]);
    return { ...real, etcd: override(real.etcd, Object.fromEntries(slowed)) };
  };
  expect((await gate(undefined, { ports })).isHealthy).toBe(true);
  expect(most).toBe(5);
});

test.each<[string, (scenario: Scenario) => void, string]>([
  ["no workload", ({ world }) => void Object.assign(world, { workload: undefined }), "StatefulSet db does not exist"],
  [
    "a controller that has not seen the template",
    ({ world }) => void Object.assign(world.workload!, { generation: 99 }),
    "StatefulSet db: its controller has not seen the newest settings yet",
  ],
  ["a missing pod", ({ world }) => void world.pods.splice(1, 1), "db-1: has no pod"],
  [
    "a pod that is being deleted",
    (s) => void Object.assign(pod(s, 1), { phase: "terminating" }),
    "db-1: is terminating",
  ],
  [
    "a pod that is not ready",
    (s) => void Object.assign(pod(s, 1), { ready: false, readyFrom: Number.POSITIVE_INFINITY }),
    "db-1: is not ready",
  ],
  [
    "a pod that cannot start",
    (s) => {
      // A pod without a container is not probed.
      Object.assign(pod(s, 1), { phase: "waiting", ready: false, trouble: "ImagePullBackOff: no such image" });
    },
    "cannot be pulled (ImagePullBackOff: no such image))",
  ],
  [
    "a ready pod that does not serve",
    (s) => void Object.assign(member(s, 1).process!, { servingFrom: Number.POSITIVE_INFINITY }),
    "db-1: does not answer on its client port (db-1: no connection)",
  ],
  [
    "a member that sees no leader",
    (s) => {
      const { raft } = s.world;
      const cutOff = raft.members.find((candidate) => candidate !== raft.leader);
      const linked = raft.linked.bind(raft);
      raft.linked = (a, b) => a === b || (a !== cutOff && b !== cutOff && linked(a, b));
      s.world.raft.changed();
    },
    "sees no leader",
  ],
  [
    "a voter without a pod",
    ({ world }) => {
      world.raft.members.push({ ...world.raft.members[0]!, id: "ff", name: "stranger", ordinal: 9, peerUrls: [] });
      world.raft.changed();
    },
    "voter stranger: has no pod",
  ],
  [
    "a voter that was added and has never started",
    ({ world }) => {
      world.raft.members.push({ ...world.raft.members[0]!, id: "ff", name: "", ordinal: 9, peerUrls: [] });
      world.raft.changed();
    },
    "voter ff: has no pod",
  ],
])("the gate is shut by %s", async (_, broken, reason) => {
  const { isHealthy, reasons } = await gate(broken);
  expect(reasons.join("; ")).toContain(reason);
  expect(isHealthy).toBe(false);
});

test("the gate ignores learners", async () => {
  const { isHealthy } = await gate(({ world }) => {
    world.raft.members.push({ ...world.raft.members[0]!, id: "ff", name: "learner", ordinal: 9, isLearner: true });
    world.raft.changed();
  });
  expect(isHealthy).toBe(true);
});

test.each<[string, (status: MemberStatus) => Partial<MemberStatus>, string]>([
  ["another leader", () => ({ leader: "beef" }), "disagree on leader or term"],
  ["another term", ({ term }) => ({ term: term - 1n }), "disagree on leader or term"],
  ["no leader", () => ({ leader: "0000000000000000" }), "db-1: sees no leader"],
  ["an error", () => ({ errors: ["memory quota exceeded"] }), "db-1: reports memory quota exceeded"],
  ["too few applied entries", () => ({ appliedIndex: 1n }), "db-1: has applied 1 of the leader's"],
])("the gate is shut by a voter that reports %s", async (_, change, reason) => {
  const { isHealthy, reasons } = await gate(() => {}, { ports: answering("db-1", change) });
  expect(reasons.join("; ")).toContain(reason);
  expect(isHealthy).toBe(false);
});

test("the gate is open if a late voter has caught up at the second question", async () => {
  const late = answering("db-1", (_, call) => (call === 0 ? { appliedIndex: 1n } : {}));
  expect(await gate(() => {}, { ports: late })).toMatchObject({ isHealthy: true, reasons: [] });
});

test.each([
  ["NOSPACE", /^the NOSPACE alarm is raised \(writes are rejected.*etcd:maintenance\.defragment frees space.*\)$/],
  [
    "CORRUPT",
    /^the CORRUPT alarm is raised \(the data of a member differs.*`etcdctl alarm disarm`, then replace that member\)$/,
  ],
  // An alarm that a later release of etcd may have.
  ["3", /^alarm 3 is raised$/],
])("the gate is shut by the alarm %s", async (alarm, words) => {
  const alarmed = (ports: Ports): Ports => ({
    ...ports,
    etcd: override(ports.etcd, { alarms: async () => [alarm] }),
  });
  const verdict = await gate(() => {}, { ports: alarmed });
  expect(verdict).toMatchObject({ isHealthy: false, reasons: [expect.stringMatching(words)] });
});

test("an alarm that several members report is named once, without a member ID", async () => {
  const errors = ["memberID:5712832950451107214 alarm:NOSPACE "];
  const both = (ports: Ports) =>
    answering("db-0", () => statusErrors(errors))(answering("db-1", () => statusErrors(errors))(ports));
  const { isHealthy, reasons } = await gate(() => {}, { ports: both });
  expect(isHealthy).toBe(false);
  expect(reasons).toEqual([expect.stringMatching(/^the NOSPACE alarm is raised \(/)]);
});

test("the gate is shut by a cluster without quorum, with etcd's own error", async () => {
  const { isHealthy, reasons } = await gate(({ world }) => {
    for (const each of world.raft.members) each.peerUrls = [];
    world.raft.changed();
  });
  expect(isHealthy).toBe(false);
  expect(reasons).toEqual(["the cluster did not answer: etcdserver: request timed out"]);
});

describe("if one member is exempt, the gate", () => {
  const down = (s: Scenario, ordinal: number) => {
    s.world.crashContainer(pod(s, ordinal));
    if (s.world.raft.leader === member(s, ordinal)) s.world.raft.moveLeader(member(s, (ordinal + 1) % 3));
  };

  test("is open although that member is down", async () => {
    expect(await gate((s) => down(s, 2), { exempt: "db-2" })).toMatchObject({ isHealthy: true, reasons: [] });
  });

  test("is shut by another member that is down", async () => {
    const { isHealthy, reasons } = await gate((s) => down(s, 1), { exempt: "db-2" });
    expect({ isHealthy, reasons }).toEqual({ isHealthy: false, reasons: ["db-1: is not ready"] });
  });
});
