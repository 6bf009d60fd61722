import { isBesideMembers, withSampleValues } from "../../../../components/arguments/sample-values";
import { commonPart, withLastValues } from "../../../../components/arguments/variants";
import { isDeciding, issuesNothingNew, NOT_KNOWN, parseSpec } from "../../../../config";
import { schemaOf, schemas } from "../../../../config/input";
import { summarizePlan, summaryLines } from "../../../../engine/driver/plan";
import { finalStage, renderWorkload } from "../../../../manifests";
import { valueKeys } from "../../docs/effects/keys";
import { filled } from "./holes";
import { CLUSTERS } from "./samples";

/** The paths of all values within this one. */
const pathsIn = (value, path = []) =>
  typeof value === "object" && value !== null
    ? [
        path,
        ...(Array.isArray(value) ? [...value.entries()] : Object.entries(value)).flatMap(([key, inner]) =>
          pathsIn(inner, [...path, key]),
        ),
      ]
    : [path];
const text = (path) => path.join(".").replace(/\.(\d+)/g, "[$1]");
const KEYS = valueKeys(schemaOf(schemas().clusterConfig));
const isPlainValue = (args, path) => typeof path.reduce((value, key) => value[key], args) !== "object";
const cases = new Map(
  CLUSTERS.flatMap((args) =>
    pathsIn(args)
      .filter((path) => isBesideMembers(text(path)) && !isDeciding(text(path)))
      .filter((path) => KEYS.includes(text(path).replace(/\d+\]/g, "]")) || isPlainValue(args, path))
      .map((path) => [text(path), [{ tls: { issuer: {} }, ...args }, path]]),
  ),
);
const forMembers = (spec) => renderWorkload(spec, { stage: finalStage(spec), trustRevision: "1" });

test.each([...cases])("an unknown %s has stand-ins, which reach neither pods nor certificates", (_, [args, path]) => {
  const { spec } = parseSpec(args);
  const variants = withSampleValues(filled(args, [path], NOT_KNOWN));
  expect(variants).toHaveLength(2);
  const [first, second] = variants.map((variant) => variant.spec);
  for (const each of [first, second]) {
    expect(forMembers(each)).toEqual(forMembers(spec));
    expect([issuesNothingNew(each, spec), issuesNothingNew(spec, each)]).toEqual([true, true]);
  }
  const planned = withLastValues(first, second, spec);
  const lines = summaryLines(
    summarizePlan({ steps: [], notes: [] }, spec, planned),
    spec,
    planned,
    commonPart(first, second),
  );
  expect(lines.join("\n")).toContain("[unknown]");
  expect(lines.join("\n")).not.toMatch(/not-known|192\.0\.2|3000[12]/);
});

test.each([{ image: NOT_KNOWN }, { pod: { labels: { a: NOT_KNOWN } } }, { tls: { issuerRef: { name: NOT_KNOWN } } }])(
  "%j has none",
  (args) => expect(withSampleValues({ service: { labels: NOT_KNOWN }, ...args })).toBeUndefined(),
);

test("a user does not get the last Secret of the one whose place it takes", () => {
  const users = (name, secretName) => ({ users: [{ name, secretName }] });
  expect(withLastValues(users("a", "x"), users("a", "y"), users("a", "last"))).toEqual(users("a", "last"));
  expect(withLastValues(users("a", "x"), users("a", "y"), users("b", "last"))).toEqual(users("a", "x"));
});
