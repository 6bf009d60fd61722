import type { CodedProblem, EtcdSpec } from "../../config";
import { AUTH_PATH, ROOT, readVersionedUser } from "../cluster";
import type { EtcdUser, KubePorts } from "../ports";

export type VersionedUser = EtcdUser & { version: string | undefined };

export function readRoot(ports: KubePorts, { namespace, auth }: EtcdSpec): Promise<VersionedUser> {
  return readVersionedUser(ports, namespace, { name: ROOT, secretName: auth!.secretName }, AUTH_PATH);
}

/**
 * Whether an update may give root the password of its Secret. If that is unchanged, an administrator has replaced the
 * password in etcd, perhaps because it has leaked.
 */
export function maySetRoot({ version, formerPassword }: VersionedUser, last: Record<string, string> = {}): boolean {
  return formerPassword !== undefined || version === undefined || version !== last[ROOT];
}

export function changedInEtcd({ namespace, auth }: EtcdSpec): CodedProblem {
  const { secretName } = auth!;
  return {
    code: "ETCD_AUTH_FAILED",
    path: AUTH_PATH,
    value: secretName,
    rule: `root's password was changed in etcd, but Secret ${namespace}/${secretName} still has the old one, so snapshots fail`,
    fix: "Write the current password or a new one into the Secret",
  };
}
