import { Cluster } from "../../../../engine/cluster";
import type { Ports } from "../../../../engine/ports";
import { inspectMembership } from "../../../../engine/update";
import { TEMPLATE_HASH } from "../../../../manifests";
import { Scenario, tlsSpec } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";
import { up } from "../../../simulation/world/program";

const ISSUER = { issuerRef: { name: "ca-a", kind: "Issuer" } };
const spec = tlsSpec(3);

async function look(change: (scenario: Scenario) => void = () => {}, lie: (ports: Ports) => Ports = (ports) => ports) {
  const scenario = await Scenario.settled(spec);
  change(scenario);
  return scenario.faults.run((ports) => inspectMembership(new Cluster(lie(ports), spec)));
}

test("a cluster that matches its spec has no differences, and its members are sorted by name", async () => {
  const { reasons, facts } = await look(({ world }) => void world.raft.members.reverse());
  expect(reasons).toEqual([]);
  expect(facts?.members.map(({ name }) => name)).toEqual(["db-0", "db-1", "db-2"]);
  expect(facts?.clientSecretName).toBe("db-client-cert");
});

test("a member that is registered under other URLs is a difference", async () => {
  const { reasons } = await look(({ world }) => {
    const [member] = world.raft.members;
    member!.peerUrls = [...member!.peerUrls, "http://db-0:2380"];
  });
  expect(reasons).toEqual([
    "db-0: is registered as https://db-0.db-pods.data.svc.cluster.local:2380 and http://db-0:2380 instead of https://db-0.db-pods.data.svc.cluster.local:2380",
  ]);
});

test("a workload that another update has changed is a difference", async () => {
  const { reasons } = await look(undefined, (ports) => ({
    ...ports,
    kube: override(ports.kube, {
      workload: async (of) => {
        const live = (await ports.kube.workload(of))!;
        const templateAnnotations = { ...live.templateAnnotations, [TEMPLATE_HASH]: "other" };
        return { ...live, updateRevision: "rev-other", templateAnnotations };
      },
    }),
  }));
  expect(reasons).toEqual(
    ["db-0", "db-1", "db-2"].map(
      (name) => `${name}: was created from a template other than the workload's current one; run the update again`,
    ),
  );
});

test("a member that is not in the member list is a difference", async () => {
  let asked = 0;
  const { reasons } = await look(undefined, (ports) => ({
    ...ports,
    etcd: override(ports.etcd, {
      memberList: async (...args) => {
        asked += 1;
        const members = await ports.etcd.memberList(...args);
        return members.map((member) => (member.name === "db-2" ? { ...member, name: "db-9" } : member));
      },
    }),
  }));
  expect(asked).toBeGreaterThan(0);
  expect(reasons.join("; ")).toContain("db-2: is not in the member list");
});

test.each([
  ["a rotation", tlsSpec(3, { tls: { ...ISSUER, rotate: "1" } }), 0],
  [
    "a rotation with other flags",
    tlsSpec(3, { tls: { ...ISSUER, rotate: "1" }, extraArgs: { "snapshot-count": 5000 } }),
    6,
  ],
  ["a restart", tlsSpec(3, { tls: ISSUER, rollout: { restart: "1" } }), 6],
])("forbidden connections that are tried after %s", async (_, to, expected) => {
  const { faults, state } = await Scenario.settled(tlsSpec(3, { tls: ISSUER }));
  let tried = 0;
  await faults.run((ports) => {
    const probe: Ports["etcd"]["probe"] = (...args) => {
      tried += 1;
      return ports.etcd.probe(...args);
    };
    return up({ ...ports, etcd: override(ports.etcd, { probe }) }, to, state);
  });
  expect(tried).toBe(expected);
});
