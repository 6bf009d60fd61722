import { UNKNOWN } from "../../../../components/providers/base";
import { EngineReport } from "../../../../components/providers/report";
import { Guarded, inputsOf, urnOf } from "./guarded";

const OLD = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
const NEW = ["10.0.1.1", "10.0.1.2", "10.0.1.3"];
const NAMES = ["a.example.org", "b.example.org", "c.example.org"];
const ALL = [0, 1, 2];
const SERVER = "cloud:index:Server";
const KEEP = "First keep the previous machines: `pulumi stack export --stack dev |";

const warn = jest.spyOn(EngineReport.prototype, "warn").mockImplementation(() => {});
const warnings = (): string => warn.mock.calls.join("\n");

const pick = <T>(replaced: number[], before: T[], after: T[]): T[] =>
  ALL.map((index) => (replaced.includes(index) ? after : before)[index]!);
const machinesOf = (replaced: number[], type?: string) =>
  ALL.map((index) => ({
    urn: urnOf(`vm-${index}`, type),
    id: `${replaced.includes(index) ? "new" : "old"}-${index}`,
    hosts: [`etcd-${index}`],
  }));
const replacing = (value: string) => ({ rollout: { replace: value } });

let guard: Guarded;
beforeEach(() => {
  guard = new Guarded();
  warn.mockClear();
});

/** Gives the state what Pulumi leaves when it has created the replacements of these machines. */
function replace(replaced: number[], further = {}, type?: string): void {
  const entry = (index: number, id: string, ip: string) => ({
    urn: urnOf(`vm-${index}`, type),
    id: `${id}-${index}`,
    custom: true,
    outputs: { ip, hostname: NAMES[index] },
  });
  guard.dependencies = ALL.map((index) => urnOf(`vm-${index}`, type));
  guard.entries = [
    ...replaced.map((index) => entry(index, "new", NEW[index]!)),
    ...ALL.map((index) => ({
      ...entry(index, "old", OLD[index]!),
      ...(replaced.includes(index) && { delete: true, ...further }),
    })),
  ];
}

