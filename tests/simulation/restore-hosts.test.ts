import "./world/hosts/commands";
import "./world/quick";
import { HostError } from "../../engine/adapters/hosts/host-error";
import { BACKED_UP } from "./world/hosts/restoring";
import { HostsScenario } from "./world/hosts/scenario";
import { liveOnHosts } from "./world/hosts/schedule";
import { killEverywhere, QUICK_STRIDE, sampled } from "./world/killed";

/** The long search kills at every step. */
const STRIDE = QUICK_STRIDE === 1 ? 1 : 2 * QUICK_STRIDE;

test.each(
  sampled([
    ["recover", false],
    ["recover", true],
    ["restore", false],
    ["restore", true],
  ]),
)(
  "%s on hosts, killed on the way; reverted: %s",
  async (change, revert) => {
    const steps = await killEverywhere(async (kill) => {
      const scenario = await liveOnHosts({ replicas: 3, change, revert, faults: [{ ...kill, choice: 1 }] });
      scenario.verify();
      return scenario;
    }, STRIDE);
    expect(steps).toBeGreaterThan(20);
  },
  1_200_000,
);

async function backedUp() {
  const scenario = new HostsScenario(3, [20]);
  await scenario.until(BACKED_UP);
  scenario.world.data.matters = true;
  scenario.world.timeline.advance(10_000);
  const ending = async (goal) => (await scenario.attempts({ ...BACKED_UP, ...goal }, 1))[0];
  return { scenario, world: scenario.world, ending };
}

test("a recovery keeps what clients write after a disk has returned", async () => {
  const { scenario, world, ending } = await backedUp();
  const { raft, volumes, timeline, machines } = world;
  world.loseDisk(machines[2], false);
  volumes.harm(0, "stalled");
  world.crash(machines[0].pod);
  timeline.advance(30_000);
  const before = raft.committed;
  let acknowledged = 0;
  const run = machines[0].run.bind(machines[0]);
  machines[0].run = (command) => {
    if (command[0] === "retire" && acknowledged === 0) {
      volumes.revive();
      timeline.advance(14_000);
      acknowledged = raft.committed;
    }
    return run(command);
  };
  expect(await ending({ recover: "db-1" })).toBe("succeeded");
  expect(acknowledged).toBeGreaterThan(before);
  expect(world.data.base.history[0]).toBeGreaterThanOrEqual(acknowledged);
  scenario.verify();
});

test("the followers stop before the leader", async () => {
  const { world, ending } = await backedUp();
  const leader = world.raft.leader.name;
  const stopped = new Map<string, number>();
  for (const machine of world.machines) {
    const run = machine.run.bind(machine);
    machine.run = (command) => {
      if (command[0] === "retire") stopped.getOrInsert(machine.name, world.now());
      return run(command);
    };
  }
  expect(await ending({ restore: world.machines[0].data.save("") })).toBe("succeeded");
  expect([...stopped.keys()].at(-1)).toBe(leader);
  expect(stopped.size).toBe(3);
});

test("a revert returns to the last writes before they are saved", async () => {
  const { scenario, world, ending } = await backedUp();
  const [first] = world.machines;
  const restore = first.data.save("");
  const { writeData } = first.data.commands;
  let acknowledged = 0;
  first.data.commands.writeData = () => {
    acknowledged = world.raft.committed;
    throw new HostError("Command", first.name, "no space left on device");
  };
  const advised = /To return to it, set \S+: (\S+\.db)/.exec(await ending({ restore }))![1];
  expect(world.snapshots.files.has(advised)).toBe(false);
  first.data.commands.writeData = writeData;
  await scenario.until(BACKED_UP);
  expect([world.data.base.origin, world.data.base.history[0]]).toEqual([advised, acknowledged]);
  scenario.verify();
});

test("a snapshot that no host has is refused, and the others are named", async () => {
  const { world, ending } = await backedUp();
  const restore = "db-20260101T030000Z.db";
  expect(await ending({ restore })).toMatch(/no host has this snapshot in \/backups\. Copy it there on one host\.?$/);
  const other = world.machines[2].data.save("");
  expect(await ending({ restore })).toContain(`name another one: ${other} on db-2`);
  expect(world.data.era).toBe(0);
});

test("a damaged snapshot stops no member", async () => {
  const { world, ending } = await backedUp();
  const restore = world.machines[0].data.save("");
  world.snapshots.files.get(restore).damaged = true;
  const pods = [...world.pods];
  expect(await ending({ restore })).toMatch(/its checksum is wrong\. No member was touched/);
  expect(world.pods.filter((pod) => pods.includes(pod))).toHaveLength(3);
});

test("a host without etcd's tools is named", async () => {
  const { world, ending } = await backedUp();
  world.machines[1].data.hasTools = false;
  expect(await ending({})).toMatch(/etcd:backup.* needs etcdctl and etcdutl, but db-1 has no \/usr\/bin\/etcdctl/);
  for (const machine of world.machines.slice(1)) world.loseDisk(machine, false);
  expect(await ending({ backup: false, recover: "db-0" })).toMatch(/needs etcdutl, but db-1 has no/);
});

