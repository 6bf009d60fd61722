import { hash } from "node:crypto";
import { type KubeObject, sorted } from "../../manifests";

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
  /** See `differencesByName`. */
  differences: Difference[];
}

/** `live`: the object as the state has it. Undefined if it has every value that was sent. */
export function alteredObject(sent: Fields, live: Fields): AlteredObject | undefined {
  if (differences(sent, live).length === 0) return undefined;
  const found = differencesByName(sent, live);
  const { uid, resourceVersion } = (live.metadata ?? {}) as Fields;
  const id = hash("sha256", JSON.stringify(sorted([uid, resourceVersion, found, sent])));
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

/**
 * Like `differences`, but matches list items by their names, because other tools may insert items at any position and
 * change them at any time. Only the presence of such an item is a difference.
 */
export function differencesByName(sent: unknown, live: unknown, path = ""): Difference[] {
  if (!isNested(sent) || !isNested(live)) return differences(sent, live, path);
  const [ours, all] = [byName(sent), byName(live)];
  if (ours && all) {
    const order = [...all.keys()].filter((name) => ours.has(name));
    return [
      ...(order.join() === [...ours.keys()].join() ? [] : [{ path, value: order }]),
      ...[...all].flatMap(([name, item]) =>
        ours.has(name) ? differencesByName(ours.get(name), item, `${path}[${name}]`) : { path: `${path}[${name}]` },
      ),
    ];
  }
  if (Array.isArray(sent) && sent.length > (live as unknown as unknown[]).length) return [{ path, value: live }];
  return Object.keys(sent)
    .sort()
    .flatMap((key) => differencesByName(sent[key], live[key], fieldPath(path, key)));
}

/** Undefined unless this is a list whose items have distinct names. */
function byName(list: unknown): Map<string, unknown> | undefined {
  if (!Array.isArray(list) || list.some((item) => typeof item?.name !== "string")) return undefined;
  const items = new Map<string, unknown>(list.map((item) => [item.name, item]));
  return items.size === list.length ? items : undefined;
}

const isNested = (value: unknown): value is Fields => typeof value === "object" && value !== null;

function fieldPath(path: string, key: string): string {
  if (!/^\w+$/.test(key)) return `${path}[${JSON.stringify(key)}]`;
  return path ? `${path}.${key}` : key;
}
