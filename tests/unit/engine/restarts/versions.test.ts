import type { EtcdSpec } from "../../../../config";
import { recordedText } from "../../../../engine/plan";
import type { MemberVersions, Ports } from "../../../../engine/ports";
import {
  type LiveVersions,
  planVersions,
  silenceProblem,
  versionNotes,
  versionProblems,
} from "../../../../engine/restarts/versions";
import { extendTrust, previewRollout, previewTrust, runRollout } from "../../../../engine/update";
import { OWNER, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

const of = (version: string) => plainSpec(3, { version });

/** Members with the versions that they report, named by their position. */
function live(...members: Partial<MemberVersions>[]): LiveVersions {
  const named = members.map((each, index) => ({ name: `db-${index}`, server: "3.6.17", snapshots: 1, ...each }));
  return { members: named, silent: [] };
}

const on = (server: string, more: Partial<MemberVersions> = {}) => ({ server, cluster: server.slice(0, 3), ...more });

describe("a version is refused for", () => {
  test.each<[string, LiveVersions, string, RegExp]>([
    ["an upgrade over two minor releases", live(on("3.5.36"), on("3.5.36")), "3.7.3", /db-0 runs 3\.5\.36/],
    [
      "one member with an older release",
      live(on("3.6.17"), on("3.5.36", { cluster: "3.5" })),
      "3.7.3",
      /db-1 runs 3\.5\.36/,
    ],
    ["a running release that is too old", live(on("3.5.20")), "3.6.17", /3\.5\.26 or later.*db-0 runs 3\.5\.20/],
    ["a downgrade over two minor releases", live(on("3.7.3")), "3.5.36", /one minor release at a time/],
  ])("%s", (_, members, version, rule) => {
    const problems = versionProblems(of(version), members);
    expect(problems).toMatchObject([{ path: "etcd:version", value: version, rule: expect.stringMatching(rule) }]);
  });

  test("a cluster version that is too far away", () => {
    const members = live(on("3.6.17", { cluster: "3.5", downgradeTo: "3.5.0" }));
    expect(versionProblems(of("3.5.36"), members)).toEqual([]);
    const far = live(on("3.6.17", { cluster: "3.8" }));
    expect(versionProblems(of("3.6.17"), far)).toMatchObject([
      { rule: expect.stringContaining("the cluster's version, 3.8") },
    ]);
  });

  test("another minor release than that of the last update, if no member answers", () => {
    const nobody = { members: [], silent: ["db-0"] };
    expect(versionProblems(of("3.7.3"), nobody)).toEqual([]);
    expect(silenceProblem(of("3.7.3"), nobody, "3.7.0")).toEqual([]);
    expect(silenceProblem(of("3.7.3"), nobody, undefined)).toEqual([]);
    expect(silenceProblem(of("3.7.3"), nobody, "3.6.17")).toMatchObject([{ fix: expect.stringContaining("3.6.17") }]);
    expect(silenceProblem(of("3.7.3"), live(on("3.6.17")), "3.6.17")).toEqual([]);
    const none = { members: [], silent: [] };
    const rule = expect.stringContaining("while no member reports its version (there are no members)");
    expect(silenceProblem(of("3.7.3"), none, "3.6.17")).toMatchObject([{ rule }]);
  });
});

describe("steps in addition to restarts:", () => {
  const steps = (spec: EtcdSpec, members: LiveVersions, restarts = true) => {
    const { before, after } = planVersions(spec, members, restarts);
    return [...before, ...after].map(recordedText);
  };
  const CANCEL = (to: string) => `cancel the downgrade to etcd ${to}`;
  const DOWN = (to: string) => `enable the downgrade to etcd ${to}, and wait until every member has migrated its data`;
  const SNAPSHOT = "make every member write a snapshot, so that no member reads entries of etcd 3.5 again";
  const SETTLE = (to: string) => `wait until the cluster speaks etcd ${to}`;

  test.each<[string, string, LiveVersions, string[]]>([
    ["a patch release", "3.7.3", live(on("3.7.0"), on("3.7.3")), []],
    ["an upgrade", "3.6.17", live(on("3.5.36", { snapshots: 0 })), [SETTLE("3.6")]],
    [
      "an upgrade to 3.7 if every member has a snapshot, which may be too early in the log",
      "3.7.3",
      live(on("3.6.17")),
      [SNAPSHOT, SETTLE("3.7")],
    ],
    [
      "an upgrade to 3.7 that goes on after its snapshot, while its first member is down",
      "3.7.3",
      { ...live(on("3.6.17"), on("3.6.17")), silent: ["db-2"] },
      [SETTLE("3.7")],
    ],
    [
      "an upgrade to 3.7 if a member is down, and another has no snapshot",
      "3.7.3",
      { ...live(on("3.6.17"), on("3.6.17", { snapshots: 0 })), silent: ["db-2"] },
      [SNAPSHOT, SETTLE("3.7")],
    ],
    [
      "an upgrade to 3.7 if a member has no snapshot",
      "3.7.3",
      live(on("3.6.17"), on("3.6.17", { snapshots: 0 })),
      [SNAPSHOT, SETTLE("3.7")],
    ],
    [
      "an upgrade to 3.7 that was interrupted",
      "3.7.3",
      live(on("3.6.17", { snapshots: 0 }), on("3.7.3", { cluster: "3.6", snapshots: 0 })),
      [SETTLE("3.7")],
    ],
    ["a downgrade", "3.6.17", live(on("3.7.3", { storage: "3.7.0" })), [DOWN("3.6"), SETTLE("3.6")]],
    [
      "a downgrade that is enabled already",
      "3.6.17",
      live(on("3.7.3", { cluster: "3.6", storage: "3.6.0", downgradeTo: "3.6.0" })),
      [SETTLE("3.6")],
    ],
    [
      "a downgrade that was enabled a moment ago",
      "3.6.17",
      live(on("3.7.3", { cluster: "3.6", storage: "3.7.0", downgradeTo: "3.6.0" })),
      [DOWN("3.6"), SETTLE("3.6")],
    ],
    [
      "a downgrade that is reverted half-way",
      "3.7.3",
      live(on("3.7.3", { cluster: "3.6", downgradeTo: "3.6.0" }), on("3.6.17", { downgradeTo: "3.6.0" })),
      [CANCEL("3.6"), SETTLE("3.7")],
    ],
    [
      "an upgrade that is reverted half-way: the cluster version has not changed yet",
      "3.6.17",
      live(on("3.7.3", { cluster: "3.6", storage: "3.6.0" }), on("3.6.17", { storage: "3.6.0" })),
      [],
    ],
    [
      "an upgrade that is reverted when every member is upgraded, and the cluster version about to follow",
      "3.6.17",
      live(on("3.7.3", { cluster: "3.6", storage: "3.6.0" })),
      [DOWN("3.6"), SETTLE("3.6")],
    ],
    [
      "members that do not report the cluster version: it is that of the oldest member",
      "3.7.3",
      live({}),
      [SNAPSHOT, SETTLE("3.7")],
    ],
    ["no answer", "3.7.3", live(), []],
  ])("%s", (_, version, members, wanted) => {
    expect(steps(of(version), members)).toEqual(wanted);
  });

  test("none if no member restarts", () => {
    expect(steps(of("3.7.3"), live(on("3.6.17", { snapshots: 0 })), false)).toEqual([]);
    expect(steps(of("3.6.17"), live(on("3.6.17")), false)).toEqual([]);
  });

  test("an interrupted change is finished even if no member restarts", () => {
    expect(steps(of("3.7.3"), live(on("3.7.3", { cluster: "3.6" })), false)).toEqual([SETTLE("3.7")]);
    expect(steps(of("3.7.3"), live(on("3.7.3", { downgradeTo: "3.6.0" })), false)).toEqual([
      CANCEL("3.6"),
      SETTLE("3.7"),
    ]);
    expect(steps(of("3.6.17"), live(on("3.6.17", { downgradeTo: "3.6.0" })), false)).toEqual([SETTLE("3.6")]);
  });
});

describe("notes", () => {
  test.each<[string, LiveVersions, string[]]>([
    ["3.7.3", live(on("3.7.3")), []],
    ["3.7.3", live(on("3.7.0")), ["etcd 3.7.0 -> 3.7.3"]],
    [
      "3.7.3",
      live(on("3.6.17", { storage: "3.6.0" })),
      ["etcd 3.6.17 -> 3.7.3, storage version 3.6 -> 3.7; when every member runs 3.7, going back requires a downgrade"],
    ],
    [
      "3.6.17",
      live(on("3.6.17", { storage: "3.6.0" }), on("3.5.36")),
      ["etcd 3.5.36, 3.6.17 -> 3.6.17, storage version 3.5, 3.6 -> 3.6"],
    ],
    [
      "3.6.17",
      live(on("3.7.3"), on("3.7.0")),
      [
        "etcd 3.7.0, 3.7.3 -> 3.6.17, storage version 3.7 -> 3.6; features of 3.7 become unavailable once the downgrade is enabled",
      ],
    ],
  ])("to %s", (version, members, wanted) => {
    expect(versionNotes(of(version), members, true)).toEqual(wanted);
  });

  test("hosts that still have the old binary", () => {
    const hosts = { ...of("3.7.3"), hosts: { binary: "/usr/local/bin/etcd" } } as EtcdSpec;
    expect(versionNotes(hosts, live(on("3.6.17")), false)).toEqual([
      "members run etcd 3.6.17, but etcd:version is 3.7.3. Replace /usr/local/bin/etcd on every host and set rollout.restart, or set binary.file, which is copied to the hosts",
    ]);
    expect(versionNotes(of("3.7.3"), live(on("3.6.17")), false)).toEqual([]);
  });
});

describe("a preview without the spec of the last update", () => {
  const preview = async (from: string, to: EtcdSpec) => {
    const scenario = await Scenario.settled(tlsSpec(3, { version: from }));
    const finalCas = scenario.state.trust!.settled;
    return scenario.faults.run((ports: Ports) => previewRollout(ports, { spec: to, owner: OWNER, finalCas }));
  };

  test("asks the members, and refuses a change over two minor releases", async () => {
    await expect(preview("3.5.36", tlsSpec(3, { version: "3.7.3" }))).rejects.toThrow(/db-0 runs 3\.5\.36/);
  });

  test("names the running version", async () => {
    const { notes, plan } = await preview("3.7.3", tlsSpec(3, { version: "3.6.17" }));
    expect(notes[0]).toContain("etcd 3.7.3 -> 3.6.17");
    expect(plan[0]).toContain("enable the downgrade to etcd 3.6");
    expect(plan.at(-1)).toBe("wait until the cluster speaks etcd 3.6");
  });
});

describe("if members restart for another CA and with another release, the cluster is prepared for the release first", () => {
  const after = tlsSpec(3, { version: "3.6.17", tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } });
  const request = { spec: after, owner: OWNER };

  test.each<[string, (ports: Ports) => Promise<string[]>]>([
    ["in the preview", async (ports) => (await previewTrust(ports, request)).plan],
    ["in the update", async (ports) => (await extendTrust(ports, request)).steps],
  ])("%s", async (_, engine) => {
    const before = tlsSpec(3, { version: "3.7.3" });
    const scenario = new Scenario(before);
    scenario.world.versionsMatter = true;
    await scenario.until(before);
    const steps = await scenario.faults.run(engine);
    const prepared = steps.findIndex((step) => step.startsWith("enable the downgrade to etcd 3.6"));
    expect(prepared).toBeGreaterThan(-1);
    expect(prepared).toBeLessThan(steps.findIndex((step) => step.includes("restart")));
    scenario.verify();
  });
});

