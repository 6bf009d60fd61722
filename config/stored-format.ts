import { CodedError } from "./failure-codes";

/**
 * The number of the format in which this release writes Pulumi's state, and its records in the cluster and on hosts.
 * Formats 1 to 9 have no number. The lock file has its own.
 */
export const FORMAT = 10;

/** Throws if a later release wrote `what`, because acting on a misread record can delete data. */
export function assertReadable(format: unknown, what: string): void {
  if (format === undefined || (typeof format === "number" && format <= FORMAT)) return;
  throw new CodedError(
    "ETCD_STATE_UNREADABLE",
    `${what} has format ${JSON.stringify(format)}, which is from a later release of pulumi-etcd. This release reads formats up to ${FORMAT}. Upgrade the package`,
  );
}
