import type { ConfigProblem, EtcdSpec, Scheme } from "../../config";
import type { Bootstrap, UnitPlace } from "../../manifests";
import type { CertificateStore, LockPort, SecretMaterial } from "./platform";

/** What `pulumi destroy` leaves next to a member's data, so that an update can start from it. */
export interface KeptData {
  /** Name of the cluster. */
  name: string;
  member: string;
  /** `NAME=ADDRESS` of all members. */
  hosts: string[];
  version: string;
  /** What the member has served to its peers. */
  scheme: Scheme;
}

/** What one host has, read from its files: no member needs to run. */
export interface HostFacts {
  name: string;
  /** Whether somebody else has set its service up. */
  isForeign: boolean;
  isInstalled: boolean;
  /** Whether it has the next service file. */
  hasTemplate: boolean;
  /** Whether it has etcd's log. A member that cannot join leaves an empty database, but no log. */
  hasData: boolean;
  /** In hexadecimal; absent if there is no log, or it cannot be read. */
  clusterId?: string | undefined;
  /** Whether an update has taken the Lease on this host. */
  hasLease: boolean;
  owner?: string | undefined;
  /** The content of bootstrap.env. */
  bootstrap: string;
  place: UnitPlace;
  kept?: KeptData | undefined;
}

/** A folder in which files of a member are missing. */
export interface LostFolder {
  host: string;
  path: string;
  /** A host that has the files, or `binary.file` if they are copied from this machine; absent if none has them. */
  source?: string;
}

/** What a takeover of running members keeps and changes. */
export interface Takeover {
  /** Why members cannot be taken over as they are. */
  problems: ConfigProblem[];
  /** Lines for the preview: what stays, and the flags that change. */
  notes: string[];
}

/** Work on hosts that Kubernetes does by itself. */
export interface HostsPort {
  /** Throws, with a line for each host, unless all answer. */
  survey(): Promise<HostFacts[]>;
  /** Starts these members, whose hosts have a template but no service yet, as a StatefulSet's controller would. */
  start(names: string[]): Promise<void>;
  /** Removes the services of these members, so that they can be started anew. */
  retire(names: string[]): Promise<void>;
  writeBootstrap(names: string[], data: Bootstrap): Promise<void>;
  writeOwner(names: string[], owner: string): Promise<void>;
  /** Leaves each mark next to the data of its member. */
  keep(marks: KeptData[]): Promise<void>;
  forgetKept(names: string[]): Promise<void>;
  /** Services and files of others that an installation would replace, or mix with its own. */
  occupied(): Promise<ConfigProblem[]>;
  /** The takeover of members that somebody else has set up; undefined if there are none, or if it was not asked for. */
  takeover(spec: EtcdSpec): Promise<Takeover | undefined>;
  /** Certificates, CAs and the copied etcd, if somebody has deleted them on a host whose member needs them. */
  lostFolders(): Promise<LostFolder[]>;
  /** Copies these folders from where they still are. */
  restoreFolders(lost: LostFolder[]): Promise<void>;
  /** Stops and disables the members, and removes the installed files. Their data stays. */
  uninstall(names: string[]): Promise<void>;
}

/** On hosts the update itself installs and removes the certificates. */
export interface HostsCertificates extends CertificateStore {
  /** Undefined unless all hosts have the same. */
  leafOnAll(name: string): Promise<SecretMaterial | undefined>;
  removeLeaf(name: string): Promise<void>;
  removeBundle(): Promise<void>;
}

export interface HostsLock extends LockPort {
  remove(): Promise<void>;
}
