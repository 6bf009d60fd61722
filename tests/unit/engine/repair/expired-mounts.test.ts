import type { EtcdSpec } from "../../../../config/types";
import { Cluster } from "../../../../engine/cluster/cluster";
import { Journal } from "../../../../engine/cluster/journal";
import { observe } from "../../../../engine/cluster/observe";
import {
  type ExpiredMount,
  expiredMounts,
  previewMounts,
  type RenewalPhase,
  renewMounts,
} from "../../../../engine/repair/expired-mounts";
import { EngineKilled, ownCaSpec, Scenario, tlsSpec } from "../../../simulation/world";

/**
 * A cluster whose update was killed while it moved the members from an issuer's Secrets to placeholders. One member was
 * moved.
 */
async function killedHalfway(): Promise<Scenario> {
  const scenario = await Scenario.settled(tlsSpec());
  scenario.disturb([{ kind: "kill-before", after: "widen: restart db-2" }]);
  await expect(scenario.once(ownCaSpec())).rejects.toBeInstanceOf(EngineKilled);
  return scenario;
}

/** The same, and then `days` have passed. */
async function leftOnPlaceholders(days: number): Promise<Scenario> {
  const scenario = await killedHalfway();
  scenario.world.passTime(days);
  return scenario;
}

const renewals = (alias: string) =>
  `renew Secret db-${alias}-own-cert, which members still mount, from db-${alias}-cert`;

test.each([
  ["continues", ownCaSpec()],
  ["is reverted", tlsSpec()],
])("expired placeholders are renewed before a member restarts, if the change %s", async (_, wanted) => {
  const scenario = await leftOnPlaceholders(95);
  const evictions = scenario.invariants.evictions.length;
  const { planned, recorded } = await scenario.once(wanted);
  for (const alias of ["server", "peer"]) {
    expect(planned).toContain(renewals(alias));
    expect(recorded).toContain(renewals(alias));
  }
  expect(recorded.filter((step) => step.startsWith("repair:"))).toEqual([]);
  expect(scenario.invariants.evictions.length).toBeGreaterThan(evictions);
  scenario.checkReached(wanted);
  scenario.verify();
});

test("placeholders that have not expired stay", async () => {
  const scenario = await leftOnPlaceholders(30);
  const { recorded } = await scenario.once(ownCaSpec());
  expect(recorded.filter((step) => step.startsWith("renew Secret"))).toEqual([]);
  scenario.verify();
});

test("a placeholder that somebody has deleted is restored before a member restarts", async () => {
  const scenario = await killedHalfway();
  scenario.world.certManager.secrets.delete("db-peer-own-cert");
  const { planned, recorded } = await scenario.once(ownCaSpec());
  expect(planned).toContain(renewals("peer"));
  expect(recorded[0]).toBe(renewals("peer"));
  scenario.checkReached(ownCaSpec());
  scenario.verify();
});

/** 95 days later, and cert-manager has not renewed its own leaves either. */
async function allExpired(): Promise<Scenario> {
  const scenario = await killedHalfway();
  scenario.world.certManager.awayUntil = Number.POSITIVE_INFINITY;
  scenario.world.timeline.skipTo(scenario.world.now() + 95 * 24 * 3_600_000);
  return scenario;
}

const look = (scenario: Scenario, spec: EtcdSpec): Promise<ExpiredMount[]> =>
  scenario.faults.run(async (ports) => expiredMounts(await observe(new Cluster(ports, spec))));

const named = (mounts: ExpiredMount[]) => mounts.map(({ secretName }) => secretName).sort();
const PLACEHOLDERS = ["db-peer-own-cert", "db-server-own-cert"];

describe("expired Secrets that members mount do not include", () => {
  test("a Secret of the config with a Certificate: cert-manager renews it", async () => {
    const scenario = await allExpired();
    expect(named(await look(scenario, tlsSpec()))).toEqual(["db-client-own-cert", ...PLACEHOLDERS]);
    scenario.world.certManager.certificates.delete("db-peer-cert");
    expect(named(await look(scenario, tlsSpec()))).toEqual(["db-client-own-cert", "db-peer-cert", ...PLACEHOLDERS]);
  });

  test("a missing Secret, if no valid leaf exists that could be in its place", async () => {
    const scenario = await allExpired();
    scenario.world.certManager.secrets.delete("db-peer-own-cert");
    expect(named(await look(scenario, ownCaSpec()))).toEqual(["db-peer-cert", "db-server-cert", "db-server-own-cert"]);
  });

  test("a missing Secret with a Certificate: cert-manager writes it again", async () => {
    const scenario = await killedHalfway();
    scenario.world.certManager.secrets.delete("db-peer-cert");
    expect(await look(scenario, ownCaSpec())).toEqual([]);
  });

  test("the Secret of a sidecar or of another pod", async () => {
    const scenario = await leftOnPlaceholders(95);
    const { certManager, pods, otherPods } = scenario.world;
    for (const name of ["sidecar", "stranger"])
      certManager.secrets.set(name, certManager.secrets.get("db-peer-own-cert")!);
    for (const pod of pods) {
      const volumes = [...pod.template.spec.volumes!, { name: "peer", secret: { secretName: "sidecar" } }];
      pod.template = { ...pod.template, spec: { ...pod.template.spec, volumes } };
    }
    const spec = { volumes: [{ name: "tls-peer", secret: { secretName: "stranger" } }] };
    otherPods.push({ apiVersion: "v1", kind: "Pod", metadata: { name: "other", namespace: "data" }, spec });
    expect(named(await look(scenario, ownCaSpec()))).toEqual(PLACEHOLDERS);
  });
});

