import * as fc from "fast-check";
import { ConfigError, classify, type EtcdSpec, parseSpec } from "../../../../config";
import { checkReplacement, FIXED_FIELDS } from "../../../../engine/checks/replacement";
import { previewRollout } from "../../../../engine/update";
import { finalStage, renderWorkload } from "../../../../manifests";
import { OWNER, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { rawConfig } from "../../config/arbitraries";

/**
 * All fields for which Pulumi's provider replaces a StatefulSet, and the kind, because another kind is another
 * resource.
 */
function identity(spec: EtcdSpec) {
  const trustRevision = spec.tls && { trustRevision: "rev" };
  const { kind, metadata, spec: fields } = renderWorkload(spec, { stage: finalStage(spec), ...trustRevision });
  const fixed = FIXED_FIELDS.map((field) => (fields as Record<string, unknown>)[field]);
  return { kind, name: metadata.name, namespace: metadata.namespace, fixed };
}

/** All keys of the stack config that can change the workload. */
const KEYS = [
  ...["name", "namespace", "replicas", "version", "image", "workload", "storage", "resources", "extraArgs", "extraEnv"],
  ...["settings", "tls", "rollout"],
];

test("every change of the config that would replace the workload is refused", async () => {
  let accepted = 0;
  await fc.assert(
    fc.property(rawConfig, rawConfig, fc.constantFrom(...KEYS), (raw, other, changed) => {
      const [old, next] = [parseSpec(raw).spec, parseSpec({ ...raw, [changed]: other[changed] }).spec];
      try {
        classify(old, next);
      } catch (error) {
        if (error instanceof ConfigError) return;
        throw error;
      }
      accepted++;
      // Pulumi keeps the volumes in the workload.
      expect(identity({ ...next, storage: old.storage })).toEqual(identity(old));
    }),
    { numRuns: 500 },
  );
  expect(accepted).toBeGreaterThan(100);
});

describe("the last check", () => {
  async function refusedAfter(edit: (fields: Record<string, unknown>) => void, spec = plainSpec()): Promise<string> {
    const scenario = new Scenario(spec);
    await scenario.once(spec);
    const workload = scenario.world.workload!;
    workload.object = structuredClone(workload.object);
    edit(workload.object.spec as unknown as Record<string, unknown>);
    const preview = scenario.faults.run((ports) => previewRollout(ports, { spec, owner: OWNER }, spec));
    return preview.then(
      () => "",
      (error: Error) => error.message,
    );
  }

  test.each([...FIXED_FIELDS])("finds another %s on the existing workload", async (field) => {
    const others: Record<(typeof FIXED_FIELDS)[number], unknown> = {
      serviceName: "others",
      selector: { matchLabels: { app: "etcd" } },
      podManagementPolicy: "OrderedReady",
      revisionHistoryLimit: 3,
      volumeClaimTemplates: [],
    };
    const message = await refusedAfter((fields) => {
      fields[field] = others[field];
    });
    expect(message).toContain(`StatefulSet data/db differs in spec.${field}, which cannot be changed in place`);
  });

  test.each([
    ["size", { resources: { requests: { storage: "1Ti" } } }, /^Set it to 1Ti for one update, and then to 8Gi/],
    ["class", { storageClassName: "slow" }, /^Set it to "slow" for one update/],
  ])("finds another %s of the volumes only if Pulumi would create the workload", async (key, other, fix) => {
    const change = (fields: Record<string, unknown>) => {
      const [claim] = fields.volumeClaimTemplates as [{ spec: object }];
      Object.assign(claim.spec, other);
    };
    expect(await refusedAfter(change)).toBe("");
    const scenario = new Scenario(plainSpec());
    await scenario.once(plainSpec());
    const live = scenario.world.workload!.live();
    live.object = structuredClone(live.object);
    change(live.object.spec as Record<string, unknown>);
    expect(checkReplacement(plainSpec(), live, undefined)).toMatchObject([
      { path: `etcd:storage.${key}`, fix: expect.stringMatching(fix) },
    ]);
  });

  test("ignores fields that the API server adds", async () => {
    const filled = (fields: Record<string, unknown>) => {
      const [claim] = fields.volumeClaimTemplates as [{ spec: object }];
      Object.assign(claim, { apiVersion: "v1", kind: "PersistentVolumeClaim", status: { phase: "Pending" } });
      Object.assign(claim.spec, { volumeMode: "Filesystem" });
    };
    expect(await refusedAfter(filled)).toBe("");
    expect(await refusedAfter(filled, tlsSpec())).toBe("");
  });

  test("finds no difference on a workload that was rendered from the spec", async () => {
    const scenario = new Scenario(tlsSpec());
    await scenario.once(tlsSpec());
    expect(checkReplacement(tlsSpec(), scenario.world.workload!.live(), undefined)).toEqual([]);
  });
});

test.each([
  [undefined, /volumes of the default StorageClass.*Leave it out/],
  ["slow", /volumes of the StorageClass "slow".*Set it to "slow"/],
])("a stack without state first takes the class %s that the workload has", async (name, text) => {
  const { world } = new Scenario(plainSpec());
  const made = plainSpec(3, { storage: { class: name } });
  world.applyWorkload(renderWorkload(made, { stage: finalStage(made) }));
  const [{ rule, fix }] = checkReplacement(plainSpec(3, { storage: { class: "fast" } }), world.workload.live());
  expect(`${rule}. ${fix}`).toMatch(text);
});
