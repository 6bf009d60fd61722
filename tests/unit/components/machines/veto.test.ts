import { UNKNOWN } from "../../../../components/providers/base";
import { Guarded, inputsOf, urnOf } from "./guarded";

const ALLOWED = { changes: false };

function cluster(size: number, hostsOf = (index: number) => [`etcd-${index}`]) {
  const indexes = [...Array(size).keys()];
  const machines = indexes.map((index) => ({ urn: urnOf(`vm-${index}`), id: `${index}`, hosts: hostsOf(index) }));
  return inputsOf(
    indexes.map((index) => `10.0.0.${index + 1}`),
    machines,
  );
}

let guard: Guarded;
beforeEach(() => {
  guard = new Guarded();
});

test.each([3, 5])("of %d members, one command may delete the machine of one", async (size) => {
  expect(await guard.deleteFirst(cluster(size), 1)).toEqual(ALLOWED);
  expect(await guard.deleteFirst(cluster(size), 1)).toEqual(ALLOWED);
  await expect(guard.deleteFirst(cluster(size), 0)).rejects.toThrow(
    /^ETCD_MACHINE_AT_RISK: .*machine of etcd-0 \(resource vm-0\).*name etcd-1 in etcd:rollout.replace/,
  );
});

test.each([1, 2])("of %d members, none", async (size) => {
  await expect(guard.deleteFirst(cluster(size), 0)).rejects.toThrow("Add hosts until there are three");
});

test.each(["down", "unreachable"] as const)("a retry takes no other machine while one is %s", async (trouble) => {
  guard[trouble] = ["etcd-0"];
  await expect(guard.deleteFirst(cluster(3), 1)).rejects.toThrow(/not all healthy \(etcd-0: no/);
  expect(await guard.deleteFirst(cluster(3), 0)).toEqual(ALLOWED);
});

test.each([
  [["etcd-0", "etcd-1", "etcd-2", "etcd-3"], "voters that the stack's state lacks: etcd-3"],
  [["etcd-0", "etcd-1"], "etcd-2: not a voter"],
])("etcd's own voters count: %j", async (voters, says) => {
  guard.voters = voters;
  await expect(guard.deleteFirst(cluster(3), 0)).rejects.toThrow(says);
});

test("a resource under several members cannot go", async () => {
  const last = cluster(3, () => ["etcd-0", "etcd-1"]);
  await expect(guard.deleteFirst(last, 0)).rejects.toThrow("the machines of several members would be deleted at once");
});

test("a machine that is deleted already may be created, whatever the others do", async () => {
  guard.down = ["etcd-0", "etcd-1"];
  guard.entries = [{ urn: urnOf("vm-0"), pendingReplacement: true }];
  expect(await guard.deleteFirst(cluster(3), 0)).toEqual(ALLOWED);
  await expect(guard.deleteFirst(cluster(3), 2)).rejects.toThrow("not all healthy");
});

test("the machines of hosts that are given up may go, but no other", async () => {
  const last = cluster(3);
  for (const host of last.access.hosts.slice(0, 2)) host.gone = true;
  for (const index of [0, 1]) expect(await guard.deleteFirst(last, index)).toEqual(ALLOWED);
  await expect(guard.deleteFirst(last, 2)).rejects.toThrow("not all healthy");
});

describe("a machine whose host the program does not tell", () => {
  const last = cluster(3, () => []);

  test("may go alone, while all members are healthy", async () => {
    expect(await guard.deleteFirst(last, 0)).toEqual(ALLOWED);
    await expect(guard.deleteFirst(last, 1)).rejects.toThrow("replaces another machine, too");
    guard.retry();
    guard.down = ["etcd-0"];
    await expect(guard.deleteFirst(last, 1)).rejects.toThrow("not all healthy");
  });

  test("is told by the address in its outputs", async () => {
    guard.down = ["etcd-0"];
    guard.entries = [{ urn: urnOf("vm-0"), outputs: { interfaces: [{ ip: "10.0.0.1/24" }] } }];
    expect(await guard.deleteFirst(last, 0)).toEqual(ALLOWED);
  });
});

test("a state of 0.4.0 lets one resource go, and a deleted Identity is none", async () => {
  const last = { ...cluster(3), machines: undefined };
  expect(await guard.ask(last, { spec: UNKNOWN })).toEqual(ALLOWED);
  await expect(guard.ask(last, { spec: UNKNOWN })).rejects.toThrow("Run pulumi up once without that change");
  expect(await guard.ask(last, { spec: UNKNOWN, owner: UNKNOWN })).toEqual(ALLOWED);
});

test("the diff of the resource itself is no such question", async () => {
  await guard.check({}, cluster(1));
  expect(await guard.ask(cluster(1), { spec: UNKNOWN })).toEqual(ALLOWED);
});
