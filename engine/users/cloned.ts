import { randomBytes } from "node:crypto";
import { backupClaimName, certificateOf, type EtcdSpec, qualifiedUsers, type SnapshotPlace } from "../../config";
import { ROOT } from "../cluster";
import type { AccountChange, Accounts } from "../ports";

/** Whether the snapshots in this place are another cluster's. The credentials for reading them do not matter. */
export function isOfOtherCluster(spec: EtcdSpec, place: SnapshotPlace): boolean {
  const { volume, s3, remote } = spec.backup ?? {};
  return addressOf(place) !== addressOf(volume ? { claim: backupClaimName(spec) } : { s3, remote });
}

function addressOf({ claim, s3, remote }: Omit<SnapshotPlace, "image">): string {
  return JSON.stringify([claim, s3?.endpoint, s3?.bucket, s3?.prefix, remote?.path]);
}

/**
 * Removes every way to sign in from another cluster's data. Roles admit nobody, so they stay. etcd does not let root be
 * deleted, so it gets a password that nobody knows.
 */
export function strangerSteps({ users }: Accounts): AccountChange[] {
  return Object.keys(users).map((user) =>
    user === ROOT
      ? { kind: "set-password", user, password: randomBytes(24).toString("hex") }
      : { kind: "delete-user", user },
  );
}

/** Without `auth`, updates manage a clone as the user that its client certificate names. `qualifiedSteps` covers some. */
export function ownUserSteps(spec: EtcdSpec, { users }: Accounts): AccountChange[] {
  const user = certificateOf(spec.tls, "client")?.commonName;
  if (!user || users[user] || qualifiedUsers(spec).some(({ name }) => name === user)) return [];
  return [
    { kind: "add-user", user },
    { kind: "give-role", user, role: ROOT },
  ];
}
