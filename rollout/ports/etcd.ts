import type { Scheme } from "../../config";

/** What the engine needs of etcd. */

/** Access to the keys of the range `[key, rangeEnd)`; to `key` alone if `rangeEnd` is empty. */
export interface Permission {
  access: "read" | "write" | "readwrite";
  key: string;
  rangeEnd: string;
}

/** etcd's own authentication: whether it is on, the roles of each user, and the permissions of each role. */
export interface Accounts {
  on: boolean;
  users: Record<string, string[]>;
  roles: Record<string, Permission[]>;
}

export type AccountChange =
  | { kind: "add-role" | "delete-role"; role: string }
  | { kind: "grant" | "revoke"; role: string; permission: Permission }
  /** Without a password, only a client certificate proves who the user is. */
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
  isLearner: boolean;
  version: string;
  /** Every member reports every alarm. `member`: ID of the one that it names; `0` if etcd cannot tell. */
  alarms: { name: string; member: string }[];
  /** Its other errors, for people. */
  errors: string[];
  /** Size of the database file, in bytes. */
  size?: number;
}

/** The versions that a member reports. */
export interface MemberVersions {
  /** Version of the member's binary, such as `3.6.17`. */
  server: string;
  /** Minor release whose protocol the cluster speaks, such as `3.6`; absent until the members have agreed on one. */
  cluster?: string;
  /** Release of the member's data, such as `3.6.0`. Members before 3.6 do not report it. */
  storage?: string;
  /** Release to which a downgrade is enabled, such as `3.5.0`. Members before 3.6 do not report it. */
  downgradeTo?: string;
  /** Number of snapshots that the member's process has written to disk. */
  snapshots: number;
}

/** The database of a member, and the history in it. */
export interface MemberStorage {
  /** The newest revision that the member has applied. */
  revision: bigint;
  /** Size of the database file, in bytes. It never shrinks without a defragmentation. */
  size: number;
  /** The part of it that holds data, in bytes. */
  sizeInUse: number;
  /** Size at which etcd accepts no more writes, in bytes; absent if there is no limit. */
  quota?: number;
  /** Number of defragmentations since the member's process started. */
  defragmentations: number;
}

