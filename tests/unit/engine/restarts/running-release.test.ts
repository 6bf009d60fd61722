import { chosenFlags } from "../../../../config";
import type { LiveWorkload } from "../../../../engine/ports";
import { runningRelease } from "../../../../engine/restarts";
import { PLAIN, renderWorkload } from "../../../../manifests";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

const versioned = (version: string) => tlsSpec(3, { version });

/**
 * A cluster after the issuer's CA was renewed with another key. `leaves`: whether cert-manager has renewed the leaves
 * since.
 */
async function renewed(version: string, leaves: boolean): Promise<Scenario> {
  const scenario = new Scenario(versioned(version));
  const { certManager, raft, timeline } = scenario.world;
  scenario.world.versionsMatter = true;
  await scenario.until(versioned(version));
  certManager.rekey(certManager.issuers.get("Issuer/ca-a")!);
  if (!leaves) return scenario;
  raft.keepConnections();
  for (const name of certManager.certificates.keys()) certManager.renew(name);
  timeline.advance(100_000);
  return scenario;
}

const releases = [
  ["3.6.17", "3.7.3", "make every member write a snapshot, so that no member reads entries of etcd 3.5 again"],
  ["3.7.3", "3.6.17", "enable the downgrade to etcd 3.6, and wait until every member has migrated its data"],
] as const;

describe("one update changes the trust bundle and the minor release of etcd", () => {
  test.each(releases)(
    "%s to %s: the trust bundle is widened with the running release, and the last walk changes the release",
    async (from, to, step) => {
      const scenario = await renewed(from, false);
      const { planned, recorded } = await scenario.once(versioned(to));
      expect(recorded).toEqual(planned);
      expect(recorded.indexOf(step)).toBeGreaterThan(recorded.findLastIndex((each) => each.startsWith("widen: ")));
      expect(recorded.indexOf(step)).toBeLessThan(recorded.findIndex((each) => each.startsWith("settle: ")));
      scenario.checkReached(versioned(to));
      scenario.verify();
    },
  );

  test.each(releases)(
    "%s to %s, after the leaves were renewed, too: members are repaired with the running release",
    async (from, to, step) => {
      const scenario = await renewed(from, true);
      const { preview, recorded } = await scenario.once(versioned(to));
      expect(preview.notes.join()).toContain("no member reports its etcd version now");
      expect(recorded.filter((each) => each.startsWith("repair: restart"))).toHaveLength(3);
      expect(recorded.indexOf(step)).toBeGreaterThan(recorded.findLastIndex((each) => each.startsWith("repair: ")));
      scenario.checkReached(versioned(to));
      scenario.verify();
    },
  );
});

test("restarts on the running release keep its flags, wherever the next config sets them", () => {
  const quota = { extraArgs: { "quota-backend-bytes": "1073741824" } };
  const previous = plainSpec(3, { version: "3.6.17", ...quota });
  const next = plainSpec(3, { version: "3.7.3", settings: { quota: "2Gi", corruptionCheck: { initial: true } } });
  const workload = { object: renderWorkload(previous, { stage: PLAIN }) } as unknown as LiveWorkload;
  expect(chosenFlags(runningRelease(workload, next, previous))).toEqual({
    ...quota.extraArgs,
    "auto-compaction-mode": "periodic",
    "auto-compaction-retention": "1h",
  });
  expect(runningRelease(workload, next, { ...previous, version: "3.7.0" })).toBe(next);
});

test.each([
  ["mirror.example.org/coreos/etcd:v3.6.17", "3.6.17"],
  ["quay.io/coreos/etcd:v3.6.17@sha256:0123", "3.6.17"],
  ["mirror.example.org/coreos/etcd:v3.7.3", "3.7.3"],
])("a template whose image a policy has changed to %s runs %s", (image, version) => {
  const [previous, next] = [plainSpec(3, { version: "3.6.17" }), plainSpec(3, { version: "3.7.3" })];
  const workload = { object: renderWorkload({ ...previous, image }, { stage: PLAIN }) };
  expect(runningRelease(workload, next, previous).version).toBe(version);
});
