import { createHash } from "node:crypto";
import type { KubeObject } from "../../manifests";

type Fields = Record<string, unknown>;

/** A field of an object that lacks the value that Pulumi sent. `value` is absent if the field is. */
export interface Difference {
  path: string;
  value?: unknown;
}

/**
 * An object in the state that differs from what Pulumi last sent. Either admission has changed it, or the write has
 * failed: the state then has the new inputs next to the old object.
 */
export interface AlteredObject {
  /** Identifies this write. */
  id: string;
  uid: unknown;
  sent: KubeObject;
  differences: Difference[];
}

/** `live`: the object as the state has it. Undefined if it has every value that was sent. */
export function alteredObject(sent: Fields, live: Fields): AlteredObject | undefined {
  const found = differences(sent, live);
  if (found.length === 0) return undefined;
  const { uid, resourceVersion } = (live.metadata ?? {}) as Fields;
  const id = createHash("sha256")
    .update(JSON.stringify([uid, resourceVersion, found, sent], sortedKeys))
    .digest("hex");
  return { id: id.slice(0, 16), uid, sent: sent as unknown as KubeObject, differences: found };
}

/** Compares as Pulumi does: ignores fields and trailing list items that only the live object has. */
export function differences(sent: unknown, live: unknown, path = ""): Difference[] {
  const whole = [{ path, ...(live !== undefined && { value: live }) }];
  if (!isNested(sent) || !isNested(live)) return sent === live ? [] : whole;
  if (Array.isArray(sent)) {
    const items = live as unknown as unknown[];
    if (sent.length > items.length) return whole;
    return sent.flatMap((item, index) => differences(item, items[index], `${path}[${index}]`));
  }
  return Object.keys(sent)
    .sort()
    .flatMap((key) => differences(sent[key], live[key], fieldPath(path, key)));
}

const isNested = (value: unknown): value is Fields => typeof value === "object" && value !== null;

function sortedKeys(_key: string, value: unknown): unknown {
  if (!isNested(value) || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function fieldPath(path: string, key: string): string {
  if (!/^\w+$/.test(key)) return `${path}[${JSON.stringify(key)}]`;
  return path ? `${path}.${key}` : key;
}
