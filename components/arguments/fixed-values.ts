import * as pulumi from "@pulumi/pulumi";
import { type EtcdSpec, keyName, NOT_KNOWN, wrap } from "../../config";
import type { Args } from "./read-args";

/** The last spec in the state. If the first update failed early, it has little more than the namespace. */
export type LastSpec = Partial<EtcdSpec>;

/**
 * Fills in the last value of each immutable key that a preview does not know. Pulumi would treat an unknown value as a
 * change, and plan to replace objects.
 */
export function withFixedValues(args: Args, last: LastSpec, component: string): Args {
  const filled = { ...args };
  for (const key of ["namespace", "clusterDomain"] as const) {
    if (args[key] !== NOT_KNOWN || last[key] === undefined) continue;
    noteAssumption(component, key, last[key]);
    filled[key] = last[key];
  }
  const volume = last.backup?.volume;
  if (backupClassOf(args) !== NOT_KNOWN || !volume || "claim" in volume) return filled;
  noteAssumption(component, "backup.volume.class", volume.class);
  return withBackupClass(filled, volume.class);
}

export function noteAssumption(component: string, path: string, last: string | undefined): void {
  const value = JSON.stringify(last) ?? "unset";
  const text = `${keyName(path)} is not known yet, so this preview assumes that it stays ${value}`;
  void pulumi.log.info(wrap(`${component}: ${text}. The update may refuse another value`));
}

interface Backup {
  volume?: { class?: unknown };
}

export function backupClassOf({ backup }: Args): unknown {
  return (backup as Backup | undefined)?.volume?.class;
}

export function withBackupClass(args: Args, name: unknown): Args {
  if (backupClassOf(args) === name) return args;
  const backup = args.backup as Backup;
  return { ...args, backup: { ...backup, volume: { ...backup.volume, class: name } } };
}
