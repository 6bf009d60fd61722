import type { HostSpec, RuleAndFix, Scheme } from "../../config";
import type { Bootstrap, HostFile, Tool, UnitPlace } from "../../manifests";
import type { AdoptionProblem, FoundHost } from "./adoption";
import type { CertificateStore, LeafSecret, LivePod, LockPort, SecretMaterial } from "./platform";

/** The marker that `pulumi destroy` leaves next to a member's data, so that a later update can start from that data. */
export interface KeptData {
  /** Name of the cluster. */
  name: string;
  member: string;
  /** `NAME=ADDRESS` of all members. */
  hosts: string[];
  version: string;
  /** The scheme that the member served to its peers. */
  scheme: Scheme;
}

/** The timer that takes snapshots on one host. */
export interface Schedule {
  /** The concatenated content of the timer's files. Empty if there are none. */
  files: string;
  isActive: boolean;
  /** The final output of the last run, if that run failed. */
  failure?: string | undefined;
}

/** The state of one host. It is read from files, so no member needs to be running. */
export interface HostFacts {
  name: string;
  /** Whether somebody else set up the host's etcd service. */
  isForeign: boolean;
  isInstalled: boolean;
  /** Whether somebody has replaced the installed unit file with their own. */
  isOverwritten?: boolean;
  /** Whether the host has the next unit file. */
  hasTemplate: boolean;
  /** Whether the host has an etcd write-ahead log. A member that cannot join leaves an empty database, but no log. */
  hasData: boolean;
  /** Like `hasData`, for the service's data directory if the config specifies a different one. */
  hasDataElsewhere?: boolean;
  /** In hexadecimal; absent if there is no log, or it cannot be read. */
  clusterId?: string | undefined;
  /** The ID of the member that wrote the log, in the same form as `clusterId`. */
  memberId?: string | undefined;
  /** The names of the data copies that test restores have left on this host. */
  copies: string[];
  schedule: Schedule;
  /** Whether an update has taken the Lease on this host. */
  hasLease: boolean;
  owner?: string | undefined;
  /** The content of bootstrap.env. */
  bootstrap: string;
  place: UnitPlace;
  kept?: KeptData | undefined;
  /** Whether the host has kept what its last restart has replaced. */
  hasPrevious?: boolean;
  /** Mount points at or below the member's own directory, which can be neither moved nor deleted. */
  mounts?: string[];
}

/** A directory that is missing some of a member's files. */
export interface LostFolder {
  host: string;
  path: string;
  /** A host that has the files, or `binary.file` if they are copied from this machine; absent if none has them. */
  source?: string;
}

/** A certificate that a host had before its adoption, and that other programs may still read. */
export interface PreviousCertificate {
  host: string;
  path: string;
  /** PEM. */
  certificate: string;
}

/** A unit that systemd stops or restarts along with a member. */
export interface DependentUnit {
  unit: string;
  /** Such as `Requires`. */
  setting: string;
  /** The name of the member's unit in that setting, which may be an alias. */
  on: string;
  /** The file with that setting, if it was found. */
  file?: string;
  /** Whether the file is a link in a `.requires` directory. */
  isLink?: boolean;
  /** The running units that would stop: this one, and those that depend on it. Never empty. */
  running: string[];
}

