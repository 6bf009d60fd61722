import "./world/quick";
import { configureAccess } from "../../components/providers/access";
import type { EtcdSpec } from "../../config";
import { killEverywhere, plainSpec, tlsSpec } from "./world";
import { MigratingStack } from "./world/migrating-stack";

const moving = (replicas = 3, removeOld = false, specOf = plainSpec): EtcdSpec =>
  specOf(replicas, { migrate: { statefulSet: "old", removeOld } });

async function joined(spec = moving(), old = 3): Promise<MigratingStack> {
  const stack = new MigratingStack(spec, old);
  await stack.up(spec);
  return stack;
}

/** Destroys the stack, with a majority running at every moment. */
async function giveUp(stack: MigratingStack): Promise<void> {
  const { world } = stack;
  const { raft, onStep } = world;
  world.onStep = () => {
    onStep();
    if (raft.voters.filter(({ process }) => process).length < raft.majority) stack.invariants.fail("no quorum");
  };
  await stack.survive(stack.destroy());
  await stack.destroy();
  expect(raft.members.filter(({ isOld }) => !isOld)).toEqual([]);
  expect(world.workload).toBeUndefined();
  const { committed } = raft;
  world.timeline.advance(10_000);
  expect(raft.committed).toBeGreaterThan(committed);
  expect(stack.invariants.broken).toEqual([]);
}

function stop({ world: { raft } }: MigratingStack, ...names: string[]): void {
  for (const member of raft.members) if (names.includes(member.name)) member.process = undefined;
  raft.changed();
}

describe("destroy leaves the old cluster working", () => {
  test.each([
    [1, 1, plainSpec],
    [1, 3, plainSpec],
    [3, 3, tlsSpec],
  ])("with %i old and %i new members, of which one leads", async (old, replicas, specOf) => {
    const stack = await joined(moving(replicas, false, specOf), old);
    stack.world.raft.moveLeader(stack.world.member({ ordinal: 0 })!);
    await giveUp(stack);
    expect(stack.invariants.moves).toEqual([{ from: "db-0", to: "old-0" }]);
    expect(stack.world.volumes.object("data-db-0")?.metadata.annotations).toHaveProperty(["pulumi-etcd/member-left"]);
  });

  test("if a new member is down, and the quota is reached", async () => {
    const stack = await joined(moving(), 1);
    stop(stack, "db-0");
    stack.world.databases.write(3000);
    await giveUp(stack);
  });

  test("if the new members could never ask the old ones", async () => {
    const spec = tlsSpec(1, { migrate: { statefulSet: "old" }, tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } });
    const stack = new MigratingStack(spec, 1);
    await expect(stack.up(spec)).rejects.toThrow(/must answer/);
    await giveUp(stack);
  });

  test("after a refused change of the StatefulSet", async () => {
    const stack = await joined();
    await expect(stack.up(plainSpec(3, { migrate: { statefulSet: "other" } }))).rejects.toThrow(/new cluster/);
    await giveUp(stack);
  });

  test("wherever it is killed", async () => {
    const changes = await killEverywhere(async (kill) => {
      const stack = await joined();
      stack.disturb([kill]);
      await giveUp(stack);
      return stack;
    });
    expect(changes).toBeGreaterThan(5);
  }, 600_000);

  test("wherever the migration was killed, unless only the new members have the data", async () => {
    const changes = await killEverywhere(async (kill) => {
      const stack = new MigratingStack(moving(), 3);
      stack.disturb([kill]);
      await stack.survive(stack.up(moving()).then(() => stack.up(moving(3, true))));
      stack.disturb([]);
      if (stack.world.raft.members.some(({ isOld }) => isOld)) await giveUp(stack);
      else if (stack.failures.length > 0)
        await expect(stack.destroy()).rejects.toThrow(/only the new ones have the data/);
      return stack;
    });
    expect(changes).toBeGreaterThan(20);
  }, 600_000);
});

test.each([[["old-1"]], [["old-0", "old-1", "old-2"]]])("destroy is refused without %j", async (names) => {
  const stack = await joined();
  stop(stack, ...names);
  await expect(stack.destroy()).rejects.toThrow(/cannot leave safely.*Bring all old members back/);
  expect(stack.world.raft.members).toHaveLength(6);
});

test("no member leaves if resources are replaced, or if migrate is removed in the end", async () => {
  const stack = await joined();
  for (const { resources, replaced } of [stack.migration, stack.state.dynamic])
    for (const [key, recorded] of resources) if (key !== "identity " && resources.delete(key)) replaced.add(recorded);
  await stack.up(moving());
  expect(stack.world.raft.members).toHaveLength(6);
  await stack.up(moving(3, true));
  await stack.up(plainSpec(3, { settings: { autoCompaction: { retention: "1h" } } }));
  stack.checkReached(plainSpec());
  stack.verify();
});

describe("a stack of an earlier release", () => {
  test("gives up as well, unless its config protects it", async () => {
    const configure = (values: Record<string, string>): void =>
      configureAccess({ config: { get: (key) => values[key], require: (key) => values[key]! } });
    const stack = new MigratingStack(moving(), 3);
    await stack.once(moving());
    stack.world.configMaps.delete("db-migration");
    configure({ "etcd:migrate": "{}" });
    await expect(stack.destroy()).rejects.toThrow(/etcd:protect/);
    configure({ "etcd:migrate": "{}", "etcd:protect": "false" });
    await stack.destroy();
    expect(stack.world.raft.members.map(({ name }) => name)).toEqual(["old-0", "old-1", "old-2"]);
  });

  test.each([plainSpec, tlsSpec])("resumes on its volumes after a destroy took the quorum: %#", async (specOf) => {
    const spec = moving(3, false, specOf);
    const stack = await joined(spec);
    stack.abandon(spec);
    const { planned, recorded } = await stack.once(spec);
    expect(planned).toEqual([expect.stringContaining("start the members on their volumes")]);
    expect(recorded).toEqual(planned);
    await stack.until(moving(3, true, specOf));
    stack.verify();
  });

  test("takes migrate back after its members were started without it", async () => {
    const stack = await joined();
    stack.abandon(moving());
    await expect(stack.once(plainSpec())).rejects.toThrow(/old-0/);
    await stack.once(moving(3, true));
    expect(stack.world.raft.members.map(({ name }) => name)).toEqual(["db-0", "db-1", "db-2"]);
  });
});
