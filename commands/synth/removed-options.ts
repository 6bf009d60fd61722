import { UserError } from "../shared";

const CHANGE =
  "Edit the stack file, and run pulumi-etcd-update, which writes each stage and restarts the members: see docs/gitops.md#change-a-running-cluster";
const RESTORE =
  "Name the snapshot in backup.restore.snapshot of the stack file, and run pulumi-etcd-update, which stops and starts the members: see docs/gitops-recovery.md";

const WITHOUT_LOCK =
  "If the cluster has no lock file, move it to one first: see docs/gitops.md#move-a-running-cluster-to-a-lock-file";

const REPLACEMENTS = { walk: CHANGE, "old-ca": CHANGE, restore: RESTORE, stopped: RESTORE };

/** Throws `UserError` with what to do instead. */
export function refuseRemovedOptions(args: string[]): void {
  for (const [name, fix] of Object.entries(REPLACEMENTS))
    if (args.some((each) => each.split("=")[0] === `--${name}`))
      throw new UserError(`--${name} was removed. ${fix}. ${WITHOUT_LOCK}`);
}