/** The certificate that a client shows, and the CAs that it trusts. Absent if the scheme is `http`. */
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
  /** Adds a member that follows the others and has no vote. It is registered under this URL. */
  addLearner(member: MemberAddress, peerUrl: string, deadlineMs: number): Promise<void>;
  /** Gives a vote to a learner. etcd refuses that until the learner has caught up. */
  promote(member: MemberAddress, id: string, deadlineMs: number): Promise<void>;
  removeMember(member: MemberAddress, id: string, deadlineMs: number): Promise<void>;
  /** Must be sent to the leader; the transferee must be a voter. */
  moveLeader(leader: MemberAddress, transfereeId: string, deadlineMs: number): Promise<void>;
  versions(member: MemberAddress, deadlineMs: number): Promise<MemberVersions>;
  /** Enables the downgrade to a minor release, such as `3.6`; `undefined` cancels an enabled downgrade. */
  setDowngrade(member: MemberAddress, minor: string | undefined, deadlineMs: number): Promise<void>;
  /** The raised alarms, such as `NOSPACE`. */
  alarms(member: MemberAddress, deadlineMs: number): Promise<string[]>;
  /** Ends an alarm for every member that has raised it. etcd raises it again if its reason is still there. */
  disarm(member: MemberAddress, alarm: string, deadlineMs: number): Promise<void>;
  storage(member: MemberAddress, deadlineMs: number): Promise<MemberStorage>;
  /**
   * Deletes the history before a revision, on all members, and waits until this member has freed the space in its
   * database. Does nothing if that history is deleted already.
   */
  compact(member: MemberAddress, revision: bigint, deadlineMs: number): Promise<void>;
  /**
   * Returns free space in the database to the file system. The member answers no request meanwhile, and does not stop if
   * the call fails.
   */
  defragment(member: MemberAddress, deadlineMs: number): Promise<void>;
  /** If authentication is on, only a user with the role root may read this. */
  accounts(member: MemberAddress, deadlineMs: number): Promise<Accounts>;
  changeAccounts(member: MemberAddress, change: AccountChange, deadlineMs: number): Promise<void>;
  /** Whether authentication is on, and why the address's user (or having none) is not enough for a walk. */
  authentication(member: MemberAddress, deadlineMs: number): Promise<Authentication>;
  /**
   * Opens a connection with the address's scheme and credentials, and returns the result: `accepted` (an etcd call
   * succeeded), `refused` (the member refused the handshake or the call), `unreachable`.
   */
  probe(
    member: MemberAddress,
    deadlineMs: number,
    target?: ProbeTarget,
  ): Promise<"accepted" | "refused" | "unreachable">;
  /** ID of the member that runs in the pod, in hexadecimal. A member reports it even before it serves clients. */
  identity(pod: PodAddress, deadlineMs: number): Promise<string>;
  /** As `identity`, with more facts that a member reports even if it refuses every client. */
  publicStatus(pod: PodAddress, deadlineMs: number): Promise<PublicStatus>;
  /** IDs of the members to which the one in this pod is connected. Of two connected members, one may not report it. */
  peers(pod: PodAddress, deadlineMs: number): Promise<string[]>;
  /** By ID of the peer: the sum of the round trips that the member in this pod has measured with its probes, in seconds. */
  roundTrips(pod: PodAddress, deadlineMs: number): Promise<Record<string, number>>;
  /** Whether the member can pass the renewal of a lease on to the leader now. Changes nothing. */
  forwards(member: MemberAddress, deadlineMs: number): Promise<boolean>;
  /** The peer URLs of all members, which the peer port tells even without a quorum. The address has that port's scheme. */
  registeredUrls(member: MemberAddress, deadlineMs: number): Promise<string[]>;
  /** The leaf certificate that the pod serves on a port, PEM. It is not verified. */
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
  /** Whether it leads or follows a leader; absent if it does not tell. */
  hasLeader?: boolean | undefined;
  /** Version of the member's binary, such as `3.6.17`. */
  version?: string;
  /** A raised alarm, such as `CORRUPT`; absent if there is none. */
  alarm?: string;
  /** Number of log entries that the member has applied to its data: the more, the newer its data. */
  applied: number;
  /** Revision of its data. */
  revision?: number;
  activity?: Activity | undefined;
}

/** What a member does with its whole database, and serves no client meanwhile. */
export type Activity = "receiving" | "loading" | "defragmenting";

export interface PodAddress {
  namespace: string;
  pod: string;
  /** Tells the pod from an earlier one of its name. With it, calls may share a connection. */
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

/** A port for clients, and how to ask it. */
export interface ProbeTarget {
  /** Default: the client port. */
  port?: number;
  protocol: "http" | "grpc";
}

/** A user of etcd's own authentication. */
export interface EtcdUser {
  name: string;
  password: string;
  /** The password until an update has set the new one. It counts only if etcd refuses the other. */
  formerPassword?: string;
}

/**
 * Whether etcd's authentication is on. `denied`: why the user does not have the rights of the role root, in etcd's own
 * words. `lacksRole`: etcd knows the user, and has accepted its password. `takesNoPassword`: the user was created without one.
 */
export type Authentication = { on: boolean; denied?: string; lacksRole?: true; takesNoPassword?: true };

/** As key and end of a range, this byte means every key (etcd's `etcdctl role grant-permission --prefix ""`). */
const EVERY_KEY = "\0";

/** The permission for keys with a prefix; the empty prefix means every key. */
export function prefixRange(prefix: string): Pick<Permission, "key" | "rangeEnd"> {
  return prefix === "" ? { key: EVERY_KEY, rangeEnd: EVERY_KEY } : { key: prefix, rangeEnd: prefixEnd(prefix) };
}

/** The first key after all keys with the prefix. The config allows ASCII alone, so the last character has a successor. */
function prefixEnd(prefix: string): string {
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
}
