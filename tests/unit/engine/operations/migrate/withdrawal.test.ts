import { statusErrors } from "../../../../../engine/adapters/etcd/status-errors";
import { Withdrawal } from "../../../../../engine/operations/migrate/withdrawal";
import { plainSpec } from "../../../../simulation/world";

const spec = plainSpec(1, { migrate: { statefulSet: "old" } });
const members = [
  { id: "c0", name: "old-0", peerUrls: ["http://old-0:2380"] },
  { id: "a0", name: "db-0", peerUrls: ["http://db-0.db-pods.data.svc.cluster.local:2380"] },
];

test.each([
  [{ leader: "0" }, "there is no leader"],
  [statusErrors(["memberID:1 alarm:CORRUPT "]), "old-0 reports the CORRUPT alarm"],
  [{ appliedIndex: 8n }, "old-0 is behind the leader"],
])("no new member leaves while an old one has the status %#", async (fields, danger) => {
  const status = async ({ name }) => {
    const healthy = {
      id: name === "db-0" ? "a0" : "c0",
      leader: "a0",
      ...statusErrors([]),
      raftIndex: 9n,
      appliedIndex: 9n,
    };
    return name === "db-0" ? { ...healthy, leader: fields.leader ?? "a0" } : { ...healthy, ...fields };
  };
  const cluster = {
    spec,
    status,
    oldPods: async () => [{ name: "old-0" }],
    allPods: async () => [{ name: "db-0" }],
    members: async () => members,
  };
  const withdrawal = new Withdrawal(cluster, {});
  const look = await withdrawal.look();
  expect(await withdrawal.act(look, { kind: "remove", member: look.members[1] })).toBe(danger);
});
