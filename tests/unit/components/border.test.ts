import { identity, prerequisites, rollout, trustBundle } from "../../../components/providers";
import { assertSameCluster, WrongGuess } from "../../../components/providers/connection";
import { lastRun } from "../../../components/providers/last-run";
import { Command } from "../../../components/providers/session";
import { toWire } from "../../../components/state/wire";
import { summarizePlan, summaryLines } from "../../../engine/driver/plan";
import type { Ports } from "../../../engine/ports";
import { joinHalves } from "../../../engine/update";
import { finalStage } from "../../../manifests";
import { OWNER, plainSpec, Scenario, tlsSpec } from "../../simulation/world";
import { override } from "../../simulation/world/override";

let ports: Ports;
const reported: string[] = [];

jest.mock("../../../components/providers/ports", () => ({
  portsFor: async () => ({ ...ports, report: { step() {}, plan: (lines: string[]) => reported.push(...lines) } }),
}));

const spec = tlsSpec(3);
const resourceUrn = "urn:pulumi:test::etcd::etcd:index:EtcdCluster$pulumi-nodejs:dynamic/etcd:Rollout::etcd";

beforeEach(() => reported.splice(0));

async function inWorld(body: (scenario: Scenario) => Promise<void>, running = true): Promise<void> {
  const scenario = new Scenario(spec);
  if (running) await scenario.until(spec);
  await scenario.faults.run(async (given) => {
    ports = given;
    await body(scenario);
  });
}

describe("the state of an earlier release", () => {
  const old = { resourceUrn, spec, owner: OWNER, settled: "A", plan: [], operation: "create" };

  test("is rewritten by the first update, which changes nothing else", async () => {
    const news = { ...toWire(old), ...toWire({ owner: `${OWNER} the-id` }) };
    expect(await rollout.diff("id", old, news)).toEqual({ changes: true });
    // Without ports, every access to the cluster would fail.
    ports = undefined as never;
    const { outs } = await rollout.update("id", { ...old, trustRevision: "rev", completedAt: "t" }, news);
    expect(outs).toMatchObject({ __spec: spec, __owner: `${OWNER} the-id`, __trustRevision: "rev", completedAt: "t" });
    expect(Object.keys(outs)).not.toContain("resourceUrn");
    expect(await rollout.diff("id", outs, news)).toEqual({ changes: false });
  });

  test("does not hide a change of the spec", async () => {
    const news = toWire({ ...old, spec: plainSpec(3) });
    expect(await rollout.diff("id", old, news)).toEqual({ changes: true });
  });
});

describe("the owner of the cluster", () => {
  const place = { name: "db", namespace: "data", workload: spec.workload };
  const inputs = { resourceUrn, stack: "acme/shop/pets", place };

  test("is an ID that the first update creates, and that stays", () =>
    inWorld(async () => {
      expect((await identity.check({}, { ...inputs, dryRun: true })).inputs.__ownerId).toBeUndefined();
      const first = await identity.check({}, { ...inputs, dryRun: false });
      expect(first.inputs.__ownerId).toMatch(/^[0-9a-f-]{36}$/);
      const second = await identity.check(first.inputs, { ...inputs, stack: "acme/zoo/cats" });
      expect(second.inputs.__ownerId).toBe(first.inputs.__ownerId);
      expect(await identity.diff("id", first.inputs, second.inputs)).toEqual({ changes: true });
      expect(await identity.diff("id", first.inputs, first.inputs)).toEqual({ changes: false });
    }, false));

  test("protects the cluster from another stack, unless that takes it over", () =>
    inWorld(async () => {
      const previewed = await identity.check({}, { ...inputs, dryRun: true });
      expect(previewed.inputs.__stop).toContain(`belongs to ${OWNER}`);
      const { failures } = await identity.check({}, { ...inputs, dryRun: false });
      expect(failures[0]?.reason).toContain(`belongs to ${OWNER}`);
      const adopting = await identity.check({}, { ...inputs, dryRun: true, adopt: OWNER });
      expect(adopting.failures).toEqual([]);
      expect(reported).toEqual([`adopt StatefulSet data/db from ${OWNER}`]);
      expect(await identity.diff("id", { ...adopting.inputs, __adopts: false }, adopting.inputs)).toEqual({
        changes: true,
      });
    }));
});

