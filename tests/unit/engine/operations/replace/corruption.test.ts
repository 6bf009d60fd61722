import "../../../../simulation/world/quick";
import type { EtcdSpec } from "../../../../../config";
import { statusErrors } from "../../../../../engine/adapters/etcd/status-errors";
import { Cluster, codeOf } from "../../../../../engine/cluster";
import { plainSpec, Scenario, tlsSpec } from "../../../../simulation/world";
import { preview } from "../../../../simulation/world/program";
import { deleteVolumes } from "../../../../simulation/world/volumes";
import { memberIds, replacing, upWith, type Wrap } from "../wrapped";

/** The alarm CORRUPT for a member ID, which etcd raises so many times. */
function alarm(id: string, times: number = 1): Wrap {
  let left = times;
  const errors = [`${id === "0" ? "" : `memberID:${BigInt(`0x${id}`)} `}alarm:CORRUPT `];
  return ({ kube, etcd }) => ({
    kube: { pods: async (spec) => (await kube.pods(spec)).map((pod) => ({ ...pod, ready: pod.ready && left === 0 })) },
    etcd: {
      publicStatus: async (...args) => ({
        ...(await etcd.publicStatus(...args)),
        ...(left > 0 && { alarm: "CORRUPT" }),
      }),
      status: async (...args) => ({ ...(await etcd.status(...args)), ...(left > 0 && statusErrors(errors)) }),
      disarm: async () => {
        left -= 1;
      },
    },
  });
}

test.each([
  ["a follower", plainSpec, 1, 1],
  ["the leader, with TLS", tlsSpec, 0, 1],
  ["a member whose alarm returns", plainSpec, 2, 2],
])("the replacement of %s ends its alarm, and keeps the others", async (_, specOf, ordinal, times) => {
  const scenario = await Scenario.settled(specOf());
  const before = memberIds(scenario);
  const { planned, recorded } = await upWith(
    scenario,
    replacing(specOf(), `db-${ordinal}`),
    alarm(before[ordinal]!, times),
  );
  expect(planned[1]).toBe(`replace: disarm the alarm CORRUPT of db-${ordinal}`);
  expect(recorded).toEqual(planned);
  expect(before.filter((id) => !memberIds(scenario).includes(id))).toEqual([before[ordinal]]);
  scenario.verify();
});

const backup = { schedule: "0 0 * * *", volume: { size: "1Gi" }, restore: { snapshot: "old.db" } };

test.each<[string, EtcdSpec]>([
  ["the replacement of another member", replacing(plainSpec(), "db-2")],
  ["a recovery", plainSpec(3, { rollout: { recover: "db-0" } })],
  ["a restore", plainSpec(3, { backup })],
  ["a restart", plainSpec(3, { settings: { logLevel: "warn" } })],
  ["more members", plainSpec(5)],
  ["an update without changes", plainSpec()],
])("%s: the advice names the damaged member, and works", async (_, spec) => {
  const scenario = await Scenario.settled(plainSpec());
  const before = memberIds(scenario);
  const raised = alarm(before[1]!);
  await expect(upWith(scenario, spec, raised)).rejects.toThrow(/^(?!waited).*name db-1 in etcd:rollout.replace/s);
  expect(memberIds(scenario)).toEqual(before);
  await upWith(scenario, replacing(plainSpec(), "db-1"), raised);
  expect(memberIds(scenario)).not.toContain(before[1]);
});

test.each([
  ["the periodic check", { settings: { corruptionCheck: { interval: "12h" } } }, undefined],
  ["etcd 3.5", { version: "3.5.36" }, undefined],
  ["members without a majority", {}, "0"],
])("the blame of %s is not believed", async (_, config, id) => {
  const scenario = await Scenario.settled(plainSpec(3, config));
  const update = upWith(scenario, replacing(plainSpec(3, config), "db-1"), alarm(id ?? memberIds(scenario)[1]!));
  await expect(update).rejects.toThrow(/is skipped.*hashkv.*alarm disarm`, then replace/s);
});

test.each([1, 2])("db-%i is replaced after somebody has removed it, as the advice says", async (ordinal) => {
  const scenario = await Scenario.settled(plainSpec());
  await scenario.faults.run(async (ports) => {
    const cluster = new Cluster(ports, plainSpec());
    await cluster.askAny(await cluster.pods(), (address) =>
      ports.etcd.removeMember(address, memberIds(scenario)[ordinal]!, 3000),
    );
    await ports.clock.sleep(20_000);
  });
  const spec = replacing(plainSpec(), `db-${ordinal}`);
  // Without its last member the cluster counts as a smaller one, and the refusal names the volume to delete.
  await scenario.once(spec).catch(({ message }: Error) => {
    expect(deleteVolumes(scenario.world, message)).toBe(true);
    return scenario.once(spec);
  });
  scenario.checkReached(spec);
  expect(memberIds(scenario)).toHaveLength(3);
});

test.each([
  ["without TLS", plainSpec(), plainSpec(3, { rollout: { stepTimeout: "1m" } })],
  ["with TLS", tlsSpec(), tlsSpec(3, {}, { rollout: { stepTimeout: "1m" } })],
])("%s, a change that restarts nobody warns of the alarm, and fails with its code", async (_, from, to) => {
  const scenario = await Scenario.settled(from);
  const raised = alarm(memberIds(scenario)[1]!);
  const { warnings } = await upWith(scenario, to, raised, preview);
  const error = await upWith(scenario, to, raised).catch((caught) => caught);
  expect(warnings).toContainEqual(expect.stringMatching(/CORRUPT alarm is raised for db-1.*#etcd_data_corrupt/));
  expect(codeOf(error)).toBe("ETCD_DATA_CORRUPT");
});

test.each([
  ["a change that restarts nobody", plainSpec(), plainSpec(3, { rollout: { stepTimeout: "1m" } })],
  ["the replacement", tlsSpec(), replacing(tlsSpec(), "db-1")],
])("the plan of %s says that clients are refused", async (_, from, to) => {
  const scenario = await Scenario.settled(from);
  const { notes } = await upWith(scenario, to, alarm(memberIds(scenario)[1]!), preview);
  expect(notes).toContain("  all clients are refused while the CORRUPT alarm is raised");
  expect(notes.join()).not.toMatch(/no client|writes continue/);
});

test("a request for the wrong member is told once to name the damaged one", async () => {
  const scenario = await Scenario.settled(plainSpec());
  const update = upWith(scenario, replacing(plainSpec(), "db-2"), alarm(memberIds(scenario)[1]!));
  const { message } = await update.catch((error) => error);
  expect(message).not.toMatch(/to retry|db-2\/2/);
  expect(message.match(/name db-1/g)).toHaveLength(1);
});
