import type { Scheme } from "../../config";

/** The engine's interface to etcd. */

/** Access to the keys in the range `[key, rangeEnd)`, or only to `key` if `rangeEnd` is empty. */
export interface Permission {
  access: "read" | "write" | "readwrite";
  key: string;
  rangeEnd: string;
}

/** The state of etcd authentication: whether it is enabled, each user's roles, and each role's permissions. */
export interface Accounts {
  on: boolean;
  users: Record<string, string[]>;
  roles: Record<string, Permission[]>;
}

export type AccountChange =
  | { kind: "add-role" | "delete-role"; role: string }
  | { kind: "grant" | "revoke"; role: string; permission: Permission }
  /** A user without a password can authenticate only with a client certificate. */
  | { kind: "add-user"; user: string; password?: string }
  | { kind: "set-password"; user: string; password: string }
  | { kind: "give-role"; user: string; role: string }
  | { kind: "delete-user"; user: string }
  | { kind: "enable" | "disable" };

export interface Member {
  /** Member ID in hexadecimal. */
  id: string;
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  isLearner: boolean;
}

export interface MemberStatus {
  /** ID of the member that answered, in hexadecimal. */
  id: string;
  leader: string;
  term: bigint;
  raftIndex: bigint;
  appliedIndex: bigint;
  /** The newest revision that the member has applied. */
  revision: bigint;
  isLearner: boolean;
  version: string;
  /** Every member reports every alarm. `member` is the ID of the affected member, or `0` if etcd cannot tell. */
  alarms: { name: string; member: string }[];
  /** The member's other errors, as human-readable text. */
  errors: string[];
  /** Size of the database file, in bytes. */
  size?: number;
}

/** The versions that a member reports. */
export interface MemberVersions {
  /** Version of the member's binary, such as `3.6.17`. */
  server: string;
  /** The cluster version, such as `3.6`. Absent until the members have agreed on one. */
  cluster?: string;
  /** The storage version of the member's data, such as `3.6.0`. Members before 3.6 do not report it. */
  storage?: string;
  /** The target version of an enabled downgrade, such as `3.5.0`. Members before 3.6 do not report it. */
  downgradeTo?: string;
  /** Number of snapshots that the member's process has written to disk. */
  snapshots: number;
}

/** The state of a member's database. */
export interface MemberStorage {
  /** The newest revision that the member has applied. */
  revision: bigint;
  /** Size of the database file, in bytes. It never shrinks without a defragmentation. */
  size: number;
  /** The part of the database file that holds data, in bytes. */
  sizeInUse: number;
  /** The size at which etcd stops accepting writes, in bytes. Absent if there is no limit. */
  quota?: number;
  /** Number of defragmentations since the member's process started. */
  defragmentations: number;
  /** The latest compaction and when it ended, if this process has finished it. The member has kept the hash of its revision. */
  compaction?: { revision: bigint; at: number };
}

/** A checksum of a member's keys and their history. It covers neither leases nor users. */
export interface DataHash {
  hash: number;
  /** The newest revision that it covers. */
  revision: bigint;
  /** The revision at which the history begins, or -1. Hashes are comparable only if both revisions are equal. */
  compactRevision: bigint;
}

/** The hash, or why the member does not have the revision. */
export type HashAnswer = DataHash | "future" | "compacted";

/** The certificate that a client presents, and the CAs that it trusts. Absent if the scheme is `http`. */
export interface ClientCredentials {
  caBundle: string;
  certificate?: string;
  key?: string;
}

