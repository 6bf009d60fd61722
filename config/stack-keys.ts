import type * as z from "zod";
import { schemas } from "./input";
import { bySimilarity, isMisspelt } from "./suggestion";

/** Tells this package's keys from a project's own, which have the same prefix in the stack config. */
export interface StackKeys {
  /** Also true for keys that a component must reject: a path set without `--path`, or a key with swapped letters. */
  isOurs(key: string): boolean;
  /** The key of ours that an unknown key may be a typo of. */
  similarTo(key: string): string | undefined;
}

/** `current`: the keys of the stack config, without their prefix. */
export function stackKeys(current: string[]): StackKeys {
  const { clusterConfig, hostsConfig, issuerConfig, schemaOf } = schemas();
  const keysOf = (schema: z.ZodType): string[] => Object.keys(schemaOf(schema).properties ?? {});
  const [cluster, hosts] = [keysOf(clusterConfig), [...keysOf(hostsConfig), "ca", "certificates"]];
  const all = [...cluster, ...hosts, ...keysOf(issuerConfig)];
  const likely = current.includes("hosts") || current.includes("ssh") ? [...cluster, ...hosts] : cluster;
  return {
    isOurs: (key) => all.includes(key.split(/[.[]/)[0]!) || likely.some((each) => lettersOf(each) === lettersOf(key)),
    similarTo: (key) => (isMisspelt(key, likely) ? bySimilarity(key, likely)[0] : undefined),
  };
}

function lettersOf(key: string): string {
  return [...key.toLowerCase().replace(/[-_]/g, "")].sort().join("");
}
