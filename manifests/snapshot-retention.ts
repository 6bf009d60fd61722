import type { core } from "@pulumi/kubernetes/types/input";
import { type BackupSpec, durationMinutes, ledgerName, type RetentionSpec } from "../config";
import type { MemberSpec } from "./types";

/** Key of the ledger's ConfigMap: the snapshot that a restore needs. */
export const SNAPSHOT_IN_USE = "snapshot-in-use";

/** Kept regardless of age: after a long pause, the first snapshot may be of a cluster that has lost its data. */
const FEWEST_KEPT = 3;

/** Shell commands for the place where snapshots are kept. */
export interface SnapshotStore {
  /** Stores the verified snapshot as `$new`. */
  store: string;
  /** Prints the names that match `$own`. */
  list: string;
  /** Prints the matching names that are older than `minutes`. */
  listOlder: (minutes: number) => string;
  /** Deletes `$old`. */
  remove: string;
}

/** The variables that the scripts below read. The kubelet sets them when the container starts, after the snapshot was taken. */
export function retentionEnv(spec: MemberSpec): core.v1.EnvVar[] {
  const from = (name: string, key: string) => ({ configMapKeyRef: { name, key, optional: true } });
  return [
    { name: "IN_USE", valueFrom: from(ledgerName(spec), SNAPSHOT_IN_USE) },
    { name: "KUBERNETES_CA", valueFrom: from("kube-root-ca.crt", "ca.crt") },
  ];
}

/** Sets `$new`, the name of this snapshot, and `$own`, the pattern of the snapshots that this cluster may delete. */
export function namingLines(spec: MemberSpec, backup: BackupSpec): string[] {
  return [...suffixLines(spec, backup), ...namesWithSuffix(spec)];
}

/** Sets `$new` and `$own` from an existing `$suffix`. */
export function namesWithSuffix(spec: Pick<MemberSpec, "name">): string[] {
  return [`new="${spec.name}-$(date -u +%Y%m%dT%H%M%SZ)$suffix.db"`, `own="${spec.name}-????????T??????Z$suffix.db"`];
}

/**
 * A copied config has the same backup location and name as the original. The Kubernetes cluster's CA and the namespace
 * tell the two apart, because copying the config, state or objects does not carry them over.
 */
function suffixLines({ name, namespace }: MemberSpec, { volume }: BackupSpec): string[] {
  if (volume && "size" in volume) return ["suffix="];
  const suffix = `suffix=-$(echo "\${KUBERNETES_CA:-} ${namespace}" | sha256sum | cut -c1-8)`;
  if (!volume) return [suffix];
  // Snapshots without a suffix would fill a volume if nobody deleted them: they belong to the first cluster that used it.
  const marker = `.${name}.owner`;
  return [
    suffix,
    `[ -s ${marker} ] || echo "id$suffix" > ${marker}`,
    `[ "$(cat ${marker})" != "id$suffix" ] || suffix=`,
  ];
}

/** Deletes the snapshots that are past retention, ordered by the timestamp in their names. */
export function retentionLines(retention: RetentionSpec, { list, listOlder, remove }: SnapshotStore): string[] {
  const [kept, candidates] =
    "count" in retention ? [retention.count, 'echo "$all"'] : [FEWEST_KEPT, listOlder(durationMinutes(retention.age))];
  return [
    // On a separate line, so that a failed listing aborts the script.
    `all=$(${list})`,
    `kept=" $new \${IN_USE:-} $(echo "$all" | sort -r | head -n ${kept} | tr '\\n' ' ')"`,
    `for old in $(${candidates}); do`,
    `  case $kept in *" $old "*) ;; *) ${remove}; echo "deleted $old";; esac`,
    "done",
  ];
}