test("the timers go with the key `backup`", async () => {
  const { scenario, world } = await backedUp();
  const timers = () => world.machines.filter(({ data }) => data.sections.timer).length;
  expect(timers()).toBe(3);
  await scenario.until({ ca: "a" });
  expect(timers()).toBe(0);
  expect(scenario.invariants.evictions).toEqual([]);
});

test("a snapshot is taken before members are restarted for another CA", async () => {
  const { scenario, world } = await backedUp();
  await scenario.until({ ...BACKED_UP, ca: "b" });
  expect(world.snapshots.ordinary).toHaveLength(1);
  scenario.verify();
});

test("the update that calls a recovery off advises a value that is not used up", async () => {
  const { scenario, world, ending } = await backedUp();
  for (const machine of world.machines.slice(1)) world.loseDisk(machine, false);
  scenario.disturb([{ kind: "kill-before", change: 20, call: 0, choice: 0 }]);
  expect(await ending({ recover: "db-0" })).toBe("killed");
  expect(await ending({})).toContain("set etcd:rollout.recover to db-0/2 ");
  expect(await ending({ recover: "db-0/2" })).toBe("succeeded");
});

test("all hosts are reimaged, and get the data of a snapshot that is copied to one", async () => {
  const { scenario, world, ending } = await backedUp();
  const restore = world.machines[1].data.save("");
  for (const machine of world.machines) world.loseDisk(machine, true);
  expect(await ending({})).toMatch(/no host has data in \/var\/lib\/etcd.*To restore a snapshot/);
  await scenario.until({ ...BACKED_UP, restore });
  expect(world.data.base.origin).toBe(restore);
  scenario.verify();
});

test("a recovery reads the data of hosts whose members are down, and refuses the older", async () => {
  const { scenario, world, ending } = await backedUp();
  for (const ordinal of [2, 1]) {
    world.volumes.harm(ordinal, "stalled");
    world.crash(world.machines[ordinal].pod);
    world.timeline.advance(20_000);
  }
  world.loseDisk(world.machines[0], false);
  expect(await ending({ recover: "db-2" })).toMatch(/db-1 has newer data than db-2/);
  world.volumes.revive();
  world.volumes.harm(2, "damaged");
  expect(await ending({ recover: "db-2/2" })).toMatch(/Write db-1 instead/);
  expect(await ending({ recover: "db-1" })).toBe("succeeded");
  scenario.verify();
});

describe("a trial on a host", () => {
  /** Restores a snapshot of db-0, whose command of that name is replaced. */
  async function restoring(name, command) {
    const { world, ending } = await backedUp();
    const { data } = world.machines[0];
    const restore = data.save("");
    const own = data.commands[name];
    data.commands[name] = (...args) => command(data, () => own(...args));
    const message = await ending({ restore });
    expect([world.data.era, world.pods.length]).toEqual([0, 3]);
    return message;
  }

  test("whose etcd ends is quoted", async () => {
    const message = await restoring("trialExit", () => ({ code: "1", reason: 'version "3.9.0" is not supported' }));
    expect(message).toMatch(/does not start on this data \(version "3.9.0" is not supported\)/);
  });

  test("that ends without a word, as in a power cut, is not blamed on the data", async () => {
    const message = await restoring("trialExit", () => ({ code: "128" }));
    expect(message).toContain("the test restore has failed: it was killed, or could not start (exit code 128). No");
  });

  test("whose etcd never answers is given up", async () => {
    const message = await restoring("trialExit", (data) => {
      data.trial = undefined;
      return {};
    });
    expect(message).toMatch(/its etcd has not started.*No member was touched/);
  });

  test("whose snapshot is deleted after the preview names it", async () => {
    const message = await restoring("endTrial", (data, own) => {
      data.snapshots.clear();
      return own();
    });
    expect(message).toMatch(/\.db: no host has this snapshot.*No member was touched/);
  });
});

test.each([0, 4, 8, 12])(
  "a single host is restored although somebody deletes its certificate or CAs: %i",
  async (choice) => {
    for (const change of [0, 12, 18]) {
      const faults = [{ kind: "folder-deleted", change, call: 0, choice }];
      (await liveOnHosts({ replicas: 1, change: "restore", faults })).verify();
    }
  },
);

test.each([1, 3])(
  "%i hosts have lost their certificates, and are restored with another CA",
  async (replicas) => {
    for (const lost of [[0], [1], [2], [3], [0, 1, 2, 3]]) {
      const scenario = new HostsScenario(replicas, [20]);
      await scenario.until(BACKED_UP);
      const { world, invariants } = scenario;
      world.data.matters = true;
      world.timeline.advance(10_000);
      const restore = world.machines[0].data.save("");
      invariants.ranOut = true;
      for (const machine of world.machines) for (const folder of lost) machine.deleteFolder(folder);
      const goal = { ...BACKED_UP, ca: "b", restore, discard: true };
      await scenario.until(goal);
      expect(scenario.failures).toEqual([]);
      expect(world.data.base.origin).toBe(restore);
      await scenario.checkQuiet(goal);
      scenario.verify();
    }
  },
  120_000,
);