/** Operations on hosts that Kubernetes would perform by itself. */
export interface HostsPort {
  /** Throws unless all hosts respond. The error has one line per host. */
  survey(): Promise<HostFacts[]>;
  /** The etcd version that each host would start, by host name. Omits hosts whose binary reports no version. */
  binaryVersions(): Promise<Record<string, string>>;
  /** Starts these members, whose hosts have a template but no service yet, as a StatefulSet's controller would. */
  start(names: string[]): Promise<void>;
  /** Sets workload annotations that are not part of any template. Replaces those of the previous call. */
  annotate(annotations: Record<string, string>): Promise<void>;
  /** The member on a host that was removed from the config. Undefined if the host does not respond. */
  previousPod(host: Pick<HostSpec, "name">): Promise<LivePod | undefined>;
  writeBootstrap(names: string[], data: Bootstrap): Promise<void>;
  writeOwner(names: string[], owner: string): Promise<void>;
  /** Writes each marker next to its member's data. */
  keep(marks: KeptData[]): Promise<void>;
  forgetKept(names: string[]): Promise<void>;
  /** Existing services and files that an installation would replace, or mix with its own. */
  occupied(): Promise<AdoptionProblem[]>;
  /** What runs on each host. Undefined if every host has a member of this program, or `adopt` is not set. */
  adoption(): Promise<FoundHost[] | undefined>;
  /**
   * Why a unit file would not run on a host. Tries it with its user and sandbox, without starting etcd. Default: the
   * host's next unit file.
   */
  unitFaults(host: string, unit?: string): Promise<RuleAndFix[]>;
  /** What would stop along with a service on a host. Default: the member's service. */
  dependents(host: string, service?: string): Promise<DependentUnit[]>;
  /** The same for a host that was removed from the config. Empty unless it still has this owner's member. */
  previousDependents(host: Pick<HostSpec, "name">, owner: string): Promise<DependentUnit[]>;
  /** Makes the units that the members have now final. */
  forgetPrevious(names: string[]): Promise<void>;
  /** The certificates in the directories from which an adopted member used to read its own certificates. */
  previousCertificates?(): Promise<PreviousCertificate[]>;
  /** The paths of the files with which users have confirmed the restart of an application, from all hosts. */
  restartMarks(): Promise<string[]>;
  /** Directories of certificates, CAs or the copied etcd binary that were deleted on a host whose member needs them. */
  lostFolders(): Promise<LostFolder[]>;
  /** Restores these directories from a remaining copy. */
  restoreFolders(lost: LostFolder[]): Promise<void>;
}

/** On hosts the update itself installs and removes the certificates. */
export interface HostsCertificates extends CertificateStore {
  /** Undefined unless all hosts, apart from those in `except`, have the same certificate. */
  leafOnAll(name: string, except?: string[]): Promise<SecretMaterial | undefined>;
  writeLeafOn(hosts: string[], leaf: LeafSecret): Promise<void>;
  removeLeaf(name: string): Promise<void>;
  removeBundle(): Promise<void>;
}

export interface HostsLock extends LockPort {
  remove(): Promise<void>;
}

/** A test restore: data is restored into a separate directory, and an etcd runs on it. */
export interface HostTrial {
  host: string;
  /** The path of a snapshot, or the name of an existing copy. If absent, the data of the host's member is used. */
  from: { snapshot: string } | { copy: string } | undefined;
  /** Name of the copy. */
  into: string;
  /** PEM. */
  clientCa: string;
}

/** How a program failed. */
export interface ProgramExit {
  code: number;
  /** Human-readable. */
  reason: string;
  /**
   * `surroundings`: the program was killed, never ran, or lacked memory, quota or access to its files.
   * `no-log`: etcd has found no write-ahead log.
   */
  cause?: "no-space" | "surroundings" | "wrong-checksum" | "no-checksum" | "no-log";
}

/** The equivalent of the Jobs on Kubernetes. A call that runs one of etcd's tools blocks until the tool exits. */
export interface SnapshotsPort {
  /** One line for each etcd tool that is missing. */
  missingTools(tools: Tool[]): Promise<string[]>;
  /** The names of the snapshots in a directory, by host. */
  list(directory: string): Promise<Record<string, string[]>>;
  /** Runs a script generated by `snapshotScript`. */
  take(host: string, script: string): Promise<void>;
  /** If `files` is empty, removes the timer. */
  schedule(host: string, files: HostFile[]): Promise<void>;
  /** Returns the failure if the data was rejected. Otherwise starts an etcd, addressed as the pod `trialPod(host)`. */
  startTrial(trial: HostTrial): Promise<ProgramExit | undefined>;
  /** Starts an etcd without client and peer ports on the data of the host's stopped member. It counts as a test restore. */
  startReader(host: string): Promise<void>;
  /** Stores the database of the host's stopped member as a snapshot. */
  saveData(host: string, directory: string, snapshot: string): Promise<void>;
  trialPod(host: string): string;
  /** Undefined while the test restore's etcd is running. */
  trialExit(host: string): Promise<ProgramExit | undefined>;
  /** Stops the test restores on all hosts, and deletes these copies. */
  endTrials(copies: string[]): Promise<void>;
  /** Installs a copy as the data of the host's member. `flags` comes from `writeFlags`. */
  write(host: string, copy: string, flags: string[]): Promise<void>;
}
