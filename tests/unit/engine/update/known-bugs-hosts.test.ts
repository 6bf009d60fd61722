import "../../../simulation/world/hosts/commands";
import { Cluster } from "../../../../engine/cluster";
import { warnOfKnownBugs } from "../../../../engine/update";
import { overriding } from "../../../../engine/update/overriding";
import { HostsScenario } from "../../../simulation/world/hosts/scenario";

jest.setTimeout(120_000);

const NAMES = ["db-0", "db-1", "db-2"];
let scenario: HostsScenario;

beforeAll(async () => {
  scenario = new HostsScenario(3, [1000]);
  await scenario.until({});
});

test.each([
  // Running, installed, whether the members restart, the warning, and whether the hosts are asked.
  ["3.7.5", "3.7.5", false, /^$/, false],
  ["3.7.3", "3.7.3", false, /^etcd:binary: etcd 3.7.3 has .* Install etcd 3.7.5/, true],
  ["3.7.3", "3.7.5", false, /^etcd:binary: etcd 3.7.3 has .* The hosts have etcd 3.7.5 already/, true],
  ["3.7.3", "3.7.5", true, /^$/, true],
  ["3.7.5", "3.7.4", true, /^etcd:binary: etcd 3.7.4 has/, true],
  ["3.7.3", undefined, true, /^etcd:binary: etcd 3.7.3 has/, true],
])("members of %s with the binary %s and restarts: %s", async (server, installed, restarts, warning, isAsked) => {
  const { spec } = scenario.world;
  const warn = jest.fn();
  const binaryVersions = jest.fn(async () =>
    Object.fromEntries(installed ? NAMES.map((name) => [name, installed]) : []),
  );
  await scenario.faults.run(spec, undefined, (ports) => {
    const etcd = overriding(ports.etcd, { versions: async () => ({ server }) });
    const hosts = overriding(ports.hosts, { binaryVersions });
    const steps = restarts ? NAMES.map((member) => ({ kind: "restart", member })) : [];
    const cluster = new Cluster({ ...ports, etcd, hosts, report: { ...ports.report, warn } }, spec);
    return warnOfKnownBugs(cluster, { previous: spec, steps });
  });
  expect(warn.mock.calls.join("\n")).toMatch(warning);
  expect(binaryVersions).toHaveBeenCalledTimes(isAsked ? 1 : 0);
});
