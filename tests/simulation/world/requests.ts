import { type EtcdSpec, ledgerName } from "../../../config";
import { anew, entryFor, type Ledger, requestOf } from "../../../engine/requests";
import type { World } from "./world";

export function ledgerOf({ configMaps, spec }: World): Ledger {
  const data = configMaps.get(ledgerName(spec))?.data as Record<string, string> | undefined;
  return JSON.parse(data?.["ledger.json"] ?? '{"entries":[]}');
}

/** Somebody who still wants a request that was declined writes a new value, as the warning says. */
export function askAgain(world: World, spec: EtcdSpec): EtcdSpec {
  const ledger = ledgerOf(world);
  for (const kind of ["restore", "recover", "replace"] as const) {
    const request = requestOf(spec, kind);
    if (!request || entryFor(ledger, request)?.declined === undefined) continue;
    const { value } = anew(request, ledger.entries);
    if (kind !== "restore") return { ...spec, rollout: { ...spec.rollout, [kind]: value } };
    return { ...spec, backup: { ...spec.backup!, restore: { ...spec.backup!.restore, snapshot: value } } };
  }
  return spec;
}

/** Whether an update has replaced a member, and none is being replaced now. */
export function hasReplaced(world: World): boolean {
  const isDone = ledgerOf(world).entries.some(({ kind, declined }) => kind === "replace" && declined === undefined);
  return isDone && !world.workload?.isReplacing;
}
