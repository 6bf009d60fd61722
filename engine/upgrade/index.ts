import { type EtcdSpec, memberName, recoveryClaimNames, withoutToken } from "../../config";
import { accountOf, type KubeObject } from "../../manifests";

/* What earlier releases have left in the cluster and on hosts, in today's terms. */

/** The field manager of the annotations that `annotatedLedger` reads, so that applying with it removes them. */
export const RESTORE_MANAGER = "pulumi-etcd-restore";

interface AnnotatedLedger {
  /** The last values of `backup.restore.snapshot` or `rollout.recover`, and of `rollout.replace`. */
  restored: string | undefined;
  replaced: string | undefined;
  restoring?: {
    token: string;
    members: number;
    phase: "stopped" | "emptied" | "written";
    staged?: { claim: string; revision: string; image: string } | undefined;
  };
}

/**
 * What releases without a ledger stored in the workload's annotations. They had no test restores, did not record the
 * snapshot that they had saved, and deleted the first volume before they recorded that.
 */
export function annotatedLedger(spec: EtcdSpec, annotations: Record<string, string> = {}): AnnotatedLedger {
  const { "pulumi-etcd/restored": restored, "pulumi-etcd/replaced": replaced } = annotations;
  const text = annotations["pulumi-etcd/restoring"];
  if (text === undefined) return { restored, replaced };
  const { token, members, phase } = JSON.parse(text) as { token: string; members: number; phase: string };
  if (phase === "begun") return { restored, replaced, restoring: { token, members, phase: "stopped" } };
  const copy = { claim: recoveryClaimNames(spec)[0], revision: "0", image: "" };
  const staged = withoutToken(token) === memberName(spec, 0) ? copy : undefined;
  return { restored, replaced, restoring: { token, members, staged, phase: phase === "written" ? phase : "emptied" } };
}

/** On hosts, the ledger was an annotation of the Lease before it had a file. */
export function ledgerInLease(lease: KubeObject | undefined): string | undefined {
  return lease?.metadata.annotations?.["pulumi-etcd/ledger"];
}

/** Whether `live` is from a release that wrote only the name of the stack, without the ID that `owner` has. */
export function isOwnerWithoutId(live: string, owner: string): boolean {
  return live === owner.split(" ")[0];
}

/** Members whose volumes do not record their flags ran with etcd's own defaults. */
export const UNRECORDED_FLAGS = "{}";

/** Whether the template has a service account that the config no longer has. Earlier releases could not remove it. */
export function hasLeftoverAccount(workload: KubeObject, { pod }: Pick<EtcdSpec, "pod">): boolean {
  return !pod?.serviceAccountName && accountOf(workload) !== undefined;
}

/** The fields that a Certificate has, whichever release wrote it. It gets the others with the next apply. */
export function commonCertificateFields({ spec }: KubeObject): object {
  const { revisionHistoryLimit: _, ...fields } = spec as Record<string, unknown>;
  return fields;
}