describe.each([
  ["this release", machinesOf([])],
  ["0.5.0", undefined],
])("with IP addresses and a state of %s", (_, machines) => {
  const olds = inputsOf(OLD, machines);

  test.each([
    ["the new addresses", inputsOf(NEW, machinesOf(ALL))],
    ["the addresses set back", inputsOf(OLD)],
    ["one member moved", inputsOf(pick([0], OLD, NEW), machinesOf(ALL).slice(0, 1), replacing("etcd-0"))],
    ["a restore", inputsOf(NEW, machinesOf(ALL), { backup: { schedule: "@daily", restore: { snapshot: "a.db" } } })],
  ])("%s are refused until the previous machines are retained", async (_, news) => {
    replace(ALL);
    const refusal = await guard.check(olds, news);
    expect(refusal).toContain(KEEP);
    expect(refusal).toContain("(etcd-0: 10.0.0.1, etcd-1: 10.0.0.2, etcd-2: 10.0.0.3;");
    replace(ALL, { retainOnDelete: true });
    expect(await guard.check(olds, news)).toBe("");
  });

  test("one machine goes if the same update moves its member", async () => {
    replace([1]);
    const news = (keys = {}) => inputsOf(pick([1], OLD, NEW), machinesOf([1]), keys);
    expect(await guard.check(olds, news())).toContain("Name etcd-1 in etcd:rollout.replace");
    expect(await guard.check(olds, news(replacing("etcd-0")))).toContain("Name etcd-1 in etcd:rollout.replace");
    expect(await guard.check(olds, news(replacing("etcd-1")))).toBe("");
    expect(await guard.check(olds, inputsOf(OLD, undefined, replacing("etcd-1")))).toContain(KEEP);
    expect(warnings()).toBe("");
  });

  test("the machine of a host that leaves the list may go", async () => {
    replace([2]);
    expect(await guard.check(olds, inputsOf(OLD.slice(0, 2), machinesOf([]).slice(0, 2)))).toBe("");
  });

  test("machines that the hosts no longer depend on are refused until they are protected", async () => {
    replace([]);
    const refusal = await guard.check(olds, inputsOf(OLD));
    expect(refusal).toMatch(/no longer depends on vm-0 \(ID old-0\).*would delete it with its member's data/);
    const named = /`pulumi state protect --yes --stack dev (.*?)`/.exec(refusal)![1]!.split(" ");
    guard.entries = guard.entries!.map((entry) => ({ ...entry, protect: named.includes(entry.urn) }));
    expect(await guard.check(olds, inputsOf(OLD))).toBe("");
    expect(warnings()).toBe("");
  });

  test("a deletion of the cluster learns which machines Pulumi could delete next", async () => {
    replace([], {}, SERVER);
    guard.entries!.push({ urn: urnOf("unrelated", SERVER), custom: true });
    Object.assign(guard.entries![0]!, { protect: true });
    Object.assign(guard.entries![1]!, { retainOnDelete: true });
    expect(await guard.delete(olds)).toEqual([urnOf("vm-2", SERVER)]);
  });

  test("machines that the hosts no longer use come before other advice", async () => {
    replace([]);
    guard.failures = ["Set it back"];
    expect(await guard.check(olds, inputsOf(NEW))).toMatch(/Keep them in the program.*\nSet it back$/);
    expect(await guard.check(olds, inputsOf(OLD, machinesOf([])))).toBe("Set it back");
  });
});

test("a host that is given up may lose its machine", async () => {
  replace([]);
  const news = inputsOf(OLD, machinesOf([]).slice(1));
  guard.empty = ["etcd-0"];
  expect(await guard.check(inputsOf(OLD, machinesOf([])), news)).toContain("there is no data on etcd-0");
  news.access.hosts[0]!.gone = true;
  expect(await guard.check(inputsOf(OLD, machinesOf([])), news)).toBe("");
});

test("the only member cannot be moved", async () => {
  replace([0]);
  const news = inputsOf(NEW.slice(0, 1), machinesOf([0]).slice(0, 1), replacing("etcd-0"));
  expect(await guard.check(inputsOf(OLD.slice(0, 1)), news)).toMatch(/First keep.*add hosts until there are three/);
});

test("a machine whose deletion has failed after its member moved holds nothing up", async () => {
  replace([0], {}, SERVER);
  const inputs = inputsOf(pick([0], OLD, NEW), machinesOf([0], SERVER), replacing("etcd-0"));
  expect(await guard.check(inputs, inputs)).toBe("");
});

describe("with DNS names", () => {
  const [olds, news] = [inputsOf(NAMES, machinesOf([])), inputsOf(NAMES, machinesOf(ALL))];
  const pointTo = (addresses: string[]) => Object.fromEntries(NAMES.map((name, index) => [name, addresses[index]!]));

  test("that still lead to the previous machines, healthy members are no reason to go on", async () => {
    replace(ALL);
    guard.dns = pointTo(OLD);
    expect(await guard.check(olds, news)).toContain(KEEP);
  });

  test.each([
    ["only new SSH settings", {}],
    ["a recovery", { rollout: { recover: "etcd-2" } }],
    ["a restore", { backup: { schedule: "@daily", restore: { snapshot: "a.db" } } }],
    ["one replaced member", replacing("etcd-0")],
  ])("that lead to two empty machines, %s cannot succeed", async (_, keys) => {
    replace([0, 1]);
    guard.dns = pointTo(pick([0, 1], OLD, NEW));
    guard.empty = ["etcd-0", "etcd-1"];
    expect(await guard.check(olds, inputsOf(NAMES, machinesOf([0, 1]), keys))).toContain(KEEP);
  });

  test("that lead to empty machines, the advice for lost data is not given, and the previous host keys are", async () => {
    replace(ALL);
    guard.empty = ["etcd-0", "etcd-1", "etcd-2"];
    guard.failures = ["set discardData"];
    const hostKey = `SHA256:${"A".repeat(43)}`;
    const refusal = await guard.check(
      inputsOf(NAMES, machinesOf([]), { hosts: [{ name: "etcd-0", address: NAMES[0], ssh: { hostKey } }] }),
      news,
    );
    expect(refusal).toContain(`etcd-0: a.example.org with ssh.hostKey "${hostKey}"`);
    expect(refusal).not.toContain("discardData");
  });

  test("that lead to one empty machine, its member can be replaced", async () => {
    replace([0]);
    guard.empty = ["etcd-0"];
    expect(await guard.check(olds, inputsOf(NAMES, machinesOf([0])))).toContain("Name etcd-0 in");
    expect(await guard.check(olds, inputsOf(NAMES, machinesOf([0]), replacing("etcd-0")))).toBe("");
  });

  test("that do not resolve here, the type of the resource decides", async () => {
    replace(ALL);
    expect(await guard.check(olds, news)).toBe("");
    expect(await guard.check(olds, inputsOf(NAMES))).toContain(KEEP);
    replace(ALL, {}, SERVER);
    const servers = (replaced: number[]) => inputsOf(NAMES, machinesOf(replaced, SERVER));
    expect(await guard.check(servers([]), servers(ALL))).toContain(KEEP);
  });

  test("a machine behind a DNS record counts", async () => {
    replace(ALL);
    guard.entries!.push({ urn: urnOf("record"), dependencies: guard.dependencies });
    guard.dependencies = [urnOf("record")];
    guard.unreachable = ["etcd-0"];
    expect(await guard.check(inputsOf(NAMES), inputsOf(NAMES))).toContain(KEEP);
  });

  test.each(["its key is another one", "no connection", "set discardData"])(
    "the caution precedes %j",
    async (advice) => {
      replace(ALL);
      guard.failures = [advice];
      const lines = (await guard.check(olds, news)).split("\n");
      expect(lines).toEqual([
        expect.stringMatching(/before you follow any other advice: `pulumi stack export/),
        advice,
      ]);
    },
  );

  test("a state that cannot be read is said, and an update of empty hosts does not succeed", async () => {
    guard.entries = undefined;
    guard.empty = ["etcd-0", "etcd-1"];
    expect(await guard.check(olds, news)).toContain("there is no data on etcd-0, etcd-1");
    guard.failures = ["set discardData"];
    expect(await guard.check(olds, news)).toMatch(/`pulumi stack export` failed.*\nset discardData$/);
  });
});

test("other resources that are pending deletion change nothing", async () => {
  const outputs = { allowed: OLD };
  guard.dependencies = [urnOf("key", "tls:index/privateKey:PrivateKey")];
  guard.entries = [
    { urn: guard.dependencies[0], custom: true, delete: true, outputs },
    { urn: urnOf("firewall"), custom: true, outputs },
    { urn: urnOf("firewall"), custom: true, delete: true, outputs },
  ];
  guard.empty = ["etcd-0"];
  expect(await guard.check(inputsOf(OLD), inputsOf(OLD))).toBe("");
  guard.failures = ["something else"];
  expect(await guard.check(inputsOf(OLD), inputsOf(OLD))).toBe("something else");
});

describe("a preview", () => {
  const preview = async (olds: object, replaced: number[], fate = "replaced"): Promise<string> => {
    const machines = machinesOf([]).map((each, index) => (replaced.includes(index) ? { ...each, fate } : each));
    await guard.check(olds, { ...inputsOf(OLD, machines), spec: UNKNOWN, dryRun: true });
    return warnings();
  };

  test.each([
    [3, [0, 1], "replaced", /creates or replaces vm-0, vm-1.*DATA IS AT STAKE.*and replace one machine per update/],
    [3, ALL, "changed", /addresses are not known.*DATA IS AT STAKE/],
    [1, [0], "replaced", /DATA IS AT STAKE.*add hosts until there are three/],
    [3, [1], "replaced", /vm-1\. A new machine has no data.*one\. Name its member in etcd:rollout.replace/],
  ])("of %d members warns if the machines %j are %s", async (size, replaced, fate, says) => {
    expect(await preview(inputsOf(OLD.slice(0, size)), replaced, fate)).toMatch(says);
  });

  test("does not warn of the machines of a new cluster, or of new hosts", async () => {
    expect(await preview({}, ALL)).toBe("");
    expect(await preview(inputsOf(OLD.slice(0, 1)), [1, 2])).toBe("");
  });
});
