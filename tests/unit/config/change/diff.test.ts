import * as fc from "fast-check";
import { diffSpecs, type EtcdSpec } from "../../../../config";
import { rawConfig } from "../arbitraries";
import { certificate, issuerRef, spec } from "../between";

describe("diff", () => {
  test("has one change for each value, with the alias or name of list items in its path", () => {
    const old = { ...certificate({ duration: "24h" }), extraEnv: [{ name: "GOGC", value: "50" }] };
    const next = { ...certificate({ duration: "48h", uris: ["urn:x:y"] }), extraEnv: [{ name: "GOGC", value: "60" }] };
    expect(diffSpecs(spec(old), spec(next))).toEqual([
      { path: "extraEnv[GOGC].value", old: "50", new: "60" },
      { path: "tls.certificates[server].duration", old: "24h", new: "48h" },
      { path: "tls.certificates[server].uris", old: [], new: ["urn:x:y"] },
    ]);
  });

  test("shows new fields as undefined before", () => {
    const changes = diffSpecs(spec({}), spec({ tls: { issuerRef }, extraEnv: [{ name: "A", value: "" }] }));
    expect(changes).toContainEqual({ path: "tls.issuerRef.name", old: undefined, new: "ca-a" });
    expect(changes).toContainEqual({ path: "extraEnv[A].value", old: undefined, new: "" });
  });

  test("puts names with dots into brackets", () => {
    const next = spec({ resources: { limits: { "nvidia.com/gpu": 1 } } });
    expect(diffSpecs(spec({ resources: { limits: {} } }), next)).toEqual([
      { path: 'resources.limits["nvidia.com/gpu"]', old: undefined, new: "1" },
    ]);
  });

  test("reports another order of variables", () => {
    const variables = [
      { name: "A", value: "1" },
      { name: "B", value: "$(A)" },
    ];
    const changes = diffSpecs(spec({ extraEnv: variables }), spec({ extraEnv: [...variables].reverse() }));
    expect(changes.map(({ path }) => path)).toEqual(["extraEnv"]);
  });

  test("leaves out the restart token, which is derived from other fields", () => {
    const always = (rotate?: string) =>
      spec({ tls: { issuerRef, restartPolicy: "Always", ...(rotate && { rotate }) } });
    expect(diffSpecs(always("1"), always("2"))).toEqual([{ path: "tls.rotate", old: "1", new: "2" }]);
  });

  test("reports an empty map that the spec of an older release does not have", () => {
    const { extraArgs, ...older } = spec({});
    expect(diffSpecs(older as EtcdSpec, spec({}))).toEqual([{ path: "extraArgs", old: undefined, new: extraArgs }]);
  });

  test("is empty if and only if the specs are equal", async () => {
    await fc.assert(
      fc.property(rawConfig, rawConfig, fc.boolean(), (left, right, mix) => {
        const [old, next] = [spec(left), spec(mix ? { ...left, tls: right.tls } : right)];
        expect(diffSpecs(old, next).length === 0).toBe(JSON.stringify(sorted(old)) === JSON.stringify(sorted(next)));
      }),
      { numRuns: 300 },
    );
  });
});

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([k, v]) => [k, sorted(v)]),
  );
}
