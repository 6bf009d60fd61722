import "./world/hosts/commands";
import "./world/quick";
import { HostsScenario } from "./world/hosts/scenario";

test("the repair of one member does not promise the data that another has lost", async () => {
  const scenario = new HostsScenario(5, []);
  await scenario.until({ snapshotCount: 14 });
  const { world } = scenario;
  world.kubelet.fatalFlags.add("--snapshot-count=14");
  world.crashContainer(world.pods[0]);
  world.loseDisk(world.machines[1], false);
  world.timeline.advance(20_000);
  const { notes, warnings } = await scenario.preview({});
  expect(warnings).toContainEqual(expect.stringContaining("db-1: its data is gone"));
  expect(notes).toContainEqual(expect.stringMatching(/^this is a repair, which deletes no data\. db-0/));
});

test("an added host that cannot join shows why, even if systemd has just started it again", async () => {
  const scenario = new HostsScenario(4, []);
  await scenario.until({});
  await scenario.until({ hosts: [0, 1, 2] });
  const { world } = scenario;
  world.network.refusedJoins = Number.POSITIVE_INFINITY;
  const machine = world.machines[3];
  const inspect = machine.inspect.bind(machine);
  const restartsAt = world.now() + 60_000;
  machine.inspect = () => {
    const sections = inspect();
    const process = "PULUMI_ETCD_TEMPLATE_HASH=any";
    return world.now() < restartsAt ? sections : { ...sections, process, log: "" };
  };
  expect(await scenario.attempts({}, 1)).toEqual([
    expect.stringMatching(/start db-3: .*not joined .*cannot fetch cluster info from peer urls/),
  ]);
});
