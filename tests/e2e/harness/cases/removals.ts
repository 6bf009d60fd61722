import { ConfigError, parseSpec } from "../../../../config";
import { CLUSTERS } from "../../../unit/components/outputs/samples";
import { valueKeys } from "../../../unit/docs/effects/keys";
import { configsFor, SAMPLES } from "../../../unit/docs/effects/samples";

type Config = Record<string, unknown>;

/** A config with a key, and the same without it. */
export interface Removal {
  key: string;
  with: Config;
  without: Config;
}

/** A copy without a key; undefined if the config lacks it. */
function removed(value, [step, ...rest]: string[]) {
  const name = step === "[]" ? value.findIndex((item) => removed(item, rest)) : step;
  if (value[name] === undefined) return undefined;
  const inner = rest.length > 0 ? removed(value[name], rest) : undefined;
  if (rest.length > 0 && !inner) return undefined;
  return Object.assign(Array.isArray(value) ? [...value] : { ...value }, { [name]: inner });
}

function isValid(config: Config): boolean {
  try {
    return Boolean(parseSpec(config));
  } catch (error) {
    if (error instanceof ConfigError) return false;
    throw error;
  }
}

/** A required key goes with its section, or with its list. */
function removalOf(key: string, config: Config, path = key.replaceAll("[]", ".[]").split(".")): Removal {
  const without = path.at(-1) === "[]" ? undefined : removed(config, path);
  return without && isValid(without) ? { key, with: config, without } : removalOf(key, config, path.slice(0, -1));
}

/** One for every key of the schema. Throws if no sample has a key. `samples`: configs that replace the usual ones. */
export function everyRemoval(samples: Record<string, Config>): Removal[] {
  return valueKeys().map((key) => {
    const has = (config) => removed(config, key.replaceAll("[]", ".[]").split("."));
    const config = samples[key] ?? (key in SAMPLES ? configsFor(key).with : CLUSTERS.find(has));
    if (!config) throw new Error(`no sample has the key ${key}: add it to tests/unit/docs/effects/samples.ts`);
    return removalOf(key, config);
  });
}
