import { parseSpec } from "../../../config";
import { CLUSTERS } from "../components/outputs/samples";
import { valueKeys } from "./effects/keys";
import { objectsFor, recordTls } from "./effects/objects";
import { configsFor, SAMPLES, STEERING } from "./effects/samples";

// `defaults` is accepted for earlier programs, and has no effect.
const unrendered = valueKeys().filter((key) => !(key in SAMPLES) && key !== "defaults");

beforeAll(recordTls);

test("every key of the schema has an example in SAMPLES, or is in STEERING", () => {
  expect(unrendered.filter((key) => !STEERING.some((pattern) => pattern.test(key)))).toEqual([]);
});

/** The objects without the engine's annotations, which follow from other fields. */
async function rendered(config: Record<string, unknown>): Promise<unknown> {
  const text = JSON.stringify(Object.fromEntries(await objectsFor(config)));
  return JSON.parse(text, (key, value) => (/^pulumi-etcd\/(?!restart-token$)/.test(key) ? undefined : value));
}

test("the same config renders the same objects", async () => {
  expect(await rendered({ tls: { ca: {} } })).toEqual(await rendered({ tls: { ca: {} } }));
});

test.each(Object.keys(SAMPLES))("%s changes objects", async (key) => {
  const configs = configsFor(key);
  expect(await rendered(configs.with)).not.toEqual(await rendered(configs.without));
});

/** For values that would be invalid with another letter at their end. */
const OTHERS = {
  "5m": "6m",
  "1Gi": "2Gi",
  "etcd-1": "etcd-2",
  "a.db": "b.db",
  read: "write",
  GCS: "Minio",
  nodes: "admission",
};

function another(value: unknown): unknown {
  if (typeof value === "boolean") return !value;
  if (typeof value === "number") return value + 1;
  if (typeof value === "string") return OTHERS[value] ?? `${value}x`;
  return Array.isArray(value) ? value.map(another) : { other: "value" };
}

/** A copy with another value for a key; undefined if the config lacks the key. */
function changed(value: unknown, [step, ...rest]: string[]): unknown {
  if (value === undefined) return undefined;
  if (step === undefined) return another(value);
  const name = Array.isArray(value) ? value.findIndex((item) => changed(item, rest)) : step;
  const inner = changed(value[name], rest);
  return inner === undefined ? undefined : Object.assign(JSON.parse(JSON.stringify(value)), { [name]: inner });
}

test.each(unrendered)("%s changes the parsed config", (key) => {
  const path = key.replaceAll("[]", ".[]").split(".");
  const config = CLUSTERS.find((each) => changed(each, path));
  expect(config).toBeDefined();
  const parsed = (raw: unknown) => ({ ...parseSpec(raw), warnings: [] });
  expect(parsed(changed(config, path))).not.toEqual(parsed(config));
});
