import "../../../../simulation/world/quick";
import { describeProblem } from "../../../../../config";
import { Cluster } from "../../../../../engine/cluster";
import { followProblems, joinProblems } from "../../../../../engine/operations/migrate/migration";
import { oldMembersCause } from "../../../../../engine/operations/migrate/notes";
import { oldMembers } from "../../../../../engine/operations/migrate/old-members";
import { plainSpec, Scenario, tlsSpec } from "../../../../simulation/world";
import { override } from "../../../../simulation/world/override";

const migrate = { statefulSet: "old" };
const PLAIN = plainSpec(3, { migrate });
const TLS = tlsSpec(3, { migrate });

/** `seen`: changes what the old members say of themselves. */
function joining(spec, seen = {}, change = (_world) => {}) {
  const scenario = new Scenario(spec, { old: 3 });
  scenario.world.timeline.advance(30_000);
  change(scenario.world);
  return scenario.faults.run(async (ports) => {
    const etcd = override(ports.etcd, {
      memberList: async (...args) => [...(await ports.etcd.memberList(...args)), ...(seen.others ?? [])],
      status: async (...args) => ({ ...(await ports.etcd.status(...args)), ...seen.status }),
    });
    return (await joinProblems(new Cluster({ ...ports, etcd }, spec))).problems.map(describeProblem).join("\n");
  });
}

const member = (id, name, more) => ({ id, name, peerUrls: [`http://${id}:2380`], clientUrls: [], ...more });

test.each([
  ["one stranger", { others: [member("e1", "edge")] }, /must be its pods, but edge is not/],
  ["two, one never started", { others: [member("e1", "edge"), member("e2", "")] }, /but edge, e2 are not/],
  ["a learner", { others: [member("e2", "", { isLearner: true })] }, /e2 is already a learner.*member promote e2/],
  ["etcd 3.4", { status: { version: "3.4.15" } }, /run etcd 3.4.15.*Upgrade them to 3.5 first/],
])("old members are refused: %s", async (_, seen, text) => {
  expect(await joining(PLAIN, seen)).toMatch(text);
});

test("a StatefulSet without pods is not taken for one that is missing", async () => {
  const text = await joining(PLAIN, {}, ({ old }) => Object.assign(old, { replicas: 0 }));
  expect(text).toContain("all its pods must be ready: there is none");
});

describe("while old members are in the cluster", () => {
  const ready = [{ name: "old-0", ordinal: 0, ready: true }];
  const following = async (spec, previous, members, pods = ready) => {
    const cluster = { withSpec: () => ({ oldPods: async () => pods }) };
    const workload = { replicas: 3, annotations: {} };
    return (await followProblems({ cluster, workload, members }, spec, previous)).map(describeProblem).join("\n");
  };

  test("TLS cannot be removed", async () => {
    const members = [{ ...member("c0", "old-0"), peerUrls: ["https://old-0:2380"] }];
    expect(await following(PLAIN, TLS, members)).toMatch(/^etcd:tls = "absent": .*they have TLS.*Set etcd:tls/);
  });

  test("a StatefulSet that runs another cluster is refused on volumes that a stack finds", async () => {
    const own = [{ ...member("a0", "db-0"), peerUrls: ["http://db-0.db-pods.data.svc.cluster.local:2380"] }];
    expect(await following(PLAIN, undefined, own)).toContain("its pods run, but are not in the cluster");
    expect(await following(PLAIN, undefined, own, [])).toBe("");
    expect(await following(PLAIN, PLAIN, own)).toBe("");
  });

  test("members without a pod leave first, then the highest ordinal", () => {
    const pods = [0, 1].map((ordinal) => ({ name: `old-${ordinal}`, ordinal }));
    const [low, high, podless] = [member("c0", "old-0"), member("c1", "old-1"), member("c9", "")];
    for (const members of [
      [low, podless, high],
      [podless, low, high],
    ])
      expect(oldMembers(members, pods, PLAIN).map(({ name }) => name)).toEqual(["c9", "old-1", "old-0"]);
  });

  test.each([
    [{ replicas: 1 }, undefined],
    [{ replicas: 3 }, expect.stringContaining("pods of it are missing")],
    [undefined, expect.stringContaining("it is deleted")],
  ])("a lost quorum is blamed on their StatefulSet only if pods are missing: %j", async (old, cause) => {
    const cluster = { spec: PLAIN, ports: { kube: { workload: async () => old } }, oldPods: async () => ready };
    expect(await oldMembersCause({ cluster, workload: { annotations: {} } })).toEqual(cause);
  });
});
