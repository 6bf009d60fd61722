import { Cluster } from "../../../../engine/cluster";
import { Failure, type Ports } from "../../../../engine/ports";
import { warnOfKnownBugs } from "../../../../engine/update";
import { overriding } from "../../../../engine/update/overriding";
import { plainSpec, Scenario } from "../../../simulation/world";
import { preview } from "../../../simulation/world/program";

jest.setTimeout(120_000);

const aboutBugs = ({ warnings }: { warnings: string[] }): string[] => warnings.filter((line) => /known bug/.test(line));
const previewOf = ({ faults, state }: Scenario, config: object) =>
  faults.run((ports) => preview(ports, plainSpec(3, config), state));

/** Edits a config as the warning says. */
function following(warning: string, config: Record<string, string>): Record<string, string> {
  const { image, ...others } = config;
  const version = /etcd:version to ([\d.]+\d)/.exec(warning)![1]!;
  if (warning.includes("remove etcd:image")) return { ...others, version };
  return { ...others, version, image: `example.org/etcd:v${/an image of etcd ([\d.]+\d)/.exec(warning)![1]}` };
}

test.each([
  [{ version: "3.7.3" }],
  [{ image: "quay.io/coreos/etcd:v3.6.17" }],
  [{ version: "3.5.36", image: "example.org/etcd:v3.5.36" }],
])("a cluster with %j is warned once and keeps running, and the fix ends the warning", async (config) => {
  const scenario = await Scenario.settled(plainSpec(3, config));
  const before = await scenario.once(plainSpec(3, config));
  expect([before.planned, before.preview.changed]).toEqual([[], []]);
  expect(aboutBugs(before.preview)).toEqual([expect.stringContaining("network partition")]);
  // For `--skip-preview`.
  expect(aboutBugs(before)).toEqual(aboutBugs(before.preview));
  const fixed = following(aboutBugs(before)[0]!, config);
  const update = await scenario.once(plainSpec(3, fixed));
  expect(update.outcome.restarts).toHaveLength(3);
  expect([update.preview, update, await previewOf(scenario, fixed)].flatMap(aboutBugs)).toEqual([]);
});

test("a new cluster and a downgrade are warned, and the plan still says that clients keep their access", async () => {
  const old = { version: "3.7.3" };
  expect(aboutBugs(await previewOf(new Scenario(plainSpec(3, old)), old))).toHaveLength(1);
  const downgrade = await previewOf(await Scenario.settled(plainSpec(3)), old);
  expect(aboutBugs(downgrade)).toHaveLength(1);
  expect(downgrade.notes).toContain("  no client loses access");
});

test("with a tag that has no version, the members' version counts until the image changes", async () => {
  const config = { version: "3.7.5", image: "example.org/etcd:stable" };
  const scenario = new Scenario(plainSpec(3, config));
  scenario.world.kubelet.releases.set(config.image, "3.7.3");
  await scenario.until(plainSpec(3, config));
  for (const more of [{}, { rollout: { restart: "1" } }])
    expect(aboutBugs(await previewOf(scenario, { ...config, ...more }))).toEqual([
      expect.stringContaining("etcd:image: etcd 3.7.3 has"),
    ]);
  expect(aboutBugs(await previewOf(scenario, { ...config, image: "example.org/etcd:newer" }))).toEqual([]);
});

/** The warnings for an unchanged config, if the members give these answers. */
function warnedWith({ faults, state }: Scenario, answers: Partial<Ports["etcd"]>): Promise<string[]> {
  return faults.run(async (ports) => {
    const warn = jest.fn();
    const changed = { ...ports, etcd: overriding(ports.etcd, answers), report: { ...ports.report, warn } };
    await warnOfKnownBugs(new Cluster(changed, state.spec!), { previous: state.spec, steps: [] });
    return warn.mock.calls.flat();
  });
}

test("a digest may be of another release than its tag says, and members that do not tell fail nothing", async () => {
  const scenario = await Scenario.settled(plainSpec(3, { image: `example.org/etcd:v3.7.5@sha256:${"0".repeat(64)}` }));
  expect(await warnedWith(scenario, { versions: async () => ({ server: "3.7.3" }) })).toEqual([
    expect.stringContaining("etcd:image: etcd 3.7.3 has"),
  ]);
  expect(await warnedWith(scenario, { versions: () => Promise.reject(new Failure("unreached", "gone")) })).toEqual([]);
});

test("authentication that was turned on by hand counts", async () => {
  const scenario = await Scenario.settled(plainSpec(1, { version: "3.7.3" }));
  expect(await warnedWith(scenario, { authentication: async () => ({ on: false }) })).toEqual([]);
  expect(await warnedWith(scenario, { authentication: async () => ({ on: true }) })).toEqual([
    expect.stringContaining("can read or delete all keys after it"),
  ]);
});