test("a downgrade waits for a single member that is restarting", async () => {
  const [before, after] = [plainSpec(1, { version: "3.7.3" }), plainSpec(1, { version: "3.6.17" })];
  const scenario = await Scenario.settled(before);
  scenario.world.deletePod(scenario.world.pods[0]!);
  const { steps } = await scenario.faults.run((ports) => runRollout(ports, { spec: after, owner: OWNER }, before));
  expect(steps[0]).toContain("enable the downgrade to etcd 3.6");
  scenario.verify();
});

test("the error names the version if the image contains another one", async () => {
  const digest = `example.org/etcd@sha256:${"a".repeat(64)}`;
  const wrong = (version: string) => plainSpec(3, { version, image: digest, rollout: { stepTimeout: "20s" } });
  const scenario = await Scenario.settled(wrong("3.6.17"));
  const spec = plainSpec(3, {
    version: "3.7.3",
    image: digest,
    rollout: { stepTimeout: "20s", restart: "1" },
  });
  await expect(scenario.once(spec)).rejects.toThrow(/db-0 runs 3\.6\.17: if that is what the image contains/);
});

test("a new cluster whose leader has not heard every member's version yet needs no step", () => {
  expect(planVersions(of("3.5.36"), live(on("3.5.36", { cluster: "3.0" })), false)).toEqual({ before: [], after: [] });
});
