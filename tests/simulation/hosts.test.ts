import "./world/hosts/commands";
import "./world/quick";
import type { HostFault, HostFaultKind } from "./world/hosts/faults";
import { HostsScenario } from "./world/hosts/scenario";
import { type HostSchedule, liveOnHosts } from "./world/hosts/schedule";
import { liveThroughOnHosts, searchOnHosts } from "./world/hosts/search";
import { killEverywhere, QUICK_STRIDE } from "./world/killed";

test("changes of hosts under faults", () => searchOnHosts(), 3_600_000);

const at = (change: number, kind: HostFaultKind, choice = 0): HostFault => ({ kind, change, call: 0, choice });

/** Schedules that once broke a promise. */
const REGRESSIONS: Record<string, Partial<HostSchedule>> = {
  "the leader crashes right before a restart, whose member must be registered before": {
    change: "remove",
    durations: [32, 0],
    faults: [at(2, "kill-before"), at(5, "service-crash", 56)],
  },
  "the server's certificate is deleted on a host before an update that restarts the members": {
    change: "template",
    faults: [at(0, "folder-deleted")],
  },
  "the server's certificate is deleted on a host before its CA is replaced": {
    change: "another CA",
    faults: [at(0, "folder-deleted")],
  },
  "the trust bundle is deleted on a host in the last step": {
    change: "template",
    faults: [at(12, "folder-deleted", 12)],
  },
  "a service file is edited, and the update that would restore it is killed and reverted": {
    change: "template",
    revert: true,
    faults: [at(1, "unit-edited"), at(13, "kill-after")],
  },
  "the member that stays crashes while another one is removed": {
    change: "shrink",
    durations: [13, 46],
    faults: [{ kind: "service-crash", change: 3, call: 6, choice: 52 }],
  },
  "a disk is lost in a change of the CA, which is then reverted": {
    change: "another CA",
    revert: true,
    durations: [59, 87],
    faults: [
      at(3, "lost-answer", 32),
      { ...at(6, "disk-lost", 44), call: 54 },
      { ...at(11, "kill-after", 35), call: 17 },
    ],
  },
  "no member answers when a reverted update looks for the hosts that have to leave": {
    change: "grow",
    revert: true,
    durations: [15, 87, 12, 62, 74],
    faults: [
      { ...at(37, "kill-before"), call: 23 },
      at(39, "kill-before"),
      at(41, "service-crash", 43),
      at(49, "lost-answer"),
    ],
  },
  "a host is replaced in a reverted change of the CA, when clients no longer trust the former CA": {
    change: "another CA",
    revert: true,
    faults: [at(1, "disk-full", 3), at(31, "kill-before"), at(31, "disk-lost")],
  },
  "the first host is reimaged right after others have joined it": {
    change: "grow",
    faults: [at(0, "unit-edited"), { ...at(29, "disk-lost", 4), call: 16 }],
  },
  "the only member is down for a deleted certificate when hosts are to be added": {
    change: "grow",
    revert: true,
    durations: [32, 10, 3, 95, 71],
    faults: [at(10, "host-away", 23), { ...at(17, "service-crash", 16), call: 52 }, at(21, "folder-deleted", 52)],
  },
  "the only host has lost its certificate when TLS is to be removed": {
    replicas: 1,
    change: "remove",
    faults: [at(0, "folder-deleted"), at(0, "disk-full")],
  },
  "a member is down for a deleted certificate when another one is to be replaced": {
    change: "replace",
    faults: [at(0, "disk-lost"), at(0, "folder-deleted", 1), at(0, "power-cut")],
  },
  "a certificate is deleted on the host from which the cluster is recovered": {
    change: "recover",
    faults: [at(20, "folder-deleted")],
  },
};

test("a second disk is lost during a replacement, and the advice leads on", () =>
  liveThroughOnHosts({
    replicas: 5,
    change: "add",
    durations: [98],
    faults: [
      at(13, "lost-answer"),
      at(16, "disk-lost", 13),
      at(36, "power-cut", 7),
      { ...at(38, "disk-lost", 59), call: 26 },
    ],
  }));

test("a host that is replaced in the middle of a CA rotation gets certificates that all members trust", () =>
  liveThroughOnHosts({
    replicas: 5,
    change: "another CA",
    durations: [23, 77, 46, 18, 35, 63],
    faults: [at(17, "disk-lost", 6)],
  }));

test.each(Object.entries(REGRESSIONS))("%s", (_, schedule) => liveThroughOnHosts({ replicas: 3, ...schedule }));

test.each([
  ["grow", false],
  ["grow", true],
  ["shrink", false],
  ["shrink", true],
  ["replace", false],
])(
  "%s, killed at every step, restarts no other member; reverted: %s",
  (change, revert) =>
    killEverywhere(async (kill) => {
      const scenario = await liveOnHosts({ replicas: 3, change, revert, faults: [kill] });
      scenario.verify();
      expect(scenario.invariants.evictions).toEqual([]);
      return scenario;
    }, QUICK_STRIDE),
  600_000,
);

test("new hosts and another CA are refused together", async () => {
  const scenario = new HostsScenario(3, [20]);
  await scenario.until({ ca: "a" });
  await scenario.until({ ca: "a", hosts: [1] });
  const [ending] = await scenario.attempts({ ca: "b" }, 1);
  expect(ending).toMatch(/^etcd:hosts: cannot get new addresses during a CA rotation/);
  expect(scenario.world.raft.members).toHaveLength(1);
});

test("a simulated host knows every script that the real ports send to their own members", async () => {
  const [machine] = (await liveOnHosts({ replicas: 1, change: "template", faults: [] })).world.machines;
  const scripts = [
    "scripts",
    "data-scripts",
    "activation-scripts",
    "unit-check-scripts",
    "revocation-scripts",
    "dependent-scripts",
  ].flatMap((file) => Object.keys(require(`../../engine/adapters/hosts/${file}`)));
  const known = Object.keys({ ...machine.commands, ...machine.data.commands }).map((name) => `${name}Script`);
  expect(known.sort()).toEqual(scripts.filter((name) => name.endsWith("Script")).sort());
});