describe("a prerequisite that the program itself creates", () => {
  const inputs = { resourceUrn, spec, owner: OWNER, awaits: true };

  test("is a note in the preview if it is missing, and an error if the program cannot create it", () =>
    inWorld(async ({ world }) => {
      world.certManager.issuers.clear();
      const awaited = await rollout.check({}, { ...inputs, dryRun: true });
      expect(awaited.failures).toEqual([]);
      expect(reported[0]).toMatch(/Issuer data\/ca-a does not exist. It must exist when the update needs it/);
      expect((await trustBundle.check({}, { ...inputs, dryRun: true })).failures).toEqual([]);
      const strict = await rollout.check({}, { ...inputs, awaits: false, dryRun: true });
      expect(strict.failures[0]?.reason).toContain("Issuer data/ca-a does not exist");
    }, false));

  test("makes no check of the update wait, because Pulumi could not create it meanwhile", () =>
    inWorld(async ({ world }) => {
      world.certManager.issuers.clear();
      const begun = world.now();
      expect((await prerequisites.check({}, { ...inputs, dryRun: false })).failures).toEqual([]);
      for (const each of [trustBundle, rollout]) {
        const { failures } = await each.check({}, { ...inputs, dryRun: false });
        expect(failures[0]?.reason).toContain("Issuer data/ca-a does not exist");
      }
      expect(world.now() - begun).toBeLessThan(1000);
    }, false));

  test("is awaited by Prerequisites, which changes only while something is missing", () =>
    inWorld(async ({ world }) => {
      const checked = async () => (await prerequisites.check({}, { ...inputs, dryRun: false })).inputs;
      const present = await checked();
      world.certManager.issuers.clear();
      const [missing, begun] = [await checked(), world.now()];
      expect(await prerequisites.diff("id", missing, present)).toEqual({ changes: false });
      expect(await prerequisites.diff("id", missing, missing)).toEqual({ changes: true });
      await prerequisites.update("id", present, missing);
      expect(reported).toEqual([expect.stringMatching(/^waited .* creates .*: Issuer data\/ca-a does not exist/)]);
      expect(world.now() - begun).toBeGreaterThanOrEqual(spec.rollout.stepTimeoutSeconds * 1000);
    }, false));

  test("may be the Kubernetes cluster, or a value of the config: the preview does not fail", async () => {
    const unknown = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";
    for (const hidden of [{ connection: unknown }, { spec: { ...spec, namespace: unknown } }]) {
      const { failures, inputs: kept } = await rollout.check({}, { ...inputs, ...hidden, dryRun: true });
      expect(failures).toEqual([]);
      expect(kept).toMatchObject(toWire(hidden));
    }
  });

  test("leaves open what an update of a running cluster costs, and a new one has nobody to restart", async () => {
    const unknown = { ...inputs, spec: { ...spec, namespace: "04da6b54-80e4-46f7-96ec-b56ff0331ba9" }, dryRun: true };
    const costOfUpdate = async (olds: object) => (await rollout.check(toWire({ ...olds }), unknown)).inputs.cost;
    expect(await costOfUpdate({})).toMatchObject({ restarts: 0, mayBeMore: false });
    expect(await costOfUpdate({ spec })).toMatchObject({ restarts: 0, mayBeMore: true });
  });
});