describe("if no leaf exists that members accept, an expired placeholder gets one", () => {
  const steps = (scenario: Scenario, spec: EtcdSpec, when: RenewalPhase) =>
    scenario.faults.run(async (ports) => previewMounts(await observe(new Cluster(ports, spec)), when));

  const renew = (scenario: Scenario, spec: EtcdSpec, when: RenewalPhase) =>
    scenario.faults.run(async (ports) => {
      const journal = new Journal(ports, spec);
      await renewMounts(await observe(new Cluster(ports, spec)), { journal, when });
      return journal.record().steps;
    });

  test("from the update itself, if the spec names the placeholder", async () => {
    const scenario = await allExpired();
    expect(await look(scenario, ownCaSpec())).toEqual([
      { alias: "server", secretName: "db-server-own-cert" },
      { alias: "peer", secretName: "db-peer-own-cert" },
      // The config has left the issuer that should have renewed these.
      { alias: "server", secretName: "db-server-cert", from: "db-server-own-cert" },
      { alias: "peer", secretName: "db-peer-cert", from: "db-peer-own-cert" },
    ]);
    expect(await steps(scenario, ownCaSpec(), "before certificates")).toEqual({ found: true, steps: [] });
    expect(await renew(scenario, ownCaSpec(), "before certificates")).toEqual([]);
    expect(await renew(scenario, ownCaSpec(), "after certificates")).toEqual(
      ["server", "peer"].map(
        (alias) => `renew Secret db-${alias}-cert, which members still mount, from db-${alias}-own-cert`,
      ),
    );
  });

  test("from the Secret of the spec, after the certificates were issued", async () => {
    const scenario = await allExpired();
    const { secrets } = scenario.world.certManager;
    const placeholder = secrets.get("db-peer-own-cert");
    expect(await steps(scenario, tlsSpec(), "before certificates")).toEqual({ found: true, steps: [] });
    expect(await renew(scenario, tlsSpec(), "before certificates")).toEqual([]);
    expect(secrets.get("db-peer-own-cert")).toBe(placeholder);
    const due = ["server", "peer", "client"].map(renewals);
    expect(await steps(scenario, tlsSpec(), "after certificates")).toMatchObject({
      found: true,
      steps: ["server", "peer", "client"].map((alias) => ({
        kind: "renew-secret",
        secret: `db-${alias}-own-cert`,
        from: `db-${alias}-cert`,
      })),
    });
    expect(await renew(scenario, tlsSpec(), "after certificates")).toEqual(due);
    expect(secrets.get("db-peer-own-cert")?.certificate).toBe(secrets.get("db-peer-cert")?.certificate);
  });

  test("but not if that Secret is gone: there is no step either", async () => {
    const scenario = await allExpired();
    scenario.world.certManager.secrets.delete("db-peer-cert");
    expect(await renew(scenario, tlsSpec(), "after certificates")).toEqual(["server", "client"].map(renewals));
  });

  test("and a Secret that was no placeholder does not get the label of one", async () => {
    const scenario = await allExpired();
    const { secrets } = scenario.world.certManager;
    const component = (name: string) => secrets.get(name)!.object.metadata.labels?.["app.kubernetes.io/component"];
    const live = secrets.get("db-peer-own-cert")!;
    const labels = { ...live.object.metadata.labels, "app.kubernetes.io/component": "certificate" };
    const object = { ...live.object, metadata: { ...live.object.metadata, labels } };
    secrets.set("db-peer-own-cert", { ...live, object });
    await renew(scenario, tlsSpec(), "after certificates");
    expect(["db-peer-own-cert", "db-server-own-cert"].map(component)).toEqual(["certificate", "seed"]);
  });
});
