import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { recordTls } from "./effects/objects";
import { SAMPLES, STEERING } from "./effects/samples";
import { effectOf, effectsTable, valueKeys } from "./effects/table";

const ROOT = join(__dirname, "../..");
const PAGE = join(ROOT, "docs/reference/effects.md");

const effects = new Map<string, string>();

beforeAll(recordTls);

test("every key of the schema has an example in SAMPLES, or a reason in STEERING", () => {
  const known = [...Object.keys(SAMPLES), ...Object.keys(STEERING)];
  expect(valueKeys().filter((key) => !known.includes(key))).toEqual([]);
});

test.each(Object.keys(SAMPLES))("%s changes objects", async (key) => {
  const effect = await effectOf(key);
  effects.set(key, effect);
  expect(effect).not.toBe("");
});

test.each(Object.entries(STEERING))("%s is used in its test", (key, [, file]) => {
  const name = key.split(/[.[]/).at(-1)!;
  expect(readFileSync(join(ROOT, file), "utf8")).toContain(name);
});

test("docs/reference/effects.md has these effects (`make schema` writes it)", () => {
  const table = effectsTable(effects);
  if (process.env.UPDATE_DOCS) writeFileSync(PAGE, table);
  expect(readFileSync(PAGE, "utf8")).toBe(table);
});
