import "./world/hosts/commands";
import "./world/quick";

import { previewReadOnly, readOnlyPorts } from "../../engine/update";
import { OWNER, plainSpec, Scenario, tlsSpec } from "./world";
import { GitOpsStory } from "./world/gitops";
import { HostsScenario } from "./world/hosts/scenario";
import { preview, State, upWithoutPreview } from "./world/program";

/* Running clusters that lack the defaults: those of earlier releases, and those whose keys are removed. */

jest.setTimeout(120_000);

const retaining = (retention: string | number, mode?: string) => ({
  settings: { autoCompaction: { retention, mode } },
});

const WITHOUT_DEFAULTS = {
  ...retaining(0),
  service: { stableEndpoints: false },
  pod: { liveness: "read", topologySpreadConstraints: [] },
};

const issuerRef = { name: "ca-a", kind: "Issuer" };
const SOURCES = { "an issuer": { issuerRef }, "its own issuer": { issuer: {} }, "its own CA": { ca: {} } };

const tlsOf = (source: object) => ({ ...source, clients: [{ name: "orders" }] });
const oldTlsOf = (source: object) => ({
  ...source,
  peer: { membersOnly: false },
  clients: [{ name: "orders", privateKey: { encoding: "PKCS1" } }],
});

const REFUSAL = /settings\.autoCompaction\.retention.* keep all of it\. Set it to `1h` .* or to `0`/;

describe("the move to the defaults", () => {
  test.each(Object.entries(SOURCES))(
    "with %s is one rolling restart, which the preview explains",
    async (_, source) => {
      const scenario = await Scenario.settled(plainSpec(3, { ...WITHOUT_DEFAULTS, tls: oldTlsOf(source) }));
      const spec = plainSpec(3, { ...retaining("1h"), tls: tlsOf(source) });
      const { planned, recorded, outcome, preview: shown } = await scenario.once(spec);
      expect([recorded, outcome.restarts.length]).toEqual([planned, 3]);
      const page = shown.notes.join("\n");
      for (const key of ["privateKey.encoding", "membersOnly", "liveness", "topologySpread", "stableEndpoints"])
        expect(page).toContain(key);
      expect(page).toMatch(/no client loses access.*older than 1h/s);
      scenario.checkReached(spec);
      // The key has done its job.
      await scenario.checkQuiet(plainSpec(3, { tls: tlsOf(source) }), 1);
      scenario.verify();
    },
  );

  test("with a lock file is one rolling restart, and nothing changes before the command runs", async () => {
    const story = await GitOpsStory.running({ ...WITHOUT_DEFAULTS, tls: oldTlsOf({ issuerRef }) });
    const [{ objects }, tls] = [story.rendered(), tlsOf({ issuerRef })];
    await expect(story.update({ tls })).rejects.toThrow(REFUSAL);
    expect([story.applies, story.rendered({ tls }).objects]).toEqual([[], objects]);
    await story.finish({ ...retaining("1h"), tls });
    expect(story.invariants.evictions).toHaveLength(3);
    expect(await story.update({ tls })).toBe(false);
  });
});

