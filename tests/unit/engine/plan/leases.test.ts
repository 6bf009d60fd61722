import { plainSpec, Scenario } from "../../../simulation/world";
import { preview } from "../../../simulation/world/program";

const restart = { rollout: { restart: "a" } };
const backup = { schedule: "0 3 * * *", restore: { snapshot: "db-20260101T030000Z.db" } };

test.each([
  ["a restart of one member", 1, restart, ["cannot be renewed while writes pause"]],
  ["a restart of two", 2, restart, ["cannot be renewed while writes pause"]],
  ["a restart of three", 3, restart, []],
  ["a replacement", 3, { rollout: { replace: "db-0" } }, []],
  ["a defragmentation", 3, { maintenance: { defragment: "a" } }, ["if its defragmentation takes"]],
  ["a restore", 3, { backup }, ["must expect to lose their leases"]],
])("what the preview of %s says of leases", async (_, replicas, change, said) => {
  const { faults, state } = await Scenario.settled(plainSpec(replicas));
  const { notes } = await faults.run((ports) => preview(ports, plainSpec(replicas, change), state));
  expect(notes.filter((line) => /\bleases\b/.test(line))).toEqual(said.map((part) => expect.stringContaining(part)));
});
