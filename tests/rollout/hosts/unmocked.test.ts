import { HostsScenario } from "../../world/hosts/scenario";

test("simulated hosts refuse to exist while SSH is real", () => {
  expect(() => new HostsScenario(3, [])).toThrow("import tests/world/hosts/commands");
});