describe("history is not compacted unasked", () => {
  const keeping = (more = {}): Promise<Scenario> => Scenario.settled(tlsSpec(3, { ...retaining(0), ...more }));

  test.each([
    [0, undefined, "all of it", "`0`"],
    ["72h", undefined, "72h", "`72h`"],
    [2, undefined, "2h", "`2`"],
    [1, "revision", "1 revisions", "`1` with `mode: revision`"],
  ])("members with retention %s and mode %s keep it", async (retention, mode, kept, value) => {
    const spec = plainSpec(3, retaining(retention, mode));
    const scenario = await Scenario.settled(spec);
    await expect(scenario.once(plainSpec())).rejects.toThrow(
      new RegExp(`the members keep ${kept}\\. .* or to ${value} to keep that`),
    );
    await scenario.checkQuiet(spec, 1);
    scenario.verify();
  });

  test.each(["5m", 1, "60m"])("members with retention %s get the default", async (retention) => {
    const scenario = await Scenario.settled(plainSpec(3, retaining(retention)));
    expect((await scenario.once(plainSpec())).outcome.restarts).toHaveLength(3);
  });

  test("a flag in extraArgs is a choice, too", async () => {
    const spec = tlsSpec(3, { extraArgs: { "auto-compaction-retention": "10m" } });
    expect((await (await keeping()).once(spec)).outcome.restarts).toHaveLength(3);
  });

  test("by the first half of a CA rotation, also without a preview", async () => {
    const { faults, state, invariants, world } = await keeping();
    const before = world.workload!.applied;
    const spec = tlsSpec(3, { tls: { issuerRef: { ...issuerRef, name: "ca-b" } } });
    await expect(faults.run((ports) => upWithoutPreview(ports, spec, state))).rejects.toThrow(REFUSAL);
    expect([invariants.evictions, world.workload!.applied]).toEqual([[], before]);
  });

  test("after a lost state", async () => {
    const { faults } = await keeping();
    await expect(faults.run((ports) => preview(ports, tlsSpec(), new State()))).rejects.toThrow(REFUSAL);
  });

  test("and a read-only preview says so", async () => {
    const { faults, state } = await keeping();
    const request = { spec: tlsSpec(), owner: OWNER };
    await expect(faults.run((ports) => previewReadOnly(readOnlyPorts(ports), request, state.spec))).rejects.toThrow(
      REFUSAL,
    );
  });

  test("if the key is removed when only the template has its value", async () => {
    const scenario = await keeping();
    const asked = tlsSpec(3, retaining("1h"));
    const failing = (ports) => ({
      ...ports,
      kube: new Proxy(ports.kube, {
        get: (kube, name) => (name === "evict" ? () => Promise.reject(new Error("interrupted")) : kube[name]),
      }),
    });
    await expect(
      scenario.faults.run((ports) => upWithoutPreview(failing(ports), asked, scenario.state)),
    ).rejects.toThrow("interrupted");
    expect(JSON.stringify(scenario.world.workload!.applied)).toContain("auto-compaction-retention=1h");
    await expect(scenario.once(tlsSpec())).rejects.toThrow(REFUSAL);
  });

  test("when somebody has deleted the workload", async () => {
    const scenario = await Scenario.settled(plainSpec(3, retaining(0)));
    scenario.world.data.matters = true;
    scenario.world.surroundings.set("Service/db", { apiVersion: "v1", kind: "Service", metadata: { name: "db" } });
    scenario.world.workload = undefined;
    scenario.world.timeline.advance(60_000);
    await expect(scenario.once(plainSpec())).rejects.toThrow(REFUSAL);
    await scenario.until(plainSpec(3, retaining(0)));
    scenario.verify();
  });

  test.each([0, "1h"])("a cluster without a quorum recovers with retention %s, and moves", async (retention) => {
    const scenario = await Scenario.settled(plainSpec(3, { ...WITHOUT_DEFAULTS, tls: oldTlsOf({ issuerRef }) }));
    for (const pod of scenario.world.pods.slice(1)) scenario.world.loseNode(pod);
    scenario.world.timeline.advance(60_000);
    const config = { tls: tlsOf({ issuerRef }), rollout: { stepTimeout: "2m", recover: "db-0" } };
    await expect(scenario.once(plainSpec(3, config))).rejects.toThrow(REFUSAL);
    const spec = plainSpec(3, { ...config, ...retaining(retention) });
    await scenario.once(spec);
    scenario.checkReached(spec);
    scenario.verify();
  });

  test("on hosts, also by a host that joins", async () => {
    const scenario = new HostsScenario(4, []);
    const running = { hosts: [0, 1, 2], more: retaining(0) };
    await scenario.until({ more: running.more });
    await scenario.until(running);
    for (const goal of [{ hosts: [0, 1, 2] }, { hosts: [0, 1, 2], ca: "a" }, {}])
      await expect(scenario.preview(goal)).rejects.toThrow(REFUSAL);
    await scenario.until({ ...running, more: retaining("1h") });
    expect(scenario.failures).toEqual([]);
    await scenario.checkQuiet({ hosts: [0, 1, 2] });
    scenario.verify();
  });
});
