import { type ConfigProblem, problem } from "./problems";

/** The sections of each runbook. Users' scripts match these codes, so never rename a released code. */
export const RUNBOOKS = {
  "docs/recovery.md": [
    "ETCD_QUORUM_AT_RISK",
    "ETCD_NO_ANSWER",
    "ETCD_MEMBER_NOT_READY",
    "ETCD_RESTART_BLOCKED",
    "ETCD_MEMBERSHIP_BLOCKED",
    "ETCD_PEER_SERVICE_UNREACHABLE",
    "ETCD_VERSION_MISMATCH",
    "ETCD_AUTH_FAILED",
    "ETCD_MIGRATION_BLOCKED",
    "ETCD_DATABASE_FULL",
    "ETCD_DATA_CORRUPT",
    "ETCD_DATA_LOST",
    "ETCD_OLD_VOLUMES_FOUND",
    "ETCD_VOLUME_UNAVAILABLE",
    "ETCD_SNAPSHOT_FAILED",
    "ETCD_REQUEST_DECLINED",
    "ETCD_RESTORE_FAILED",
    "ETCD_RESTORE_INCOMPLETE",
    "ETCD_CERTIFICATE_NOT_ISSUED",
    "ETCD_CERTIFICATE_UNUSABLE",
    "ETCD_TRUST_BROKEN",
    "ETCD_CLOCK_SKEW",
    "ETCD_CLIENT_LOCKOUT",
    "ETCD_CLIENT_RESTART_FAILED",
    "ETCD_OUTAGE_NEAR",
    "ETCD_KUBE_UNREACHABLE",
    "ETCD_KUBE_LOGIN_FAILED",
    "ETCD_KUBE_FORBIDDEN",
    "ETCD_KUBE_ERROR",
    "ETCD_TOO_LARGE",
    "ETCD_WRONG_CONTEXT",
    "ETCD_PROVIDER_CHANGED",
    "ETCD_PREREQUISITE_MISSING",
    "ETCD_POD_REJECTED",
    "ETCD_POD_UNSCHEDULABLE",
    "ETCD_NAME_IN_USE",
    "ETCD_WORKLOAD_MISMATCH",
    "ETCD_CHANGED_EXTERNALLY",
    "ETCD_DELETION_BLOCKED",
    "ETCD_UPDATE_LOCKED",
    "ETCD_PARTIAL_UPDATE",
    "ETCD_STATE_UNREADABLE",
    "ETCD_UNEXPECTED",
  ],
  "docs/hosts-recovery.md": [
    "ETCD_HOST_UNREACHABLE",
    "ETCD_HOST_SSH_REFUSED",
    "ETCD_HOST_COMMAND_FAILED",
    "ETCD_HOST_MISMATCH",
    "ETCD_HOST_DATA_LOST",
    "ETCD_TWO_CLUSTERS",
    "ETCD_MACHINE_AT_RISK",
  ],
  "docs/gitops.md": ["ETCD_LOCK_FILE", "ETCD_NOT_APPLIED"],
} as const;

export type FailureCode = (typeof RUNBOOKS)[keyof typeof RUNBOOKS][number];

/** A failure that has a section in a runbook. The code is added to the message where the error reaches Pulumi. */
export class CodedError extends Error {
  constructor(
    public failureCode: FailureCode,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** A reason to refuse an update. */
export interface CodedProblem extends ConfigProblem {
  /** `null`: the config is invalid regardless of the cluster's state, so the user needs only the config path. */
  code: FailureCode | null;
}

export function codedProblem(code: FailureCode | null, ...details: Parameters<typeof problem>): CodedProblem {
  return { code, ...problem(...details) };
}

/** For a prerequisite that does not exist, and that the program may still create. */
export function missingProblem(...details: Parameters<typeof problem>): CodedProblem {
  return { ...codedProblem("ETCD_PREREQUISITE_MISSING", ...details), missing: true };
}

export function withoutCode(found: ConfigProblem): CodedProblem {
  return { ...found, code: null };
}

/** A failure as the user sees it. */
export function withCode(code: FailureCode, message: string): string {
  const [page] = Object.entries<readonly FailureCode[]>(RUNBOOKS).find(([, codes]) => codes.includes(code))!;
  return `${code}: ${message} (see ${page}#${code.toLowerCase()})`;
}