describe("an explicit provider", () => {
  const seen = (uid: string): Ports =>
    ({
      kube: { get: async () => ({ apiVersion: "v1", kind: "Namespace", metadata: { name: "kube-system", uid } }) },
    }) as never;

  test("must connect to the same cluster as the engine", async () => {
    await assertSameCluster(seen("a"), { kubeSystem: "a" });
    await expect(assertSameCluster(seen("b"), { kubeSystem: "a" })).rejects.toThrow(
      /^provider: .* connects to a different Kubernetes cluster/,
    );
  });

  test("with settings that the preview does not know is not refused", async () => {
    const guessed = { kubeSystem: "a", guessed: true };
    await expect(assertSameCluster(seen("b"), guessed)).rejects.toThrow(WrongGuess);
    const { portsFor } = jest.requireActual("../../../components/providers/ports");
    const connection = { ...guessed, kubeconfig: "/there/is/none" };
    await expect(portsFor({ resourceUrn, connection }, new Command().sessionOf({}))).rejects.toThrow(WrongGuess);
    const inputs = { ...toWire({ resourceUrn, spec, owner: OWNER, connection }), dryRun: true };
    const failuresAfter = async (error: Error) => {
      ports = {
        kube: { ping: () => Promise.reject(error), missingPermissions: async () => [], get: async () => undefined },
      } as never;
      return (await rollout.check({}, inputs)).failures;
    };
    expect(await failuresAfter(new WrongGuess())).toEqual([]);
    expect(await failuresAfter(new Error("something else"))).toEqual([
      { property: "", reason: "ETCD_UNEXPECTED: something else (see docs/recovery.md#etcd_unexpected)" },
    ]);
  });

  test("without a kubeconfig is refused if the preview knows all settings", async () => {
    const { portsFor } = jest.requireActual("../../../components/providers/ports");
    const connection = { kubeSystem: "a", kubeconfig: "/there/is/none" };
    await expect(portsFor({ resourceUrn, connection }, new Command().sessionOf({}))).rejects.toThrow(
      /no kubeconfig file at/,
    );
  });
});

describe("the preview", () => {
  const restarting = (reason: string, leader: string) => {
    const rolling = { reason, number: 1, of: 1, to: finalStage(spec) };
    const leaderNote = `${leader} leads now and is restarted last; ...`;
    return {
      steps: [{ during: "rolling-restart", rolling, kind: "restart", member: "db-0" }],
      notes: [leaderNote],
      leaderNote,
    };
  };

  test("has the plans of both resources and the cost of both", () => {
    const page = summarizePlan(
      joinHalves(restarting("trust-new-ca", "db-0"), restarting("drop-old-ca", "db-1")),
      spec,
      spec,
    );
    expect(page.steps.map(({ rolling }) => rolling.reason)).toEqual(["trust-new-ca", "drop-old-ca"]);
    expect(page.cost).toEqual({
      restarts: 2,
      passes: 2,
      pausesWrites: false,
      mayBeMore: false,
      deletedVolumes: 0,
      replacesData: false,
      cutsOff: { workloads: [], unseenClients: false },
    });
    expect(page.notes).toEqual(["db-0 leads now and is restarted last; ..."]);
  });

  test("is empty without changes", () => {
    expect(summaryLines(summarizePlan({ steps: [], notes: [] }, spec, spec), spec, spec)).toEqual([]);
  });

  test("has the duration of the last operation if that had restarts", () => {
    const last = { operation: "add", durationMs: 81_400, completedAt: "2026-05-01T10:00:00Z" };
    expect(lastRun({ ...last, restarts: [{}, {}] })).toBe(
      "the last operation (add, 2026-05-01) took 81 s for 2 restarts",
    );
    expect(lastRun({ ...last, restarts: [] })).toBeUndefined();
    expect(lastRun({})).toBeUndefined();
  });
});

test("an existing namespace is refused when the cluster is created, and not checked later", () =>
  inWorld(async () => {
    const foreign = { apiVersion: "v1", kind: "Namespace", metadata: { name: "data" } };
    ports = {
      ...ports,
      kube: override(ports.kube, { get: async (_, kind) => (kind === "Namespace" ? foreign : undefined) }),
    };
    const place = { name: "db", namespace: "data", workload: spec.workload };
    const inputs = { resourceUrn, stack: "acme/shop/pets", place, createNamespace: true };
    const { failures } = await identity.check({}, inputs);
    expect(failures[0]?.reason).toContain("etcd:createNamespace = true");
    expect((await identity.check({ __ownerId: "the-id" }, inputs)).failures).toEqual([]);
  }, false));