/** etcd, as the engine sees it: each call goes to one named member through its client port. */
export interface EtcdPort {
  status(member: MemberAddress, deadlineMs: number): Promise<MemberStatus>;
  memberList(member: MemberAddress, deadlineMs: number): Promise<Member[]>;
  updatePeerUrls(member: MemberAddress, id: string, peerUrls: string[], deadlineMs: number): Promise<void>;
  /** Adds a learner (a non-voting member) with this peer URL. */
  addLearner(member: MemberAddress, peerUrl: string, deadlineMs: number): Promise<void>;
  /** Promotes a learner to a voter. etcd refuses until the learner has caught up. */
  promote(member: MemberAddress, id: string, deadlineMs: number): Promise<void>;
  removeMember(member: MemberAddress, id: string, deadlineMs: number): Promise<void>;
  /** Must be sent to the leader; the transferee must be a voter. */
  moveLeader(leader: MemberAddress, transfereeId: string, deadlineMs: number): Promise<void>;
  versions(member: MemberAddress, deadlineMs: number): Promise<MemberVersions>;
  /** Enables the downgrade to a minor release, such as `3.6`; `undefined` cancels an enabled downgrade. */
  setDowngrade(member: MemberAddress, minor: string | undefined, deadlineMs: number): Promise<void>;
  /** The active alarms, such as `NOSPACE`. */
  alarms(member: MemberAddress, deadlineMs: number): Promise<string[]>;
  /** Disarms an alarm for every member that raised it. etcd raises it again if the cause persists. */
  disarm(member: MemberAddress, alarm: string, deadlineMs: number): Promise<void>;
  storage(member: MemberAddress, deadlineMs: number): Promise<MemberStorage>;
  /**
   * Hashes the data up to a revision, by default the member's newest. Unless it has kept that hash, the member reads its whole
   * database, and applies no writes meanwhile. Requires the root role if authentication is enabled. Learners refuse it.
   */
  hash(member: MemberAddress, revision: bigint | undefined, deadlineMs: number): Promise<HashAnswer>;
  /** Makes the member read its whole database, so that it is in memory. Unlike `hash`, this holds up no writes. */
  preload(member: MemberAddress, deadlineMs: number): Promise<void>;
  /**
   * Deletes the history before a revision on all members, and waits until this member has freed the space in its
   * database. Returns false if that history is already compacted.
   */
  compact(member: MemberAddress, revision: bigint, deadlineMs: number): Promise<boolean>;
  /**
   * Returns free space in the database to the file system. The member answers no requests in the meantime, and keeps
   * defragmenting even if the call fails.
   */
  defragment(member: MemberAddress, deadlineMs: number): Promise<void>;
  /** If authentication is enabled, this requires a user with the root role. */
  accounts(member: MemberAddress, deadlineMs: number): Promise<Accounts>;
  changeAccounts(member: MemberAddress, change: AccountChange, deadlineMs: number): Promise<void>;
  /** Whether authentication is enabled and, if the address's user (or lack of one) cannot run a rolling restart, why. */
  authentication(member: MemberAddress, deadlineMs: number): Promise<Authentication>;
  /**
   * Opens a connection with the address's scheme and credentials, and returns the result: `accepted` (an etcd call
   * succeeded), `refused` (the member refused the handshake or the call), `unreachable`.
   */
  probe(member: MemberAddress, deadlineMs: number, target?: ProbeTarget): Promise<ProbeResult>;
  /** ID of the member that runs in the pod, in hexadecimal. A member reports it even before it serves clients. */
  identity(pod: PodAddress, deadlineMs: number): Promise<string>;
  /** Like `identity`, plus other facts that a member reports even if it refuses every client. */
  publicStatus(pod: PodAddress, deadlineMs: number): Promise<PublicStatus>;
  /** IDs of the peers that this pod's member is connected to. One end of a connection may not report it. */
  peers(pod: PodAddress, deadlineMs: number): Promise<string[]>;
  /** The sum of the round-trip times that this pod's member has measured with its probes, in seconds, by peer ID. */
  roundTrips(pod: PodAddress, deadlineMs: number): Promise<Record<string, number>>;
  /** Whether the member can currently forward a lease renewal to the leader. Changes nothing. */
  forwards(member: MemberAddress, deadlineMs: number): Promise<boolean>;
  /** The peer URLs of all members. The peer port reports them even without a quorum, so pass that port's scheme. */
  registeredUrls(member: MemberAddress, deadlineMs: number): Promise<string[]>;
  /** The certificate that the pod serves on a port, as PEM. It is not verified. */
  servedCertificate(
    pod: PodAddress,
    port: number,
    credentials: ClientCredentials | undefined,
    deadlineMs: number,
  ): Promise<string>;
}

/** Facts that a member reports without TLS and without authentication. */
export interface PublicStatus {
  /** Member ID in hexadecimal. */
  id: string;
  leads: boolean;
  /** Whether the member is the leader or follows one. Absent if the member does not report it. */
  hasLeader?: boolean | undefined;
  /** Version of the member's binary, such as `3.6.17`. */
  version?: string;
  /** An active alarm, such as `CORRUPT`. Absent if there is none. */
  alarm?: string;
  /** Number of log entries that the member has applied. A higher number means newer data. */
  applied: number;
  /** The last log entry that the member knows to be committed. 0 until its Raft state has changed since it started. */
  committed?: number;
  /** Number of the member's own proposals that it has not applied yet. */
  pending?: number;
  /** The revision of the member's data. */
  revision?: number;
  /** Rises with each change of users and roles. */
  authRevision?: number;
  activity?: Activity | undefined;
}

/** An operation on the whole database, during which a member serves no clients. */
export type Activity = "receiving" | "loading" | "defragmenting";

export interface PodAddress {
  namespace: string;
  pod: string;
  /** Distinguishes the pod from a previous pod with the same name. If set, calls may share a connection. */
  uid?: string;
  /** FQDN under the headless Service. The member's certificate is verified against this name. */
  host: string;
}

export interface MemberAddress extends PodAddress {
  scheme: Scheme;
  credentials?: ClientCredentials;
  /** User for the call, if etcd's authentication is on. */
  user?: EtcdUser;
}

/** A client port, and the protocol to probe it with. */
export interface ProbeTarget {
  /** Default: the client port. */
  port?: number;
  protocol: "http" | "grpc" | "metrics";
}

export type ProbeResult = "accepted" | "refused" | "unreachable";

/** An etcd user. */
export interface EtcdUser {
  name: string;
  password: string;
  /** The previous password, valid until an update has set the new one. Used only if etcd rejects `password`. */
  formerPassword?: string;
  /** Whether a call goes on without a user if etcd rejects the passwords, so that the client certificate names one. */
  orCertificate?: true;
}

/**
 * Whether etcd authentication is enabled. `denied`: etcd's message explaining why the user lacks the permissions of the
 * root role. `lacksRole`: etcd knows the user and accepted the password. `takesNoPassword`: the user was created
 * without a password.
 */
export type Authentication = { on: boolean; denied?: string; lacksRole?: true; takesNoPassword?: true };

/** A range that starts and ends with this byte covers every key (as in `etcdctl role grant-permission --prefix ""`). */
const EVERY_KEY = "\0";

/** The range of keys with a prefix. The empty prefix means every key. */
export function prefixRange(prefix: string): Pick<Permission, "key" | "rangeEnd"> {
  return prefix === "" ? { key: EVERY_KEY, rangeEnd: EVERY_KEY } : { key: prefix, rangeEnd: prefixEnd(prefix) };
}

/** The first key after all keys with the prefix. The config allows only ASCII, so the last character has a successor. */
function prefixEnd(prefix: string): string {
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
}
