import { HostsScenario } from "../../../simulation/world/hosts/scenario";

test("simulated hosts refuse to exist while SSH is real", () => {
  expect(() => new HostsScenario(3, [])).toThrow("import tests/simulation/world/hosts/commands");
});
