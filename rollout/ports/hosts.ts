import type { CodedProblem, EtcdSpec, HostSpec, Scheme } from "../../config";
import type { Bootstrap, HostFile, Tool, UnitPlace } from "../../manifests";
import type { CertificateStore, LeafSecret, LivePod, LockPort, SecretMaterial } from "./platform";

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

/** The timer that takes snapshots on one host. */
export interface Schedule {
  /** The content of its files, one after the other; empty if there are none. */
  files: string;
  isActive: boolean;
  /** The last words of its last run, if that has failed. */
  failure?: string | undefined;
}

/** What one host has, read from its files: no member needs to run. */
export interface HostFacts {
  name: string;
  /** Whether somebody else has set its service up. */
  isForeign: boolean;
  isInstalled: boolean;
  /** Whether somebody has replaced the installed service file with their own. */
  isOverwritten?: boolean;
  /** Whether it has the next service file. */
  hasTemplate: boolean;
  /** Whether it has etcd's log. A member that cannot join leaves an empty database, but no log. */
  hasData: boolean;
  /** The same for the folder of its service, if the config has another one. */
  hasDataElsewhere?: boolean;
  /** In hexadecimal; absent if there is no log, or it cannot be read. */
  clusterId?: string | undefined;
  /** Of the member that has written the log, in the same form. */
  memberId?: string | undefined;
  /** The names of the copies that trials have left here. */
  copies: string[];
  schedule: Schedule;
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

/** A value for an argument of the program. In the path, an object stands for the entry of a list that has its fields. */
export type ArgumentEdit = [path: (string | number | Record<string, string>)[], value: unknown, when?: "unless set"];

export interface TakeoverProblem extends CodedProblem {
  /** The arguments that solve it, if any do. */
  edits?: ArgumentEdit[];
}

/** What a takeover of running members keeps and changes. */
export interface Takeover {
  /** Why members cannot be taken over as they are. */
  problems: TakeoverProblem[];
  /** Lines for the preview: what stays, and the flags that change. */
  notes: string[];
  /** What is not kept. */
  warnings?: string[];
  /** The names that the members' flags demand of certificates, for those that the program issues. */
  requiredNames?: ArgumentEdit[];
  /** What the members' programs say, by host. */
  versions?: Record<string, string>;
}

/** A certificate that a host had before its takeover, and that other programs may still read. */
export interface FormerCertificate {
  host: string;
  path: string;
  /** PEM. */
  certificate: string;
}

/** Work on hosts that Kubernetes does by itself. */
export interface HostsPort {
  /** Throws, with a line for each host, unless all answer. */
  survey(): Promise<HostFacts[]>;
  /** The version of the etcd that each host would start, by the host's name. Hosts whose binary does not tell are absent. */
  binaryVersions(): Promise<Record<string, string>>;
  /** Starts these members, whose hosts have a template but no service yet, as a StatefulSet's controller would. */
  start(names: string[]): Promise<void>;
  /** Sets annotations of the workload that no template has. Those of the last call are removed. */
  annotate(annotations: Record<string, string>): Promise<void>;
  /** The member on a machine that the config has dropped; undefined if that does not answer. */
  formerPod(host: Pick<HostSpec, "name">): Promise<LivePod | undefined>;
  writeBootstrap(names: string[], data: Bootstrap): Promise<void>;
  writeOwner(names: string[], owner: string): Promise<void>;
  /** Leaves each mark next to the data of its member. */
  keep(marks: KeptData[]): Promise<void>;
  forgetKept(names: string[]): Promise<void>;
  /** Services and files of others that an installation would replace, or mix with its own. */
  occupied(): Promise<TakeoverProblem[]>;
  /** The takeover of members that somebody else has set up; undefined if there are none, or if it was not asked for. */
  takeover(spec: EtcdSpec): Promise<Takeover | undefined>;
  /** The certificates in the folders from which a member that somebody else had set up has read its own. */
  formerCertificates?(): Promise<FormerCertificate[]>;
  /** Certificates, CAs and the copied etcd, if somebody has deleted them on a host whose member needs them. */
  lostFolders(): Promise<LostFolder[]>;
  /** Copies these folders from where they still are. */
  restoreFolders(lost: LostFolder[]): Promise<void>;
}

/** On hosts the update itself installs and removes the certificates. */
export interface HostsCertificates extends CertificateStore {
  /** Undefined unless all other hosts have the same. */
  leafOnAll(name: string, except?: string[]): Promise<SecretMaterial | undefined>;
  writeLeafOn(hosts: string[], leaf: LeafSecret): Promise<void>;
  removeLeaf(name: string): Promise<void>;
  removeBundle(): Promise<void>;
}

export interface HostsLock extends LockPort {
  remove(): Promise<void>;
}

/** Data that is restored into a folder of its own, where an etcd runs on it. */
export interface HostTrial {
  host: string;
  /** Path of a snapshot, or the name of an earlier copy. Absent: the data of the host's member. */
  from: { snapshot: string } | { copy: string } | undefined;
  /** Name of the copy. */
  into: string;
  /** PEM. */
  clientCa: string;
}

/** How a program has failed. */
export interface ProgramExit {
  code: number;
  /** For people. */
  reason: string;
  /** `surroundings`: it was killed, never ran, or lacked memory, quota or access to its files. */
  cause?: "no-space" | "surroundings" | "wrong-checksum" | "no-checksum";
}

/** What Jobs do on Kubernetes. The calls that run etcd's tools take as long as these. */
export interface SnapshotsPort {
  /** A line for each tool of etcd that is missing. */
  missingTools(tools: Tool[]): Promise<string[]>;
  /** The names of the snapshots in a folder, by host. */
  list(directory: string): Promise<Record<string, string[]>>;
  /** Runs a script of `snapshotScript`. */
  take(host: string, script: string): Promise<void>;
  /** Without files, the timer is removed. */
  schedule(host: string, files: HostFile[]): Promise<void>;
  /** Returns how the data was rejected, if it was. Otherwise an etcd starts, as the pod `trialPod(host)`. */
  startTrial(trial: HostTrial): Promise<ProgramExit | undefined>;
  trialPod(host: string): string;
  /** Undefined as long as that etcd runs. */
  trialExit(host: string): Promise<ProgramExit | undefined>;
  /** Ends the trials on all hosts, and deletes these copies. */
  endTrials(copies: string[]): Promise<void>;
  /** Makes a copy the data of the host's member. `flags`: those of `writeFlags`. */
  write(host: string, copy: string, flags: string[]): Promise<void>;
}
