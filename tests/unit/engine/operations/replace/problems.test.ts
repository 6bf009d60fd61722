import { describeProblem, parseHosts } from "../../../../../config";
import { Cluster } from "../../../../../engine/cluster";
import { HostSlot } from "../../../../../engine/operations/replace/host-slot";
import { membershipProblem, silentProblem } from "../../../../../engine/operations/replace/replacement-problems";

const hosts = [0, 1, 2].map((ordinal) => ({ name: `db-${ordinal}`, address: `10.0.0.${ordinal + 1}` }));
const specOf = (config) => parseHosts({ name: "db", hosts, ...config }, []).spec;
const clusterOf = (spec, ports = {}) => new Cluster(ports, spec);
const added = { token: "db-2", reason: "new" };

test("the problems of a new host are told as those of its entry, not of a replacement", () => {
  const silent = describeProblem(silentProblem({ cluster: clusterOf(specOf()) }, added));
  expect(silent).toMatch(/^etcd:hosts\[db-2\]: .*is added.*no member answers/);
  const old = describeProblem(membershipProblem({ cluster: clusterOf(specOf({ version: "3.5.11" })) }, added));
  expect(old).toMatch(/^etcd:hosts\[db-2\]: requires etcd .*Leave it out, and raise etcd:version first/);
});

test("a member that has moved is stale, and is looked for on its previous machine", async () => {
  const previousPod = async ({ name }) => ({ name: `${name}@former` });
  const slot = new HostSlot(clusterOf(specOf(), { hosts: { previousPod } }), { token: "db-1" });
  expect(await slot.isStale({ peerUrls: ["http://10.9.9.9:2380"] })).toBe(true);
  expect(await slot.previousPod([{ name: "db-0", ready: true }, { name: "db-1" }])).toEqual({ name: "db-1@former" });
  expect(await slot.previousPod([{ name: "db-1", ready: true }])).toEqual({ name: "db-1", ready: true });
});
